import t from 'tap'
import type { ClusterOptions } from '../../src/cluster/cluster-options.ts'
import { Cluster } from '../../src/cluster/cluster.ts'
import { messageFaults } from '../../src/faults/message-faults.ts'
import { makeSnapshot } from '../../src/faults/operators.ts'
import { noFaults } from '../no-faults.ts'

/** Three voters with the default timeouts, which have committed a write. The observers have not started. */
async function started(options: Partial<ClusterOptions>) {
  const cluster = new Cluster({
    ...noFaults,
    tuning: { fetchTimeoutMs: 2_000, snapshotRetainCount: 1 },
    ...options,
  })
  for (const node of cluster.nodes.slice(0, 3)) await node.start()
  await cluster.run(10_000)
  const leader = cluster.leader!
  leader.write(0)
  await cluster.run(2_000)
  /** Milliseconds until every running node has applied the leader's log. */
  const catchUp = async (): Promise<number> => {
    const startMs = cluster.time.nowMs
    const { nextOffset } = leader.process!.raft
    await cluster.run(100_000, () =>
      cluster.nodes.every((node) => !node.isUp || node.appliedOffset >= nextOffset),
    )
    return cluster.time.nowMs - startMs
  }
  const startObservers = async (): Promise<void> => {
    makeSnapshot(leader)
    await cluster.run(1_000)
    for (const node of cluster.nodes) await node.start()
  }
  /** Every fiftieth write is large. */
  const writeLarge = (): void => {
    for (let count = 0; count < 50; count += 1) leader.write(1)
  }
  return { cluster, leader, catchUp, startObservers, writeLarge }
}

for (const sharing of ['fair', 'fifo'] as const) {
  t.test(
    `50 observers fetch a snapshot of 500 KB over a ${sharing} link of 1 MB/s, and the leader stays`,
    async (t) => {
      const links = { sharing, capacities: [1_000] }
      const { cluster, catchUp, startObservers } = await started({
        links,
        observers: 50,
        snapshotPaddingBytes: 5e5,
      })
      await startObservers()
      const tookMs = await catchUp()
      t.ok(tookMs > 25_000 && tookMs < 28_000, `${tookMs} ms, and the bytes alone take 25 s`)
      t.equal(cluster.safety.elections, 1)
    },
  )

  t.test(`a batch that takes a ${sharing} link 15 s is committed, and the leader stays`, async (t) => {
    const links = { sharing, capacities: [100] }
    const { cluster, catchUp, startObservers, writeLarge } = await started({ links, largeWriteBytes: 5e5 })
    await startObservers()
    await catchUp()
    writeLarge()
    const tookMs = await catchUp()
    t.ok(tookMs < 25_000, `${tookMs} ms`)
    t.equal(cluster.safety.elections, 1)
  })
}

t.test('a fleet that has fetched quickly does not ask for a later large batch all at once', async (t) => {
  const options = {
    links: { sharing: 'fifo', capacities: [1e6] },
    observers: 12,
    largeWriteBytes: 5e5,
  } as const
  const { cluster, leader, catchUp, startObservers, writeLarge } = await started({
    ...options,
    snapshotPaddingBytes: 1e6,
  })
  await startObservers()
  writeLarge()
  await catchUp()
  cluster.network.links!.throttle(leader.id, 0.001)
  await cluster.run(5_000)
  writeLarge()
  t.ok((await catchUp()) < 9_000)
  t.equal(cluster.safety.elections, 1)
})

t.test('pieces grow again when a link recovers', async (t) => {
  const links = { sharing: 'fair', capacities: [100_000] } as const
  const { cluster, catchUp, startObservers } = await started({ links, snapshotPaddingBytes: 4e6 })
  cluster.network.links!.throttle(101, 0.00005)
  await startObservers()
  await cluster.run(20_000)
  t.ok(cluster.nodes[3]!.status!.catchUpBytes! > 40_000)
  const { chunkRequests } = cluster.monitor
  cluster.network.links!.throttle(101, 1)
  t.ok((await catchUp()) < 1_000)
  t.ok(cluster.monitor.chunkRequests - chunkRequests < 12)
})

t.test('a round trip of 300 ms on a fast link does not keep the pieces small', async (t) => {
  const network = messageFaults({ minDelayMs: 150, maxDelayMs: 151 })
  const { catchUp, startObservers } = await started({ network, snapshotPaddingBytes: 4e6 })
  await startObservers()
  t.ok((await catchUp()) < 5_500)
})

t.test('a leader that dies during a slow transfer is replaced within the usual time', async (t) => {
  const links = { sharing: 'fair', capacities: [40] } as const
  const { cluster, leader, writeLarge } = await started({ links, largeWriteBytes: 5e5 })
  writeLarge()
  await cluster.run(15_000)
  t.equal(cluster.leader, leader)
  leader.kill(true)
  t.ok(await cluster.run(3_000, () => cluster.leader !== undefined))
})

t.test('a snapshot that keeps failing its checksum does not count as progress', async (t) => {
  const network = messageFaults({ minDelayMs: 5, maxDelayMs: 10, corruptionRate: 1 })
  const { cluster, startObservers } = await started({ network, snapshotPaddingBytes: 20_000 })
  await startObservers()
  await cluster.run(1_000)
  const { catchUpBytes } = cluster.nodes[3]!.status!
  await cluster.run(3_000)
  t.ok(catchUpBytes! > 20_000)
  t.equal(cluster.nodes[3]!.status!.catchUpBytes, catchUpBytes)
})
