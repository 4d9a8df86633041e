import t from 'tap'
import { Cluster } from '../../src/cluster/cluster.ts'
import type { SimulatedNode } from '../../src/cluster/node.ts'
import { canElect, logOf } from '../../src/faults/membership.ts'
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
