// Virtual time.
import { getEventListeners } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { silentLogger, systemClock } from '@quorate/base'
import { handle, scramCredential, scramLogin, scramMechanism } from '@quorate/transport'
import { until } from '@quorate/testkit'
import t from 'tap'
import { readEventsApi } from '../../../src/protocol/event-apis.ts'
import { codeOf, msOf } from '../../support/cluster.ts'
import { counters } from '../service.ts'
import { collect, drain, keyIn, ledgerIn, openLedger, paid } from './ledger.ts'

t.test('a subscriber gets the events of commands that have taken effect, with their keys', async (t) => {
  const { client, pay } = await openLedger(t)
  const key = `\uFEFF${'é/😀'.repeat(30)}`
  await pay(key, 1, 2)
  t.equal(await codeOf(pay('ann', 3, -9)), 'overdrawn')
  await t.rejects(pay('ann', 4, 0.5), { code: 'SHARD_VALUE_INVALID', message: /the event Paid does not fit/ })
  t.equal(await codeOf(client.execute.note('ann', { length: 1_000, times: 2_000 })), 'SHARD_LIMIT_EXCEEDED')
  await client.execute.note({ shard: 0 }, { length: 2 })
  await pay('', 5)
  const seen = collect(client.subscribe())
  await sleep(100)
  t.strictSame(
    seen.events.map(({ type, data, key: own, shard }) => [type, data, own, shard]),
    [
      ['Paid', { cents: 1 }, key, 0],
      ['Paid', { cents: 2 }, key, 0],
      ['Noted', 'xx', null, 0],
      ['Paid', { cents: 5 }, '', 0],
    ],
  )
})

t.test('a repeated call adds no event, also if it writes nothing else', async (t) => {
  const { ledger, service, client } = await openLedger(t)
  const transport = service.intercepting('note', [
    (send) => send().then(() => Promise.reject(new Error('lost'))),
  ])
  await service.typed(ledger, { transport }).execute.note('ann', { length: 1 })
  t.strictSame(await drain(client.subscribe()), ['x'])
})

t.test('each cursor continues with the next event, also inside a command', async (t) => {
  const { client, pay } = await openLedger(t)
  const first = await client.cursors()
  for (const cents of [[1, 2, 3], [4], [5, 6]]) await pay('ann', ...cents)
  const seen = collect(client.subscribe())
  await sleep(100)
  const cursors = [...first, ...seen.events.map(({ cursor }) => cursor)]
  for (const [index, cursor] of cursors.entries())
    t.strictSame(await drain(client.subscribe({ after: [cursor] })), paid(1, 2, 3, 4, 5, 6).slice(index))
  t.strictSame(await client.cursors(), cursors.slice(-1))
})

t.test('`after` has any order and gaps, and `shard` selects one shard', async (t) => {
  const { client, pay } = await openLedger(t, 3)
  for (const shard of [0, 1, 2]) await pay(keyIn(shard, 3), shard)
  const [first, , third] = await client.cursors()
  for (const shard of [0, 1, 2]) await pay(keyIn(shard, 3), 10 + shard)
  const after = [third, undefined, first]
  const centsOf = async (shard?: number) =>
    (await drain(client.subscribe({ after, shard }))).map((data) => (data as { cents: number }).cents)
  t.strictSame(
    (await centsOf()).toSorted((a, b) => a - b),
    [1, 10, 11, 12],
  )
  t.strictSame([await centsOf(1), await centsOf(2)], [[1, 11], [12]])
})

t.test('invalid options are refused at once', async (t) => {
  const { service, client } = await openLedger(t, 2)
  const [cursor] = await client.cursors()
  const cases: [unknown, RegExp][] = [
    [{ after: cursor }, /an array of cursors/],
    [{ after: [cursor, cursor] }, /two cursors of shard 0/],
    ...['', '7', `${cursor}\n`, '2.0.0.0.0', '1.2.0.0.0', null, { cursor }].map((one): [unknown, RegExp] => [
      { after: [one] },
      /after\[0\] is no cursor/,
    ]),
    [{ shard: 2 }, /shard/],
    [{ from: 'now' }, /from/],
  ]
  for (const [options, message] of cases)
    t.throws(() => client.subscribe(options as never), { name: 'TypeError', message })
  t.throws(() => service.typed(counters).subscribe(), /has no events/)
  await t.rejects(client.cursors({ shard: 0 } as never), TypeError)
})

