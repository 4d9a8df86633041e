// Virtual time.
import assert from 'node:assert/strict'
import { randomUUID } from 'node:crypto'
import { setTimeout } from 'node:timers/promises'
import t from 'tap'
import { z } from 'zod'
import {
  again,
  asInput,
  command,
  event,
  given,
  openStore,
  outline,
  refuse,
  table,
  unset,
  value,
} from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { PeerSchema } from '../../src/schema/evolution/peer-schema.ts'
import { ByteWriter } from '../../src/schema/bytes/byte-writer.ts'
import { hasTransforms } from '../../src/schema/zod/conversions.ts'
import { Leader, reloaded } from '../support/leader.ts'

/** A table with one field `v`, and commands that write it. */
function holding(v: z.ZodType, writes?: 'output') {
  const r = table(1, { id: z.string(), v, note: z.string().optional() }, { key: 'id', writes })
  const put = command({ r }, r.fields, (tx, row) => tx.r.set(row))
  const run = command({ r }, {}, (tx): Any => body(tx))
  let body: (tx: Any) => unknown
  const leader = new Leader({ r, put, run })
  return {
    leader,
    run: (next: typeof body): unknown => {
      body = next
      return leader.run('run')
    },
    get v(): Any {
      return leader.image.r.get('a')?.v
    },
  }
}

const Tree = z.object({
  name: z.string(),
  get kids() {
    return z.array(Tree)
  },
})
const List: z.ZodType = z.lazy(() => z.tuple([z.int(), List.nullable()]))

t.test("a row holds what zod's parse returns", async () => {
  const cases: readonly (readonly [z.ZodType, unknown])[] = [
    [z.coerce.number(), '42'],
    [z.coerce.date(), '2024-02-29'],
    [z.string().transform((text) => text.split(',')), 'a,b'],
    [z.number().transform((n) => n * 2), 21],
    [z.string().pipe(z.coerce.number<string>().int()), '7'],
    [z.preprocess((input) => `${String(input)}!`, z.string()), 5],
    [z.stringbool(), 'yes'],
    [z.int().catch(-1), 'no number'],
    [z.string().trim().prefault('  padded '), undefined],
    [z.set(z.string()), new Set(['b', 'a'])],
    [z.map(z.int(), z.set(z.date())), new Map([[1, new Set([new Date(1000)])]])],
    [z.object({ a: z.string() }).and(z.object({ b: z.int() })), { a: 'x', b: 1 }],
    [z.union([z.object({ a: z.string() }), z.object({ b: z.int().default(3) })]), {}],
    [z.union([z.array(z.string()), z.array(z.int())]), [1]],
    [z.looseObject({ a: z.int() }), { a: 1, constructor: [-0], toJSON: 2n ** 63n }],
    [z.object({ a: z.int().optional() }).required(), { a: 1 }],
    [z.object({ a: z.int().default(4) }).partial(), {}],
    [z.instanceof(Buffer), Buffer.from('bytes')],
    [z.json().describe('any JSON'), { a: [1, null] }],
    [Tree, { name: 'root', kids: [{ name: 'leaf', kids: [] }] }],
    [List, [1, [2, null]]],
    [z.lazy(() => z.string()), 'lazy'],
  ]
  for (const [schema, input] of cases) {
    for (const writes of hasTransforms(schema) ? (['output'] as const) : (['output', undefined] as const)) {
      const { leader, run } = holding(schema, writes)
      const expected = schema.parse(input)
      leader.run('put', { id: 'a', v: input })
      run((tx) => tx.r.set({ id: 'b', v: writes ? asInput(input) : input }))
      for (const { v } of leader.engine.imageOf(reloaded(leader.engine, leader.state)).r)
        assert.deepEqual(v, expected)
      assert.equal(leader.image.r.size, 2)
    }
  }
})

t.test('a computed default is evaluated for each write, and the store reopens', async (t) => {
  const definition = () => {
    const r = table(
      1,
      {
        id: z.uuid().default(randomUUID),
        at: z.date().default(() => new Date()),
        text: z.string().default(() => new Date().toISOString()),
        ms: z.int().default(Date.now),
        year: z.int().default(() => new Date().getFullYear()),
      },
      { key: 'id', index: ['at'] },
    )
    return { r, put: command({ r }, r.fields, (tx, row) => tx.r.set(row)) }
  }
  t.notMatch(JSON.stringify(outline(definition())), 'default')
  const path = t.testdir()
  const store = await openStore(definition(), { path })
  await store.execute.put()
  await setTimeout(5)
  await store.execute.put()
  const rows = [...store.image.r.by('at')]
  await store.close()
  for (const field of ['id', 'at', 'text', 'ms'] as const)
    t.notSame(rows[0]?.[field], rows[1]?.[field], field)
  await using reopened = await openStore(definition(), { path })
  t.strictSame([...reopened.image.r.by('at')], rows)
})

