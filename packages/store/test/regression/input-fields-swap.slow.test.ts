// Virtual time.
import { readFileSync } from 'node:fs'
import { silentLogger } from '@quorate/base'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { command, connectStore, event, openStore, renamedFrom } from '../../src/index.ts'
import { parseCall, withInputNames } from '../../src/protocol/history/call-options.ts'
import { decodeRequests, encodeRequests } from '../../src/protocol/messages/command-messages.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { engineOf } from '../../src/state-machine/engine.ts'

const [min, max] = [z.int(), z.int()]
const Called = event(1, { input: z.unknown() })
const definitionOf = (fields: Any) => ({
  Called,
  call: command({ Called }, fields, (tx, input) => tx.Called({ input })),
  echo: command({}, fields, (_, input) => input),
})
const ways: readonly ((client: Any, input: object) => Promise<unknown>)[] = [
  (client, input) => client.execute.call(input),
  (client, input) => client.execute.call(input, { idempotencyKey: 'a' }),
  (client, input) => client.execute.call(input, { idempotencyKey: 'b', metadata: { by: 'ann' } }),
  (client, input) => client.execute.call(input, { idempotencyKey: 'c', unchanged: { tags: ['none'] } }),
  (client, input) => client.read.echo(input),
]

async function serve(t: Test, fields: object) {
  const network = memoryNetwork()
  const store = await openStore(definitionOf(fields), {
    path: t.testdir(),
    history: 'permanent',
    logger: silentLogger,
    clientListeners: [{ listen: 'n1', transport: network.transport('n1') }],
  })
  const ports = { peers: ['n1'], transport: network.transport('client'), logger: silentLogger }
  return Object.assign(store, { connect: (own: object): Any => connectStore(definitionOf(own), ports) })
}

const option = (fields: Any) => z.object({ kind: z.literal('range'), ...fields })
const places: Record<string, readonly [(fields: Any) => object, (value: object) => object]> = {
  'an input': [(fields) => fields, (value) => value],
  'an optional list': [
    (fields) => ({ all: z.array(z.object(fields)).optional() }),
    (one) => ({ all: [one] }),
  ],
  'an option of a union': [
    (fields) => ({ one: z.union([z.null(), option(fields)]) }),
    (value) => ({ one: { kind: 'range', ...value } }),
  ],
}

for (const [name, [around, wrap]] of Object.entries(places))
  t.test(`swapped fields in ${name} are refused until the client has the leader's definition`, async (t) => {
    await using store = await serve(t, around({ max, min }))
    const input = wrap({ min: 1, max: 9 })
    await using swapped = store.connect(around({ min, max }))
    const refusal = { code: 'STORE_UPGRADE_PENDING', message: /other names or another order/ }
    for (const way of ways) await t.rejects(way(swapped, input), refusal)
    await using upgraded = store.connect(around({ max, min }))
    for (const way of ways) await way(upgraded, input)
    t.same(
      await Array.fromAsync(store.events(), ({ data, metadata }: Any) => [data.input, metadata]),
      [{}, {}, { by: 'ann' }, {}].map((metadata) => [input, metadata]),
    )
  })

for (const [name, [around, wrap]] of Object.entries(places))
  t.test(`${name} gains an optional field and a new name in a rolling deployment`, async (t) => {
    const older = around({ min, max })
    const newer = around({ low: renamedFrom('min', min), max, step: z.int().optional() })
    const [oldInput, newInput] = [wrap({ min: 1, max: 9 }), wrap({ low: 1, max: 9 })]
    for (const [leader, caller, given, expected] of [
      [older, newer, newInput, oldInput],
      [newer, older, oldInput, newInput],
    ] as const) {
      await using store = await serve(t, leader)
      await using client = store.connect(caller)
      await store.execute.call(expected as Any, { idempotencyKey: 'a' })
      for (const way of ways) await way(client, given)
      const inputs = await Array.fromAsync(store.events(), ({ data }: Any) => data.input)
      t.same(inputs, [expected, expected, expected, expected], 'and the key is that of the same call')
    }
  })

t.test('a call is accepted although an option that it does not use has changed', async (t) => {
  const other = (name: string) => z.object({ kind: z.literal('other'), [name]: z.int() })
  await using store = await serve(t, { one: z.union([option({ min }), other('iban')]) })
  await using client = store.connect({ one: z.union([option({ min }), other('cents')]) })
  t.same(await client.read.echo({ one: { kind: 'range', min: 1 } }), { one: { kind: 'range', min: 1 } })
  await t.rejects(client.read.echo({ one: { kind: 'other', cents: 1 } }), { code: 'STORE_UPGRADE_PENDING' })
})

t.test('an older leader accepts a nested object with a newer field', async (t) => {
  await using store = await serve(t, { one: z.object({ min }) })
  await using client = store.connect({ one: z.object({ min, step: z.int().optional() }) })
  t.match(await client.read.echo({ one: { min: 1, step: 2 } }), { one: { min: 1 } })
})

t.test('fields that swap between two objects are refused, also in a record and a tuple', async (t) => {
  const around = (first: Any, second: Any) => ({
    all: z.record(z.string(), z.tuple([z.object(first), z.object(second)])),
  })
  await using store = await serve(t, around({ min }, { max }))
  await using client = store.connect(around({ max }, { min }))
  await t.rejects(client.read.echo({ all: { a: [{ max: 9 }, { min: 1 }] } }), {
    code: 'STORE_UPGRADE_PENDING',
  })
})

t.test('the names take five bytes, however many fields an input has', async (t) => {
  const fields = Object.fromEntries(Array.from({ length: 50 }, (_, i) => [`field${i}`, z.int().optional()]))
  const engine = engineOf(definitionOf(fields))
  t.equal(
    engine.encodeInput('call', { field3: 1 }, true).length,
    engine.encodeInput('call', { field3: 1 }).length + 5,
  )
})

t.test('the names have the bytes of their fixtures', async (t) => {
  const fixture = (name: string) =>
    readFileSync(new URL(`../fixtures/input-names-1/${name}`, import.meta.url))
  const engine = engineOf(definitionOf({ low: renamedFrom('min', min), all: z.array(z.object({ max })) }))
  const given = { low: 1, all: [{ max: 9 }] }
  const names = engine.inputNames('call', engine.encodeInput('call', given))
  const options = withInputNames(parseCall({ idempotencyKey: 'a' }, engine.events, false)!, names)
  const common = { term: 1, session: { id: 2, bornAt: 0 }, acknowledged: 0, command: 'call' }
  const bundle = encodeRequests([
    { ...common, sequence: 1, input: engine.encodeInput('call', given, true) },
    { ...common, sequence: 2, input: engine.encodeInput('call', given), options },
  ])
  t.same(Buffer.from(bundle), fixture('bundle'))
  const other = engineOf(definitionOf({ min, all: z.array(z.object({ min })) }))
  for (const request of decodeRequests(fixture('bundle')))
    t.same([engine.decodeInput(request), other.decodeInput(request)], [given, undefined])
  t.same(
    engine.decodeInput({ command: 'call', input: engine.encodeInput('call', given) }),
    given,
    'without names',
  )
  const damaged = Buffer.concat([engine.encodeInput('call', given), Buffer.of(2, 0, 0, 0, 0)])
  t.equal(engine.decodeInput({ command: 'call', input: damaged }), undefined)
})