t.test('a signal, `return` and `close` end a waiting subscription at once', async (t) => {
  const { client, pay } = await openLedger(t)
  const caller = new AbortController()
  const events = client.subscribe({ signal: caller.signal })
  const all = [events, client.subscribe({ signal: caller.signal }), client.subscribe()].map(collect)
  await pay('ann', 1)
  await sleep(100)
  const outcomesAfter = async (end: () => unknown) => {
    void end()
    await sleep(1)
    return all.map(({ outcome }) => outcome).join()
  }
  t.equal(await outcomesAfter(() => events.return!()), 'ended,running,running')
  t.equal(getEventListeners(caller.signal, 'abort').length, 1)
  t.equal(await outcomesAfter(() => caller.abort()), 'ended,ended,running')
  t.strictSame(await drain(client.subscribe({ signal: caller.signal })), ['ended'])
  t.equal(await outcomesAfter(() => client.close()), 'ended,ended,ended')
  t.throws(() => client.subscribe(), { code: 'SHARD_CLOSED' })
})

t.test('an event does not wait for a further round, and follows an election at once', async (t) => {
  const { service, client, pay } = await openLedger(t)
  const seen = collect(client.subscribe())
  await sleep(100)
  await pay('ann', 1)
  await sleep(1)
  t.equal(seen.events.length, 1)
  for (const change of [() => service.lead(12), () => service.stop(12)]) {
    await change()
    const count = seen.events.length + 1
    await pay('ann', count)
    t.ok((await msOf(() => until(() => seen.events.length === count))) < 300)
  }
  t.strictSame(
    seen.events.map(({ data }) => data),
    paid(1, 2, 3),
  )
})

t.test('a subscription outlasts an outage, warns of it, and serves the other shards', async (t) => {
  const assignments = [
    [11, 12],
    [13, 14],
  ]
  const { ledger, service, pay } = await openLedger(t, 2, Infinity, { ids: [11, 12, 13, 14], assignments })
  const warnings: string[] = []
  const warn = (fields: object, message: string) =>
    warnings.push(`${(fields as { code: string }).code}: ${message}`)
  const seen = collect(
    service.typed(ledger, { timeoutMs: 5_000, logger: { ...silentLogger, warn } }).subscribe(),
  )
  await sleep(20_000)
  t.strictSame(warnings, [])
  // The leader still responds, but cannot confirm that it leads.
  await service.stop(14)
  await sleep(20_000)
  await pay(keyIn(0, 2), 1)
  await sleep(10)
  t.match([seen.events.length, warnings.length, warnings[0]], [1, 1, /^SHARD_UNAVAILABLE: .* marks-1/])
  await service.kill(11, 12, 13)
  await sleep(20_000)
  await service.start(11, 12, 13, 14)
  await pay(keyIn(1, 2), 2)
  await sleep(3_000)
  t.strictSame([seen.outcome, seen.events.map(({ data }) => data)], ['running', paid(1, 2)])
})

t.test('a restored shard continues a cursor of its backup, and refuses a later one', async (t) => {
  const { ledger, service, client, pay } = await openLedger(t)
  await pay('ann', 1)
  const [early, backup] = [await client.cursors(), await Array.fromAsync(client.export(0))]
  await pay('ann', 2, 3)
  const late = collect(client.subscribe({ after: early }))
  await sleep(100)
  await service.controller.execute.deleteTopics({ topics: [{ name: 'marks' }] })
  await sleep(2_000)
  t.equal(late.outcome, 'SHARD_NOT_FOUND')
  await service.createTopic('marks', [[11, 12, 13]])
  const restored = service.typed(ledger)
  const waiting = collect(restored.subscribe())
  await sleep(500)
  await restored.import(0, backup)
  await sleep(300)
  t.equal(waiting.events.length, 1)
  const outcomes = () =>
    Promise.all(late.events.map(({ cursor }) => drain(restored.subscribe({ after: [cursor] }))))
  const lost = [['SHARD_HISTORY_LOST'], ['SHARD_HISTORY_LOST']]
  t.strictSame(await outcomes(), lost)
  for (const cents of [[2, 3], [4]]) {
    await restored.execute.pay('ann', { cents })
    t.strictSame(await outcomes(), lost)
  }
  t.strictSame(await drain(restored.subscribe({ after: early })), paid(2, 3, 4))
})

