import { check } from '../checks/violation.ts'
import { Cluster } from '../cluster/cluster.ts'
import type { SimulatedNode } from '../cluster/node.ts'
import type { FaultContext } from '../faults/fault-context.ts'
import { messageFaults } from '../faults/message-faults.ts'
import { registers } from '../registers/registers.ts'

const transfers = 3

/**
 * Moves the leadership among healthy voters with unequal links and disks. Each transfer must elect its target in the next epoch.
 *
 * This takes a new cluster, because the rule holds only without faults, and with timeouts that suit the distances.
 *
 * @returns the number of its events
 */
export async function checkTransfers({ cluster: { options, reach }, random }: FaultContext): Promise<number> {
  const cluster = new Cluster({
    seed: options.seed,
    ...(options.print && { print: options.print }),
    voters: random.pick([3, 5]),
    observers: 0,
    // The waits of the state machines scale with this value. A long one would make a leader hand over by itself.
    application: (environment) => registers({ ...environment, fetchTimeoutMs: 100 }),
    namesDirectories: true,
    tuning: { fetchTimeoutMs: 2_000, ...(random.chance(0.3) && { readLease: {} }) },
    pipeliningRate: random.pick([0, 0.7, 1]),
    network: messageFaults({ minDelayMs: 0.4, maxDelayMs: 1 }),
    disk: { minSyncMs: 0.1, maxSyncMs: 1 },
    minClockRate: 1,
    clocks: 'between',
    snapshotPaddingBytes: 0,
  })
  const positionsMs = new Map(cluster.nodes.map(({ id }) => [id, random.pick([0, 0, 10, 35, 70])]))
  cluster.network.distanceMs = (from, to) => Math.abs(positionsMs.get(from)! - positionsMs.get(to)!)
  for (const node of cluster.nodes) {
    node.speed = { minSyncMs: 0.5, maxSyncMs: random.pick([1, 1, 40]) }
    await node.start()
  }
  for (let count = 0; count < transfers; count += 1) {
    await cluster.run(20_000, () => cluster.leader !== undefined)
    await cluster.run(random.between(1_000, 1_500))
    for (let writes = random.upTo(4); writes > 0; writes -= 1) {
      cluster.leader?.write(0)
      await cluster.run(random.between(0, 20))
    }
    const { leader, nodes } = cluster
    check(leader !== undefined, 'a leader with a quorum stays', () => 'healthy voters have no leader')
    await transfer(cluster, leader, random.pick(nodes.filter((node) => node !== leader)))
    reach.unequalTransfers += 1
  }
  return cluster.monitor.events.events
}

async function transfer(cluster: Cluster, leader: SimulatedNode, target: SimulatedNode): Promise<void> {
  const { raft } = leader.process!
  const { epoch } = raft.status()
  let outcome: number | string | undefined
  cluster.traceFault(leader.id, `transfer to node ${target.id}`)
  leader.isResigning = true
  raft.transferLeadership(target.id).then(
    (winner) => (outcome = winner),
    (error: Error) => (outcome = error.message),
  )
  cluster.monitor.touch(leader)
  await cluster.run(5_000, () => outcome !== undefined)
  const elections = raft.status().epoch - epoch
  check(
    outcome === target.id && elections === 1,
    'a transfer reaches a healthy target',
    () =>
      `the transfer from node ${leader.id} to node ${target.id} took ${elections} elections; outcome: ${outcome}`,
  )
}