t.test('a default that only looks constant is still evaluated for each write', async (t) => {
  let region = 'eu'
  const rows = holding(z.string().default(() => region))
  region = 'us'
  rows.run((tx) => tx.r.set({ id: 'a' }))
  t.equal(rows.v, 'us')
})

t.test('a transform runs once for a value: not on replay, nor when another field changes', async (t) => {
  let calls = 0
  const rows = holding(
    z.number().transform((n) => (calls++, n * 2)),
    'output',
  )
  rows.leader.run('put', { id: 'a', v: 1 })
  rows.run((tx) => tx.r.patch('a', { note: 'patched' }))
  rows.run((tx) => void (tx.r.edit('a').note = 'edited'))
  rows.run((tx) => tx.r.set({ ...tx.r.get('a'), note: 'spread' }))
  rows.run((tx) => [...tx.r].forEach((row) => tx.r.set({ ...row, note: 'iterated' })))
  const { engine, batches } = rows.leader
  reloaded(
    engine,
    batches.reduce((state, batch) => engine.fold(state, batch.records, batch), engine.empty),
  )
  t.same([rows.v, calls], [2, 1])
  rows.run((tx) => tx.r.patch('a', { v: asInput(2) }))
  t.equal(rows.v, 4, 'a new input is transformed even if it equals the stored output')
})

t.test("an input is transformed on the leader, once for all of a command's steps", async (t) => {
  const seen: string[] = []
  const input = { id: z.string().default(randomUUID), n: z.coerce.number() }
  const leader = new Leader({ step: command({}, input, (_, { id }) => (seen.push(id), again)) })
  const request = { command: 'step', input: leader.engine.encodeInput('step', { n: '1' }) }
  for (let i = 0; i < 2; i++) leader.engine.decide(leader.state, request, leader.leading, new ByteWriter())
  t.same([seen.length, new Set(seen).size], [2, 1])
  t.throws(() => leader.run('step', { n: 'x' }), { code: 'STORE_INPUT_INVALID', message: /^step\.n: / })
})

t.test('rows nested in an input, and values, are transformed once', async (t) => {
  const double = z.number().transform((n) => n * 2)
  const r = table(
    1,
    { id: z.string().transform((id) => id.toLowerCase()), n: double },
    { key: 'id', writes: 'output' },
  )
  const total = value(2, double, 1, { writes: 'output' })
  const putAll = command({ r, total }, { rows: z.array(z.object(r.fields)) }, (tx, { rows }) => {
    for (const row of rows) tx.r.set(row)
    tx.total.set(asInput(5))
  })
  const world = given({ r, total, putAll }, [{ type: 'r', set: { id: 'given', n: 3 } }])
  const { image } = world.when.putAll({ rows: [{ id: 'A', n: 1 }] })
  t.same([world.image.total, image.total, ...image.r], [1, 10, { id: 'a', n: 2 }, { id: 'given', n: 3 }])
})

t.test("an event's changes store values as they are, and cannot compute a default", async (t) => {
  const fields = {
    id: z.string(),
    n: z.number().transform((n) => n * 2),
    at: z.date().default(() => new Date()),
  }
  const r = table(1, fields, { key: 'id', writes: 'output' })
  const Added = event(2, fields, { writes: 'output' }).changes({ r }, (tx, row) => tx.r.set(row))
  const Lazy = event(3, {}).changes({ r }, (tx) => tx.r.set({ id: 'a', n: 1 }))
  const add = command({ Added }, fields, (tx, row) => tx.Added(row))
  const definition = { r, Added, Lazy, add, lazy: command({ Lazy }, {}, (tx) => tx.Lazy({})) }
  const leader = new Leader(definition)
  leader.run('add', { id: 'a', n: 1 })
  await setTimeout(2)
  t.equal(leader.image.r.get('a')?.n, 2)
  t.equal(leader.replay(definition).hash, leader.state.hash)
  t.throws(() => leader.run('lazy'), {
    code: 'STORE_RECORD_INVALID',
    message: /^r\.at: .*put the value in the event/,
  })
})

t.test('unknown keys and unstorable outputs are rejected with their path', async (t) => {
  const cases: readonly (readonly [z.ZodType, unknown, string])[] = [
    [Tree, { name: 'a', kids: [{ name: 'b', kids: [], age: 1 }] }, 'r.v.kids.0.age: there is no such field'],
    [z.object({ a: z.coerce.number() }), { a: 1, b: 2 }, 'r.v.b: there is no such field'],
    [
      z.object({ a: z.int() }).and(z.object({ b: z.int() })),
      { a: 1, b: 2, c: 3 },
      'r.v.c: there is no such field',
    ],
    [z.object({ a: z.int() }).transform(({ a }) => a), { a: 1, b: 2 }, 'r.v.b: there is no such field'],
    [
      z.string().transform((text) => ({ url: new URL(text) })),
      'http://a.example',
      'r.v.url: URL cannot be stored',
    ],
    [z.coerce.string(), undefined, 'r.v: it is missing'],
    [z.string().refine(async () => true), 'x', 'r.v: refinements and transforms must be synchronous'],
  ]
  for (const [schema, v, message] of cases) {
    const rows = holding(schema, hasTransforms(schema) ? 'output' : undefined)
    const row = { id: 'a', v: hasTransforms(schema) ? asInput(v) : v }
    t.throws(() => rows.run((tx) => tx.r.set(row)), { code: 'STORE_RECORD_INVALID', message })
  }
})

