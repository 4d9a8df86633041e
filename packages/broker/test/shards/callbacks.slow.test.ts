import assert from 'node:assert/strict'
import { sleep } from '@quorate/base'
import { raceSignal } from '@quorate/base/internal'
import t, { type Test } from 'tap'
import type { DeltaPublisher } from '../../src/index.ts'
import { Counters } from './counters.ts'
import { recordedLogger } from './recorded-logger.ts'

const never = new Promise(() => undefined)

/** Server 11 leads a counter with the value `a`. `maxLagMs` is 600. */
async function open(t: Test) {
  const { logger, warnings } = recordedLogger()
  const system = await Counters.open([11, 12, 13], [[11, 12, 13]], {}, 2, { logger })
  const { cluster } = system
  const { clock } = cluster
  t.teardown(() => cluster.close())
  await clock.settle(system.increment(11, 'a'))
  const partition = () => system.partitions[0]!
  /** Starts a write that changes nothing, and whose `accept` on 13 runs `apply`. */
  const acceptOn13 = async (apply: (signal: AbortSignal) => unknown) => {
    const accepted = Promise.withResolvers<unknown>()
    const write = system.servers.get(11)!.write(partition(), {
      apply: () => undefined,
      async send({ brokerId, token }) {
        if (brokerId !== 13) return
        const ended = system.servers.get(13)!.accept(token, ({ signal }, ...more) => {
          assert.deepEqual(more, [], 'a second argument would replace a default parameter')
          return apply(signal)
        })
        accepted.resolve(ended.catch((error: unknown) => error))
        await ended
      },
    })
    write.catch(() => undefined)
    await clock.advance(10)
    return { outcome: accepted.promise }
  }
  return { system, cluster, clock, partition, warnings, acceptOn13 }
}

for (const [event, cause, message] of [
  ['the leader epoch ends', (system: Counters) => system.kill(11), /leader epoch has ended/],
  ['the replica leaves', (system: Counters) => system.move(0, [11, 12]), /replica has left/],
  ['the server closes', (system: Counters) => system.servers.get(13)!.close(), /is closing/],
] as const)
  t.test(`the signal of accept aborts when ${event}`, async (t) => {
    const { system, clock, acceptOn13 } = await open(t)
    const { outcome } = await acceptOn13((signal) => raceSignal(never, signal))
    const caused = cause(system)
    t.match(await clock.settle(outcome), { code: 'BROKER_NOT_FOLLOWER', message })
    await clock.settle<unknown>(caused)
  })

t.test(
  'an aborted callback keeps the shard until it ends, and the next epoch has a new signal',
  async (t) => {
    const { system, cluster, clock, partition, acceptOn13 } = await open(t)
    const { promise, resolve } = Promise.withResolvers<void>()
    let signal: AbortSignal | undefined
    await acceptOn13((given) => (signal = given) && promise)
    await clock.advance(1_000)
    t.same([partition().isr, signal?.aborted], [[11, 12], false])
    await system.stop(11)
    await system.start(11)
    await clock.advance(2_000)
    t.same([partition().isr.includes(13), signal?.aborted], [false, true])
    resolve()
    await cluster.until(() => system.isHealed)
    await clock.settle(system.execute.electLeaders({ election: 'preferred', topicPartitions: null }))
    await clock.advance(200)
    t.equal(await (await acceptOn13(({ aborted }) => aborted)).outcome, false)
  },
)

for (const call of ['write', 'read', 'accept'] as const)
  t.test(`a callback of ${call} that holds a shard for maxLagMs is reported`, async (t) => {
    const { system, clock, partition, warnings, acceptOn13 } = await open(t)
    const server = system.servers.get(11)!
    const busy = () => warnings().filter(({ code }) => code === 'BROKER_SHARD_BUSY')
    for (const ms of [550, 2_000]) {
      t.same(busy(), [])
      const hold = () => sleep(clock, ms)
      if (call === 'write')
        await clock.settle(server.write(partition(), { apply: hold, send: async () => 0 }))
      else if (call === 'read') await clock.settle(server.read(partition(), hold))
      else await clock.settle((await acceptOn13(hold)).outcome)
      await clock.advance(100)
    }
    t.match(busy(), { length: 1, 0: { message: `a callback of ${call} has held counters-0` } })
    t.equal(partition().leader, 11, 'it keeps leading')
  })

t.test('a leader that suspends its replica under a hung apply hands over', async (t) => {
  const { system, cluster, clock, partition } = await open(t)
  const server = system.servers.get(11)!
  const { promise, resolve } = Promise.withResolvers<void>()
  const apply = () => {
    void server.broker.suspend(partition())
    return promise
  }
  const write = t.rejects(server.write(partition(), { apply, send: async () => 0 }), {
    code: 'BROKER_OUTCOME_UNKNOWN',
  })
  await cluster.until(() => partition().leader === 12, 500)
  await clock.advance(20)
  t.equal(await clock.settle(system.increment(12, 'b')), 'ab')
  resolve()
  await write
})

t.test('a last leader that reports a missing shard in its first publish overwrites nothing', async (t) => {
  const { system, cluster, clock } = await open(t)
  for (const id of [13, 12, 11]) await system.stop(id)
  const { counters } = system.disks.get(11)!
  counters.clear()
  const missing: DeltaPublisher = {
    name: 'missing shards',
    async publish({ reset, leaders, followers }) {
      for (const shard of reset ? [...leaders, ...followers] : []) {
        if (counters.has(shard.partitionId)) continue
        await server.broker.suspend(shard, { hasLostData: true })
        counters.set(shard.partitionId, '')
        server.broker.resume(shard)
      }
    },
  }
  const server = await system.start(11, { publishers: [missing] })
  await clock.settle(server.broker.ready())
  for (const id of [12, 13]) await system.start(id)
  await cluster.until(() => system.isHealed)
  t.same(
    [11, 12, 13].map((id) => system.valueOn(id)),
    ['a', 'a', 'a'],
  )
})

t.test(
  'the signal of accept is a hidden value, because a getter for each call slows every write',
  async (t) => {
    const { system, clock, partition } = await open(t)
    let property: PropertyDescriptor | undefined
    const write = system.servers.get(11)!.write(partition(), {
      apply: () => undefined,
      send: ({ brokerId, token }) =>
        system.servers.get(brokerId)!.accept(token, (given) => {
          property = Object.getOwnPropertyDescriptor(given, 'signal')
        }),
    })
    await clock.settle(write)
    t.ok(property?.value instanceof AbortSignal)
    t.equal(property?.enumerable, false)
  },
)
