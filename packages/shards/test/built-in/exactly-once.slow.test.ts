// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { type Clock, systemClock } from '@quorate/base'
import { seededRandom } from '@quorate/base/testing'
import { until } from '@quorate/testkit'
import { TransportError } from '@quorate/transport'
import t from 'tap'
import { z } from 'zod'
import { defineShards, shardCommand } from '../../src/index.ts'
import { codeOf, msOf, outcomesOf } from '../support/cluster.ts'
import { commands, counters, counts, queries, Service } from './service.ts'

type Send = () => Promise<Uint8Array>
const reset = () => Promise.reject(new TransportError('TRANSPORT_DISCONNECTED', 'the connection is reset'))
const loseResponse = (send: Send) => send().then(reset)
const skewed = (ms: number): Clock => ({ ...systemClock, wallTime: () => Date.now() + ms })
const dayMs = 86_400_000

t.test('a repeat gets the outcome of the attempt whose response was lost, small or large', async (t) => {
  const echo = shardCommand({ counts }, { size: z.int() }, (tx, { size }) => {
    tx.counts.set('runs', (tx.counts.get('runs') ?? 0) + 1)
    return `${tx.counts.get('runs')}`.padEnd(size)
  })
  const definition = defineShards({ name: 'marks', shards: 1, commands: { echo }, queries })
  const service = await Service.of(t, definition)
  const interceptors: (typeof loseResponse)[] = []
  const client = service.typed(definition, { transport: service.intercepting('echo', interceptors) })
  for (let count = 1; count <= 70; count++) {
    interceptors.push(loseResponse)
    t.equal(await client.execute.echo('k', { size: count }), `${count}`.padEnd(count))
  }
})

t.test('a first attempt that arrives after its repeat was refused does not take effect', async (t) => {
  const service = await Service.of(t)
  let delayed!: Send
  const transport = service.intercepting('add', [(send) => ((delayed = send), reset())])
  const client = service.typed(counters, { transport })
  t.equal(await codeOf(client.execute.add('k', { by: -5 })), 'negative')
  await client.execute.add('k', { by: 10 })
  await delayed()
  t.equal(await client.read.count('k'), 10)
})

