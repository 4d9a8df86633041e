import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { Cluster } from '../../src/cluster/cluster.ts'
import type { SimulatedNode } from '../../src/cluster/node.ts'
import { canElect, formatVoter, isReplaceable, logOf } from '../../src/faults/membership.ts'
import { noFaults } from '../no-faults.ts'

t.test('a candidate with uncommitted voters is not elected if one of them is ahead', async (t) => {
  const cluster = new Cluster(noFaults)
  for (const node of cluster.nodes) await node.start()
  const cutOff = (node: SimulatedNode): void => {
    for (const { id } of cluster.nodes) {
      if (id === node.id) continue
      cluster.network.block(id, node.id)
      cluster.network.block(node.id, id)
    }
  }
  const observer = cluster.nodes[3] as SimulatedNode
  await cluster.run(20_000, () => observer.appliedOffset > 0 && cluster.leader !== undefined)
  const first = cluster.leader as SimulatedNode
  const added = { id: observer.id, directoryId: observer.directoryId }
  first.process?.raft.addVoter(added).catch(() => undefined)
  cluster.monitor.touch(first)
  await cluster.run(20_000, () => logOf(first).voters.length === 4)
  cutOff(first)
  await cluster.run(20_000, () => cluster.leader !== first)
  const second = cluster.leader as SimulatedNode
  const third = cluster.voters.find((node) => node !== first && node !== second) as SimulatedNode
  cutOff(third)
  // Otherwise the observer may wait for these two for longer than the new leader lasts.
  for (const { id } of [first, third]) cluster.network.refuse(observer.id, id)
  await cluster.run(3_000, () => logOf(observer).lastEpoch > logOf(first).lastEpoch)

  t.equal(canElect(cluster.nodes), true)
  t.equal(canElect([second, third]), true)
  t.equal(canElect([first, third, observer]), false, 'the observer refuses, and does not stand')
})

t.test('the only first voter of a grown quorum is not formatted, but a later voter is', async (t) => {
  const cluster = new Cluster({ ...noFaults, voters: 1, observers: 2 })
  for (const node of cluster.nodes) await node.start()
  const [first, ...added] = cluster.nodes as [SimulatedNode, SimulatedNode, SimulatedNode]
  await cluster.run(5_000)
  for (const { id, directoryId } of added) {
    void first.process!.raft.addVoter({ id, directoryId })
    cluster.monitor.touch(first)
    await cluster.run(5_000)
  }
  const format = (node: SimulatedNode): boolean => {
    const random = Object.assign(seededRandom(1), { pick: () => node })
    formatVoter({ cluster, random, electionTimeoutMs: 1_000 })
    return node.hasNewDisk
  }

  t.equal(isReplaceable(cluster, first), true)
  t.equal(format(first), false)
  t.equal(format(added[0]), true)
})
