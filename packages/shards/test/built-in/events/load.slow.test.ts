// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { silentLogger } from '@quorate/base'
import { FrameKind, requestNames } from '@quorate/transport'
import t from 'tap'
import { readEventsApi } from '../../../src/protocol/event-apis.ts'
import { msOf } from '../../support/cluster.ts'
import type { Service } from '../service.ts'
import { collect, keyIn, openLedger } from './ledger.ts'

const nameOf = requestNames([readEventsApi])

/** Counts the requests of clients from now on. */
function count(service: Service) {
  const counts = { all: 0, polls: 0 }
  service.network.inspect({
    label(sent) {
      if (sent.kind !== FrameKind.request || !sent.from.startsWith('client')) return
      counts.all += 1
      if (nameOf(sent)) counts.polls += 1
    },
  })
  return counts
}

t.test('an idle subscription to 256 shards sends a few requests a second', async (t) => {
  const assignments = Array.from({ length: 256 }, (_, shard) =>
    [0, 1, 2].map((step) => 11 + ((shard + step) % 3)),
  )
  const { client, service, pay } = await openLedger(t, 256, Infinity, { assignments })
  const seen = collect(client.subscribe())
  for (let shard = 0; shard < 256; shard += 8) await pay(keyIn(shard, 256), shard).then(() => sleep(100))
  await sleep(15_000)
  const counts = count(service)
  await sleep(20_000)
  t.ok(counts.all <= 200, `${counts.all} requests in 20 s`)
  t.equal(seen.events.length, 32)
})

t.test('300 subscribers neither slow a writer nor add rounds, and all get its events', async (t) => {
  const { client, service, pay } = await openLedger(t)
  const write = () => msOf(() => Array.fromAsync({ length: 200 }, (_, cents) => pay('ann', cents)))
  await pay('ann', 0)
  const aloneMs = await write()
  const after = await client.cursors()
  const all = Array.from({ length: 300 }, () => collect(client.subscribe({ after })))
  await sleep(200)
  const [counts, reads] = [count(service), service.metrics.get('shard_reads')]
  let pages = 0
  service.onRead = () => void (pages += 1)
  const besideMs = await write()
  t.ok(besideMs <= 1.05 * aloneMs, `${besideMs} ms, and ${aloneMs} ms alone`)
  t.ok(counts.polls <= 51 + besideMs / 2, `${counts.polls} responses`)
  await sleep(2_700)
  t.strictSame([service.metrics.get('shard_reads'), pages], [reads, 0])
  t.strictSame(new Set(all.map(({ events }) => events.length)), new Set([200]))
})

t.test('a consumer that pauses stops the requests, and then gets every event', async (t) => {
  const { client, service } = await openLedger(t)
  for (let index = 0; index < 30; index++) await client.execute.note('ann', { length: 300_000 })
  const counts = count(service)
  const events = client.subscribe()
  await events.next()
  await sleep(60_000)
  t.ok(counts.polls <= 6, `${counts.polls} requests`)
  const seen = collect(events)
  await sleep(1_000)
  t.equal(seen.events.length, 29)
})

t.test('a slow consumer of a busy shard also gets the backlog of an idle one', async (t) => {
  const { client } = await openLedger(t, 2)
  for (let index = 0; index < 24; index++)
    await client.execute.note({ shard: index % 2 }, { length: 600_000 })
  const shards: number[] = []
  for await (const { shard } of client.subscribe()) {
    if (shards.push(shard) === 12) break
    await sleep(5_000)
    await client.execute.note({ shard: 0 }, { length: 1 })
  }
  t.ok(shards.filter((shard) => shard === 1).length >= 5, shards.join())
})

t.test('subscriptions that have ended delay no other', async (t) => {
  const { client, pay } = await openLedger(t)
  const ended = Array.from({ length: 500 }, () => client.subscribe())
  ended.forEach(collect)
  await sleep(200)
  const seen = collect(client.subscribe())
  await Promise.all(ended.map((events) => events.return!()))
  await sleep(100)
  await pay('ann', 1)
  await sleep(5)
  t.equal(seen.events.length, 1)
})

t.test('a subscriber warns of a leader whose reads hang', async (t) => {
  const { ledger, service, pay } = await openLedger(t)
  await pay('ann', 1)
  const hang = Promise.withResolvers<void>()
  service.onRead = () => hang.promise
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (_: object, message: string) => warnings.push(message) }
  const seen = collect(service.typed(ledger, { logger }).subscribe())
  await sleep(30_000)
  hang.resolve()
  await sleep(2_000)
  t.match([warnings, seen.events.length], [[/more than the server can read/], 1])
})

t.test('waiting requests have a limit of their own, beyond which subscribers wait and warn', async (t) => {
  const { ledger, service, pay } = await openLedger(t, 1, Infinity, {
    server: { limits: { subscriberBytes: 5_000 } },
  })
  const warnings: string[] = []
  const client = service.typed(ledger, {
    logger: { ...silentLogger, warn: (_, message) => warnings.push(message) },
  })
  const subscriptions = Array.from({ length: 3 }, () => client.subscribe())
  const all = subscriptions.map(collect)
  await sleep(2_500)
  await pay('ann', 1)
  t.match(warnings, [/too many requests of subscribers/])
  t.ok(service.metrics.get('shard_busy_refusals')! > 0)
  await subscriptions[0]!.return!()
  await sleep(8_000)
  t.strictSame(
    all.slice(1).map(({ events }) => events.length),
    [1, 1],
  )
})
