// Virtual time.
import t from 'tap'
import { z } from 'zod'
import { defineShards, shardCommand, shardEvent, shardQuery, shardTable } from '../../../src/index.ts'
import { Service } from '../service.ts'
import { drain, ledgerIn, Noted, Paid } from './ledger.ts'
import { setTimeout as sleep } from 'node:timers/promises'

/** Its command `emit` takes a type's name and its data. */
function definitionOf(schemas: Record<string, z.ZodType>, keepEventsMs = Infinity) {
  const events = Object.fromEntries(
    Object.entries(schemas).map(([name, data]) => [name, shardEvent(name, data)]),
  )
  const emit = shardCommand(events, { type: z.string(), data: z.unknown() }, (tx, { type, data }) =>
    tx[type]!(data),
  )
  return defineShards({ name: 'marks', shards: 1, commands: { emit }, events, keepEventsMs })
}

const name = z.string()
const withDefault = (isPublic: boolean) => ({
  Made: z.object({ name, isPublic: z.boolean().default(isPublic) }),
})

t.test('a declaration that could lose or change an event is refused', async (t) => {
  const pay = shardCommand({ Paid }, {}, () => undefined)
  const define = (more: object) => () => defineShards({ name: 'a', shards: 1, commands: { pay }, ...more })
  const cases: [() => unknown, RegExp][] = [
    [() => shardEvent('a/b', name), /shardEvent: the name/],
    [() => shardEvent('A', { name } as never), /wrap fields in z.object/],
    [() => shardEvent('A', z.object({ name: name.trim() })), /shardEvent: .* converts values/],
    [() => shardQuery({ Paid } as never, {}, () => 1), /only a command emits events/],
    [define({ keepEventsMs: 1 }), /pay emits Paid, which the option events lacks/],
    [define({ events: { Paid } }), /need keepEventsMs/],
    [define({ events: { Paid }, keepEventsMs: 0 }), /above 0/],
    [define({ events: { Paid }, keepEventsMs: NaN }), /above 0/],
    [define({ events: { Paid: shardEvent('Paid', name) }, keepEventsMs: 1 }), /another schema/],
    [
      define({ events: { Paid, Other: shardEvent('Paid', name) }, keepEventsMs: 1 }),
      /two events are named Paid/,
    ],
    [define({ events: { Paid: shardTable('Paid', name) }, keepEventsMs: 1 }), /not made by shardEvent/],
    [define({ commands: {}, queries: { '#events': shardQuery({}, {}, () => 1) } }), /cannot be named/],
  ]
  for (const [declare, message] of cases) t.throws(declare, { name: 'TypeError', message })
})

t.test(
  'a field and a type are added in a rolling deployment, and an older subscriber stops at them',
  async (t) => {
    const first = definitionOf({ Made: z.object({ name }) })
    const second = definitionOf({ ...withDefault(false), 'item.gone': name })
    const service = await Service.of(t, first)
    const [older, newer] = [service.typed(first), service.typed(second)]
    await older.execute.emit('k', { type: 'Made', data: { name: 'a' } })
    await service.deploy(second, [11])
    await service.healed()
    await service.lead(11)
    const afterFirst = await older.cursors()
    await older.execute.emit('k', { type: 'Made', data: { name: 'b' } })
    const afterSecond = await older.cursors()
    await newer.execute.emit('k', { type: 'item.gone', data: 'a' })
    await service.lead(12)
    await older.execute.emit('k', { type: 'Made', data: { name: 'c' } })
    const made = (own: string) => ({ name: own, isPublic: false })
    t.strictSame(await drain(newer.subscribe()), [made('a'), made('b'), 'a', made('c')])
    t.strictSame(await drain(older.subscribe()), [{ name: 'a' }, 'SHARD_EVENT_UNREADABLE'])
    await t.rejects(older.subscribe({ after: afterFirst }).next(), /Made does not fit[^]*isPublic/)
    await t.rejects(older.subscribe({ after: afterSecond }).next(), {
      code: 'SHARD_EVENT_UNREADABLE',
      message: /no event item.gone/,
    })
  },
)

t.test('a changed default changes no retained event', async (t) => {
  const [first, second, third] = [{ Made: z.object({ name }) }, withDefault(false), withDefault(true)].map(
    (one) => definitionOf(one, 60_000),
  )
  const service = await Service.of(t, first)
  const client = service.typed(second!)
  await client.execute.emit('k', { type: 'Made', data: { name: 'a' } })
  await service.deploy(second)
  const after = await client.cursors()
  await client.execute.emit('k', { type: 'Made', data: { name: 'b' } })
  const message = /the default of Made.isPublic has changed from false to true/
  const changed = service.typed(third!)
  await t.rejects(changed.subscribe().next(), { code: 'SHARD_EVENT_UNREADABLE', message })
  t.strictSame(await drain(changed.subscribe({ after })), [{ name: 'b', isPublic: false }])
  await t.rejects(service.deploy(third, [13]), { code: 'SHARD_STORAGE_MISMATCH', message })
  service.definition = second
  await service.start(13)
  await sleep(70_000)
  await client.execute.emit('k', { type: 'Made', data: { name: 'c' } })
  await sleep(100)
  await t.resolves(service.deploy(third))
})

t.test('an added or a dropped event is no renamed table', async (t) => {
  const ledger = ledgerIn()
  const service = await Service.of(t, ledger)
  await service.typed(ledger).execute.pay('ann', { cents: [1] })
  await t.resolves(service.deploy(definitionOf({ Made: name })))
  const get = shardQuery({ other: shardTable('other', name) }, {}, () => 1)
  await t.resolves(service.deploy(defineShards({ name: 'marks', shards: 1, queries: { get } })))
})

t.test('the type of an event narrows its data', async (t) => {
  const ledger = ledgerIn()
  const client = (await Service.of(t, ledger)).typed(ledger)
  await client.execute.pay('ann', { cents: [7] })
  for await (const event of client.subscribe()) {
    t.equal(event.type === 'Paid' ? event.data.cents : event.data.length, 7)
    break
  }
  shardCommand({ Paid, Noted }, {}, (tx) => {
    tx.Noted('text')
    // @ts-expect-error the data has its type
    tx.Paid({ cents: '7' })
  })
})
