import { sleep } from '@quorate/base'
import t, { type Test } from 'tap'
import type { ShardServerOptions } from '../../src/index.ts'
import { Counters } from './counters.ts'

const never = new Promise(() => undefined)

/** Server 12 has just taken over six shards from 11. Each copy awaits `copying` first, and `begun` lists the shards of those to 13. */
async function open(
  t: Test,
  options: Partial<ShardServerOptions>,
  copying: (system: Counters, shard: number) => unknown,
) {
  const assignments = Array.from({ length: 6 }, () => [11, 12, 13])
  const system = await Counters.open([11, 12, 13], assignments, {}, 2, options)
  const { cluster } = system
  t.teardown(() => cluster.close())
  const begun: number[] = []
  system.copying = (_, { brokerId, partitionId }) => {
    if (brokerId !== 13) return undefined
    begun.push(partitionId)
    return copying(system, partitionId)
  }
  await system.stop(11)
  await cluster.clock.advance(20)
  return { system, cluster, clock: cluster.clock, begun }
}

t.test('copies are unlimited by default', async (t) => {
  const { begun } = await open(t, {}, () => never)
  t.equal(begun.length, 6)
})

t.test('copies to one follower take turns, and their time in the queue is not lag', async (t) => {
  let running = 0
  let most = 0
  const { system, clock, begun } = await open(t, { maxCopiesPerFollower: 2 }, async ({ cluster }) => {
    most = Math.max(most, ++running)
    await sleep(cluster.clock, 500)
    running -= 1
  })
  const before = system.partitions
  await clock.advance(2_000)
  t.same([most, begun.length], [2, 6])
  t.same(system.partitions, before, 'no ISR has changed')
})

t.test('the queue is not lag for a repeated copy either, and a backoff frees the place', async (t) => {
  let hasFailed = false
  const { system, clock, begun } = await open(t, { maxCopiesPerFollower: 1 }, ({ cluster }) => {
    if (hasFailed) return sleep(cluster.clock, 300)
    hasFailed = true
    throw new Error('refused')
  })
  t.equal(begun.length, 2)
  const before = system.partitions
  await clock.advance(2_500)
  t.same([begun.length, begun.at(-1)], [7, begun[0]])
  t.same(system.partitions, before, 'no ISR has changed')
})

t.test('a copy that a request waits for skips the queue, also when it is repeated', async (t) => {
  let attempts = 0
  const { system, clock, begun } = await open(t, { maxCopiesPerFollower: 1 }, (_, shard) => {
    if (shard !== 5) return never
    if (++attempts === 1) throw new Error('refused')
    return undefined
  })
  t.same(begun, [0])
  t.equal(await clock.settle(system.increment(12, 'a', 5)), 'a')
  t.same(
    [begun, system.partitions[5]!.isr],
    [
      [0, 5, 5],
      [12, 13],
    ],
  )
})

t.test('a request that is refused below the minimum lets its copy skip the queue', async (t) => {
  const { system, cluster, clock, begun } = await open(t, { maxCopiesPerFollower: 1 }, (_, shard) =>
    shard === 5 ? undefined : never,
  )
  await system.stop(13)
  await system.start(13)
  await clock.advance(1_000)
  t.notOk(begun.includes(5))
  await t.rejects(clock.settle(system.increment(12, 'a', 5)), { code: 'BROKER_NOT_ENOUGH_REPLICAS' })
  await cluster.until(() => system.partitions[5]!.isr.includes(13), 1_500)
})

t.test('a hung copy holds up no other follower, and frees its place when its shard leaves', async (t) => {
  const { system, cluster, clock, begun } = await open(t, { maxCopiesPerFollower: 1 }, () => never)
  await system.start(11)
  await cluster.until(() => system.partitions.every(({ isr }) => isr.includes(11)), 3_000)
  for (const shard of [1, 0]) await clock.settle(system.move(shard, [12, 11]))
  await clock.advance(100)
  t.same(begun, [0, 2])
  await system.stop(12)
  t.notOk(system.servers.has(12), 'close waits for no queued copy')
})

t.test('the limit is a positive integer', async (t) => {
  const system = await Counters.open([11], [[11]])
  t.teardown(() => system.cluster.close())
  for (const maxCopiesPerFollower of [0, 1.5])
    await t.rejects(system.start(12, { maxCopiesPerFollower }), {
      name: 'TypeError',
      message: /maxCopiesPerFollower/,
    })
})