t.test('blocks that fill a frame arrive one by one', async (t) => {
  const { client } = await openLedger(t, 2, Infinity, { network: { maxFrameBytes: 262_144 } })
  let length = 262_144
  while ((await codeOf(client.execute.note({ shard: 0 }, { length }))) !== 'ok') length -= 2_000
  for (const shard of [0, 1, 1])
    for (const own of [10, length]) await client.execute.note({ shard }, { length: own })
  const lengths = (await drain(client.subscribe())).map((data) => (data as string).length)
  t.strictSame(
    lengths.toSorted((a, b) => a - b),
    [10, 10, 10, length, length, length, length],
  )
})

t.test("a page fits the subscriber's frames, also if the server's are larger", async (t) => {
  const { ledger, service, client } = await openLedger(t)
  for (let count = 0; count < 40; count++) await client.execute.note('ann', { length: 10_000 })
  const inner = service.network.transport('client')
  const transport = {
    listen: inner.listen.bind(inner),
    connect: inner.connect.bind(inner),
    maxFrameBytes: 262_144,
  }
  let largest = 0
  service.network.inspect({ label: ({ frame }) => void (largest = Math.max(largest, frame.length)) })
  t.equal((await drain(service.typed(ledger, { transport }).subscribe())).length, 40)
  t.ok(largest > 100_000 && largest <= 262_144, `${largest} bytes`)
})

t.test('a subscriber takes no block that does not continue its cursor', async (t) => {
  const { ledger, service, client, pay } = await openLedger(t)
  let faults = 2
  service.handlerOf = (given) =>
    given.api.key !== readEventsApi.key
      ? given
      : handle(readEventsApi, async (request, context) => {
          const [page] = (await given.handler(request, context)) as Uint8Array[][]
          return [page && faults > 0 ? page.toSpliced(--faults, 1) : page!]
        })
  await service.deploy(ledger)
  for (const cents of [1, 2, 3]) await pay('ann', cents)
  t.strictSame([await drain(client.subscribe()), faults], [paid(1, 2, 3), 0])
})

t.test('a subscription outlasts a leader whose disk fails in a read', async (t) => {
  const { service, client, pay } = await openLedger(t)
  await pay('ann', 1)
  await sleep(100)
  service.onRead = () => {
    service.onRead = undefined
    throw new Error('EIO')
  }
  t.strictSame([await drain(client.subscribe()), service.partition.leader === 11], [paid(1), false])
})

t.test('a synchronous consumer lets its event loop turn', async (t) => {
  const { ledger, service, pay } = await openLedger(t)
  await pay('ann', ...Array(100).keys())
  let busyMs = 0
  const clock = { ...systemClock, now: () => systemClock.now() + busyMs }
  const caller = new AbortController()
  for await (const _ of service.typed(ledger, { clock }).subscribe({ signal: caller.signal }))
    if ((busyMs += 1) === 1) setImmediate(() => caller.abort())
  t.ok(busyMs < 30, `${busyMs} events`)
})

t.test('a subscriber needs the right to read, also after it has begun', async (t) => {
  const credential = await scramCredential('SCRAM-SHA-256', 'secret', { iterations: 4_096 })
  const login = (user: string) => scramLogin({ mechanism: 'SCRAM-SHA-256', user, password: 'secret' })
  const rights = new Set(['User:reader read', 'User:writer write', 'User:server clusterAction'])
  const server = {
    credentials: login('server'),
    authentication: {
      mechanisms: [scramMechanism({ mechanism: 'SCRAM-SHA-256', credentialOf: () => credential })],
    },
    authorization: {
      isAllowed: ({ principal, operation }: { principal: string; operation: string }) =>
        rights.has(`${principal} ${operation}`),
    },
  }
  const { ledger, service } = await openLedger(t, 1, Infinity, { server })
  const [reader, writer] = ['reader', 'writer'].map((user) =>
    service.typed(ledger, { credentials: login(user) }),
  )
  const seen = collect(reader!.subscribe())
  await writer!.execute.pay('ann', { cents: [1] })
  t.strictSame(await drain(writer!.subscribe()), ['SHARD_NOT_AUTHORIZED'])
  t.equal(await codeOf(writer!.cursors()), 'SHARD_NOT_AUTHORIZED')
  rights.delete('User:reader read')
  await writer!.execute.pay('ann', { cents: [2] })
  await sleep(100)
  t.strictSame([seen.events.length, seen.outcome], [1, 'SHARD_NOT_AUTHORIZED'])
})

t.test('a subscriber with another number of shards is refused', async (t) => {
  const { service } = await openLedger(t, 2)
  t.strictSame(await drain(service.typed(ledgerIn(1)).subscribe()), ['SHARD_DEFINITION_MISMATCH'])
})
