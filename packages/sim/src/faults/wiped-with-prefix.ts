import { check } from '../checks/violation.ts'
import { Cluster } from '../cluster/cluster.ts'
import type { SimulatedNode } from '../cluster/node.ts'
import { registers } from '../registers/registers.ts'
import type { FaultContext } from './fault-context.ts'
import { messageFaults } from './message-faults.ts'

/**
 * The first leader writes before it has recorded its followers' directories. They lose their disks, fetch once, crash, and restart
 * where they reach only each other.
 *
 * This takes a new cluster, because a run's first snapshot replaces the records that name voters by id alone.
 */
export async function wipeWithPrefix({ cluster: { options, reach }, random }: FaultContext): Promise<void> {
  const cluster = new Cluster({
    seed: options.seed,
    ...(options.print && { print: options.print }),
    voters: random.pick([3, 5]),
    observers: 0,
    application: registers,
    namesDirectories: false,
    tuning: { fetchTimeoutMs: 2_000, fetchMaxBytes: random.pick([1, 400, 1_048_576]) },
    network: messageFaults({ minDelayMs: 0.2, maxDelayMs: 5 }),
    disk: { minSyncMs: 0.1, maxSyncMs: 5 },
    minClockRate: 1,
    clocks: 'between',
    snapshotPaddingBytes: 0,
    largeWriteBytes: 60_000,
  })
  for (const node of cluster.nodes) await node.start()
  await cluster.run(20_000, () => cluster.leader !== undefined)
  const leader = cluster.leader!
  // Every fiftieth write is large.
  for (let count = 0; count < 50; count += 1) leader.write(1)
  await cluster.run(1_000)
  cluster.monitor.endChecks()

  const wiped = cluster.nodes.filter((node) => node !== leader)
  for (const node of wiped) node.replaceDisk({ joins: false })
  for (const node of wiped) await node.start()
  const haveFetched = await cluster.run(2_000, () => {
    for (const node of wiped.filter(hasFetched)) node.kill()
    return wiped.every(hasFetched)
  })
  if (!haveFetched) return
  leader.kill()
  for (const node of wiped) await node.start()
  if (wiped.every(isNamedByIdAlone)) reach.wipedWithPrefix += 1
  check(
    !(await cluster.run(3_000, () => cluster.leader !== undefined)),
    'no second quorum is bootstrapped while a log exists',
    () => `node ${cluster.leader?.id} has lost its disk, and leads with a prefix of the log`,
  )
}

function hasFetched({ disk }: SimulatedNode): boolean {
  return disk.durable.endOffset > 0
}

function isNamedByIdAlone({ id, disk }: SimulatedNode): boolean {
  return disk.durable.voters.some((voter) => voter.id === id && voter.directoryId === undefined)
}