t.test('an attempt that arrives after its receipt has expired does not take effect', async (t) => {
  const service = await Service.of(t)
  let delayed!: Send
  const transport = service.intercepting('add', [(send) => ((delayed = send), reset())])
  const client = service.typed(counters, { transport })
  await client.execute.add('k')
  await sleep(100_000)
  await client.execute.add('k')
  await sleep(100)
  for (const id of [11, 12, 13]) t.equal((await service.keys(id, /#receipt/)).length, 1)
  await delayed()
  t.equal(await client.read.count('k'), 2)
})

t.test('a repeat that the floor refuses has an unknown outcome', async (t) => {
  const service = await Service.of(t)
  const other = service.typed(counters)
  const transport = service.intercepting('add', [
    (send) => send().then(() => other.execute.add('k').then(reset)),
  ])
  const behind = service.typed(counters, { transport, clock: skewed(-dayMs) })
  t.equal(await codeOf(behind.execute.add('k')), 'SHARD_OUTCOME_UNKNOWN')
  t.equal(await behind.execute.add('k'), 3)
})

t.test('one wrong clock stops no client', async (t) => {
  const service = await Service.of(t)
  await service.restart(11, { clock: skewed(dayMs) })
  await service.lead(11)
  const interceptors: (typeof loseResponse)[] = []
  const right = service.typed(counters, { transport: service.intercepting('add', interceptors) })
  t.equal(await right.execute.add('k'), 1)
  await service.lead(12)
  t.equal(await service.typed(counters, { clock: skewed(dayMs) }).execute.add('k'), 2)
  t.equal(await service.typed(counters, { clock: skewed(-dayMs) }).execute.add('k'), 3)
  interceptors.push(loseResponse)
  t.equal(await right.execute.add('k'), 4)
})

t.test('receipts expire again after a server and a client have shared a clock that was ahead', async (t) => {
  const service = await Service.of(t, counters, { ids: [11], server: { clock: skewed(40 * dayMs) } })
  await service.typed(counters, { clock: skewed(40 * dayMs) }).execute.add('k')
  await service.restart(11, { clock: systemClock })
  const client = service.typed(counters)
  for (let count = 0; count < 40; count++, await sleep(10_000)) await client.execute.add('k')
  const receipts = await service.keys(11, /#receipt/)
  t.ok(receipts.length >= 9 && receipts.length <= 11, `those of 90 s remain, and not ${receipts.length}`)
  t.equal(await client.read.count('k'), 41)
})

t.test('clients with equally seeded randomness get their own results', async (t) => {
  const service = await Service.of(t, counters, { ids: [11] })
  const clients = [1, 2].map(() => service.typed(counters, { random: seededRandom(1) }))
  const sums = []
  for (const client of clients) sums.push(await client.execute.add('k'))
  t.strictSame(sums, [1, 2])
})

t.test('after two lost leaders, a command is settled, and a query fails', async (t) => {
  const service = await Service.of(t)
  const late: Send[] = []
  const hold = (send: Send) => (late.push(send), reset())
  const through = (needle: string, ...all: (typeof hold)[]) =>
    service.typed(counters, { transport: service.intercepting(needle, all) })
  t.equal(await through('add', reset, loseResponse).execute.add('k'), 1)
  t.equal(await codeOf(through('add', hold, hold).execute.add('k')), 'SHARD_LEADERS_LOST')
  for (const send of late) await send()
  t.equal(await through('count', reset).read.count('k'), 1)
  t.equal(await codeOf(through('count', reset, reset).read.count('k')), 'SHARD_LEADERS_LOST')
})

t.test('after an unknown attempt, no error says that nothing was written', async (t) => {
  const service = await Service.of(t)
  const transport = service.intercepting('add', [
    (send) => send().then(() => service.kill(11, 12, 13).then(reset)),
  ])
  const client = service.typed(counters, { transport, timeoutMs: 3_000 })
  const error = await client.execute.add('k').catch((thrown) => thrown)
  t.equal(error.code, 'SHARD_OUTCOME_UNKNOWN')
  t.notMatch(error.message, /nothing was written/)
  t.equal(await codeOf(client.execute.add('k')), 'SHARD_UNAVAILABLE')
})

t.test('a repeat does not go to a new topic of the same name', async (t) => {
  const service = await Service.of(t)
  const replace = async () => {
    await service.controller.execute.deleteTopics({ topics: [{ topicId: service.partition.topicId }] })
    await service.createTopic('marks', [[11, 12, 13]])
    await sleep(100)
  }
  const client = service.typed(counters, {
    transport: service.intercepting('add', [(send) => send().then(replace).then(reset)]),
  })
  t.equal(await codeOf(client.execute.add('k')), 'SHARD_OUTCOME_UNKNOWN')
  t.equal(await client.execute.add('k'), 1)
})

t.test('a deposed leader does not answer a command that writes nothing', async (t) => {
  const service = await Service.of(t)
  const [stale, other] = [service.typed(counters), service.typed(counters, { servers: ['server-12:1'] })]
  await stale.execute.add('k')
  service.network.block('controller', 'observer-11')
  await service.lead(12)
  await other.execute.add('k')
  t.equal(await stale.execute.peek('k'), 2)
})

t.test('elections, restarts and crashes give the callers no error', async (t) => {
  const service = await Service.of(t)
  const client = service.typed(counters)
  const state = { isOn: true, sums: [] as number[] }
  const callers = Array.from({ length: 8 }, async () => {
    for (; state.isOn; await sleep(20)) state.sums.push(await client.execute.add('k'))
  })
  for (let count = 0; count < 12; count++) await service.lead(11 + ((count + 1) % 3)).then(() => sleep(77))
  for (const id of [11, 12, 13]) await service.restart(id)
  for (let count = 0; count < 2; count++) {
    const { leader } = service.partition
    await service.kill(leader)
    await until(() => service.partition.leader !== leader)
    await service.start(leader)
    await service.healed()
  }
  state.isOn = false
  t.strictSame(await outcomesOf(callers), { ok: 8 })
  t.strictSame(
    state.sums.toSorted((a, b) => a - b),
    state.sums.map((_, index) => index + 1),
  )
})

t.test('the leader sends a group during its sync, and acknowledges after it', async (t) => {
  const service = await Service.of(t)
  const client = service.typed(counters)
  await client.execute.add('k')
  for (const leaderMs of [200, 500]) {
    service.onWrite = (id, when) => when === 'before' && sleep(id === 11 ? leaderMs : 200)
    const ms = await msOf(() => client.execute.add('k'))
    t.ok(ms >= leaderMs && ms < leaderMs + 100, `${ms} ms`)
  }
})

for (const failing of ['before', 'after'])
  t.test(`a leader whose write fails ${failing} its effect stops, and the command counts once`, async (t) => {
    const definition = defineShards({ name: 'marks', shards: 1, commands, queries })
    const service = await Service.of(t, definition)
    const client = service.typed(definition)
    await client.execute.add('k')
    service.onWrite = (id, when) =>
      id === 11 && when === failing && sleep(50).then(() => Promise.reject(new Error('EIO')))
    const sums = await Promise.all([0, 20, 60].map((ms) => sleep(ms).then(() => client.execute.add('k'))))
    t.strictSame(
      sums.toSorted((a, b) => a - b),
      [2, 3, 4],
    )
    t.match(await service.servers.get(11)!.service.broker.failed, {
      code: 'SHARD_STORAGE_FAILED',
      message: /EIO/,
    })
    service.onWrite = () => undefined
    await service.restart(11)
    await service.lead(11)
    t.equal(await client.execute.add('k'), 5)
  })