t.test('z.object() can be the fields of a table, an event and an input, with its refinements', async (t) => {
  const Span = z
    .object({ id: z.string(), from: z.int(), to: z.int() })
    .refine(({ from, to }) => from < to, 'empty span')
  const r = table(1, Span, { key: 'id' })
  const Seen = event(2, Span)
  const put = command({ r, Seen }, Span, (tx, row) => (tx.Seen(row), tx.r.set(row)))
  const move = command({ r }, { from: z.int() }, (tx, { from }) => tx.r.patch('a', { from }))
  const leader = new Leader({ r, Seen, put, move })
  leader.run('put', { id: 'a', from: 1, to: 2 })
  t.throws(() => leader.run('put', { id: 'a', from: 2, to: 2 }), {
    code: 'STORE_INPUT_INVALID',
    message: /empty span/,
  })
  t.throws(() => leader.run('move', { from: 3 }), { code: 'STORE_RECORD_INVALID', message: /empty span/ })
  t.throws(() => outline({ r: table(1, z.looseObject({ id: z.string() }), { key: 'id' }) }), {
    code: 'STORE_DEFINITION_INVALID',
    message: /^r: expected z.object\(\)/,
  })
})

t.test('stored dates, sets and maps cannot be changed in place', async (t) => {
  const rows = holding(z.object({ at: z.date(), tags: z.set(z.date()), byId: z.map(z.int(), z.int()) }))
  const v = { at: new Date(0), tags: new Set([new Date(0)]), byId: new Map([[1, 1]]) }
  rows.leader.run('put', { id: 'a', v })
  const changes: readonly ((v: Any) => unknown)[] = [
    ({ at }) => at.setUTCFullYear(2030),
    ({ tags }) => [...tags][0].setTime(1),
    ({ tags }) => tags.clear(),
    ({ byId }) => byId.set(2, 2),
  ]
  for (const change of changes) {
    t.throws(() => rows.run((tx) => change(tx.r.edit('a').v)), { name: 'TypeError', message: /read-only/ })
    t.throws(() => rows.run((tx) => (change(tx.r.get('a').v), refuse('no'))), TypeError)
    t.throws(() => change(rows.v), TypeError)
  }
  assert.deepEqual(rows.v, v)
  const midnight = command({}, { at: z.date() }, (_, { at }) => at.setUTCHours(0))
  t.equal(given({ midnight }, []).when.midnight({ at: new Date(3_600_000) }).answer, 0, 'an input is a copy')
})

t.test('in a patch, `unset` clears a field and `undefined` leaves it', async (t) => {
  const rows = holding(z.int().default(7))
  rows.leader.run('put', { id: 'a', v: 1, note: 'kept' })
  rows.run((tx) => tx.r.patch('a', { v: undefined, note: undefined }))
  t.strictSame(rows.leader.image.r.get('a'), { id: 'a', v: 1, note: 'kept' })
  rows.run((tx) => tx.r.patch('a', { v: unset, note: unset }))
  t.strictSame(rows.leader.image.r.get('a'), { id: 'a', v: 7 })
})

t.test('a command that returns an iterator is told to return an array', async (t) => {
  const { run } = holding(z.int())
  for (const query of [
    (tx: Any) => tx.r.where({ v: 1 }),
    (tx: Any) => tx.r.range({}),
    (tx: Any) => tx.r.prefix(''),
  ])
    t.throws(() => run(query), {
      code: 'STORE_ANSWER_INVALID',
      message: /cannot return an iterator; use an array/,
    })
})

t.test('a packed value is written only where every member can read or carry it', async (t) => {
  const { leader } = holding(z.set(z.bigint()).optional())
  const put = (): unknown => leader.run('put', { id: 'a', v: new Set([2n ** 63n]) })
  const older = { r: table(1, { id: z.string() }, { key: 'id' }) }
  leader.leading = { ...leader.leading, others: [new PeerSchema(outline(older))] }
  put()
  t.equal(leader.replay(older).hash, leader.state.hash)
  const plain = { r: table(1, { id: z.string(), v: z.unknown() }, { key: 'id' }) }
  leader.leading = { ...leader.leading, others: [new PeerSchema(outline(plain))] }
  t.throws(put, { code: 'STORE_UPGRADE_PENDING' })
})
