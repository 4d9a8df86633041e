// Virtual time.
import { readFileSync } from 'node:fs'
import { sleep, systemClock } from '@quorate/base'
import t from 'tap'
import { z } from 'zod'
import {
  asInput,
  command,
  dryRunUpgrade,
  event,
  fold,
  incompatibilities,
  migration,
  outline,
  renamedFrom,
  table,
  upcast,
  value,
} from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { engineOf } from '../../src/state-machine/engine.ts'
import { collecting, deploy, holding, open, valuesIn, withOptions, withoutProofs } from '../support/packed.ts'
import { threeNodes } from '../support/three-nodes.ts'
import { backends, inMemory, type Reopen } from '../support/versions.ts'

const idle = () => sleep(systemClock, 1000)
const permanent = { history: 'permanent' }
const exact = { writes: 'output' }
const text = z.string()
const cents = (...regions: string[]) => z.record(z.enum(regions), z.int())
const [two, three] = [cents('eu', 'us'), cents('eu', 'us', 'ap')]
const sale = { eu: 1, us: 2 }

/** The warnings of a start that then writes these values. */
async function warningsOf(definition: Any, place: Reopen, ...values: unknown[]): Promise<string[]> {
  const { logger, warnings } = collecting()
  await using store = await open(definition, place, { logger })
  await idle()
  for (const v of values) await store.execute.put({ v })
  return warnings
}

/** The messages of the rows and events that a dry run rejects, and its problems. */
async function findingsOf(definition: Any, next: Any, place: Reopen): Promise<string[]> {
  await using store = await open(definition, place)
  const { ok, problems, rows, events } = await dryRunUpgrade(store, next)
  const findings = [...problems, ...[...rows, ...(events?.listed ?? [])].map(({ message }) => message)]
  if (ok !== (findings.length === 0)) throw new Error(`ok is ${ok}`)
  return findings
}

/** Lets a definition record what release 0.12 did. */
function ofLastRelease(definition: Any): Any {
  const { schema } = engineOf(definition)
  const update = schema.update.bind(schema)
  schema.update = (recorded, ...rest) => {
    const next = withoutProofs(update(recorded, ...rest))
    return next === recorded ? undefined : next
  }
  return definition
}

/** The number of batches that a start reads from the log again, after its replay. */
async function batchesReadBy(definition: Any, place: Reopen): Promise<number> {
  const { log } = (await place()) as Any
  const read = log.read.bind(log)
  let count = 0
  log.read = async function* (position: number) {
    for await (const batches of read(position)) for (const batch of batches) yield (count++, [batch])
  }
  await warningsOf(definition, async () => ({ log }))
  return count
}

/** The findings and warnings when a store of release 0.12, in which `put` has run, gets a further part. */
async function alarmsOf(make: () => Any, v?: unknown): Promise<string[]> {
  const place = inMemory()
  await deploy(ofLastRelease(make()), place, v)
  const next = { ...make(), further: value(9, z.int(), 0) }
  return [...(await findingsOf(make(), next, place)), ...(await warningsOf(next, place))]
}

/** A definition whose command `put` writes this row without parsing it as an input. */
function writing(fields: Any, row: object): Any {
  const r = table(1, fields, { key: 'id', writes: 'output' })
  return { r, put: command({ r }, { v: z.unknown() }, (tx: Any) => tx.r.set(row)) }
}

function holdingValue(v: z.ZodType, initial: unknown): Any {
  const r = value(1, v, initial, exact as Any)
  return { r, put: command({ r }, { v }, (tx, input) => tx.r.set(input.v)) }
}

for (const [name, backend] of Object.entries(backends))
  for (const options of [{}, permanent])
    t.test(
      `an enum that grows in an event's record warns, ${name}, with ${JSON.stringify(options)}`,
      async (t) => {
        const place = withOptions(backend(t), options)
        const [before, after] = [holding('event', two), holding('event', three)]
        await deploy(before, place, sale, sale)
        t.match(await findingsOf(before, after, place), [/^r\.v\.ap /, /^r\.v\.ap /])
        const warning = /^STORE_RULE_VIOLATED r\.v\.ap is missing \(at offset \d\).*upcast/
        t.match(await warningsOf(after, place, { ...sale, ap: 3 }), [warning])
        t.match(await warningsOf(after, place), [warning], 'and so does the next start')
        t.same(incompatibilities(JSON.parse(JSON.stringify(outline(before))), after), [])
      },
    )

t.test('the advised upcast repairs those events', async (t) => {
  const place = withOptions(inMemory(), permanent)
  await deploy(holding('event', two), place, sale)
  await deploy(holding('event', three), place, { ...sale, ap: 3 })
  const upcasts = [
    upcast(1, { v: z.partialRecord(three.keyType, z.int()) }, ({ v }) => ({
      v: { eu: 0, us: 0, ap: 0, ...v },
    })),
  ]
  const repaired = holding('event', three, { upcasts }, 2)
  t.same(await warningsOf(repaired, place), [])
  await using store = await open(repaired, place)
  t.same(await valuesIn(store), [
    { ...sale, ap: 0 },
    { ...sale, ap: 3 },
  ])
})

type Case = readonly [before: z.ZodType, after: z.ZodType, right: unknown, wrong: unknown, problem: RegExp]
const altered = / is stored as text that its schema would now trim/
const partial = z.partialRecord(two.keyType, z.int())

/** Changes that no outline, fingerprint or packed type refuses. */
const hidden: Record<string, Case> = {
  'a partial record that becomes complete': [partial, two, sale, { eu: 1 }, /v\.us is missing/],
  'the same in an array': [z.array(partial), z.array(two), [sale], [sale, {}], /v\.\*\.eu is missing/],
  toLowerCase: [text, text.toLowerCase(), 'ann', 'Ann', altered],
  'trim in the place of toUpperCase': [text.toUpperCase(), text.trim(), 'A', ' A', altered],
  'another form of normalize': [text.normalize('NFD'), text.normalize('NFC'), 'e', '\u00e9', altered],
  'trim after a pipe': [text.pipe(text), text.pipe(text.trim()), 'a', ' a', altered],
  'trim in a set': [z.set(text), z.set(text.trim()), new Set(['a']), new Set([' a']), altered],
  "trim in a record's key": [
    z.record(text, text),
    z.record(text.trim(), text),
    { a: ' ' },
    { ' a': '' },
    /v\.key is/,
  ],
  'trim beside a nested union': [
    text.or(z.int().or(z.literal('b'))),
    text.trim().or(z.int().or(z.literal('b'))),
    'b',
    'a ',
    altered,
  ],
  'trim in a union': [text.or(z.int()), text.trim().or(z.int()), 1, 'a ', altered],
}
const parts: Record<string, (v: z.ZodType, initial: unknown) => Any> = {
  table: (v) => holding('table', v, exact),
  'disk table': (v) => holding('table', v, { ...exact, storage: 'disk' }),
  value: holdingValue,
  event: (v) => holding('event', v, exact),
}

for (const [part, holder] of Object.entries(parts))
  t.test(`a stored ${part} that lacks a hidden type warns, and one that has it does not`, async (t) => {
    for (const [name, [was, now, right, wrong, problem]] of Object.entries(hidden)) {
      const [before, after] = [holder(was, right), holder(now, right)]
      const place = inMemory()
      await deploy(before, place, right)
      t.same([await findingsOf(before, after, place), await warningsOf(after, place, right)], [[], []], name)
      await deploy(before, place, wrong)
      const found = [...(await findingsOf(before, after, place)), ...(await warningsOf(after, place))]
      const expected = new RegExp(part === 'value' ? problem.source.replace(/^v/, 'r') : problem)
      t.match(found, [expected, expected], name)
    }
  })

/** Changes that a table's rows would refuse. */
const narrowed: Record<string, Case> = {
  'an enum': [z.enum(['a', 'b']), z.enum(['a']), 'a', 'b', /v is stored as string, and not as "a"/],
  'a packed enum': [
    z.set(z.enum(['a', 'b'])),
    z.set(z.enum(['a'])),
    new Set(['a']),
    new Set(['b']),
    /v\.\* is/,
  ],
  'a union': [z.union([text, z.int(), z.null()]), text.or(z.int()), 1, null, /v is stored as null/],
  'a packed field': [
    z.set(text.nullable()),
    z.set(text),
    new Set(['a']),
    new Set([null]),
    /v\.\* is stored as null/,
  ],
  'a packed tuple': [
    z.set(z.tuple([text], text)),
    z.set(z.tuple([text])),
    new Set([['a']]),
    new Set([['a', 'b']]),
    /v\.\*\.1 is stored/,
  ],
  "a transform's output": [
    z.set(text.transform((each) => (each === 'a' ? each : 1))),
    z.set(text),
    new Set(['a']),
    new Set(['b']),
    /v\.\* is stored as number/,
  ],
  'a template literal': [text, z.templateLiteral(['id-', z.int()]), 'id-1', 'a', /v does not match/],
  JSON: [z.unknown(), z.json().optional(), [1], new Date(0), /v is stored as date/],
}

t.test('an event warns after the rollback of a widening, if the wider type was used', async (t) => {
  for (const [name, [wider, narrower, right, wrong, problem]] of Object.entries(narrowed)) {
    const [narrow, wide] = [holding('event', narrower), holding('event', wider, exact)]
    const place = inMemory()
    await deploy(narrow, place, right)
    await deploy(wide, place, right)
    t.same([await findingsOf(wide, narrow, place), await warningsOf(narrow, place, right)], [[], []], name)
    await deploy(wide, place, wrong)
    t.match(
      [...(await findingsOf(wide, narrow, place)), ...(await warningsOf(narrow, place))],
      [problem, problem],
      name,
    )
  }
})

t.test('so does a packed value of a table, where its rules look the same', async (t) => {
  const rollbacks = [
    [two, partial, sale, { eu: 1 }, /r\.v\.\*\.us is missing/],
    [z.instanceof(Buffer), z.instanceof(Uint8Array), Buffer.of(1), Uint8Array.of(1), /stored as bytes/],
  ] as const
  for (const [narrower, wider, right, wrong, problem] of rollbacks) {
    const [narrow, wide] = [holding('table', z.set(narrower)), holding('table', z.set(wider))]
    const place = inMemory()
    await deploy(narrow, place, new Set([right]))
    await deploy(wide, place, new Set([wrong]))
    t.match(
      [...(await findingsOf(wide, narrow, place)), ...(await warningsOf(narrow, place))],
      [problem, problem],
    )
  }
})

t.test('an event that cannot be read warns, although a snapshot spares its replay', async (t) => {
  const place = withOptions(inMemory(), permanent)
  await using store = await open(holding('event', text.nullable()), place)
  await store.execute.put({ v: null })
  await store.snapshot()
  await store.close()
  t.match(await warningsOf(holding('event', text), place), [/r cannot be read since the change of v: /])
})

t.test('a fold warns too, also beside a permanent history', async (t) => {
  const folding = (v: z.ZodType) => {
    const r = fold(1, { v }, { empty: () => 0, step: () => 0, snapshot: () => [] })
    return { r, put: command({ r }, { v }, (tx: Any, input) => tx.r.record(input)) }
  }
  const place = withOptions(inMemory(), permanent)
  await deploy(folding(two), place, sale)
  t.match(await findingsOf(folding(two), folding(three), place), [/r\.v\.ap is missing/])
  t.match(await warningsOf(folding(three), place), [/r\.v\.ap is missing.*add a fold/])
})

t.test('a new field warns if its computed default is on an optional type', async (t) => {
  const token = text.optional().default(() => String(Date.now()))
  for (const part of [(fields: Any) => event(1, fields), (fields: Any) => table(1, fields, { key: 'v' })]) {
    const r: Any = part({ v: text })
    const put = command(
      { r },
      { v: text },
      (tx: Any, row) => void (r.kind === 'event' ? tx.r(row) : tx.r.set(row)),
    )
    const place = inMemory()
    await deploy({ r, put }, place, 'a')
    t.match(await warningsOf({ r: part({ v: text, token }) }, place), [/r\.token is missing/])
    t.same(await warningsOf({ r: part({ v: text, token: text.optional().default('d') }) }, place), [])
  }
})

t.test('a union or a literal that may be undefined warns once it is required', async (t) => {
  const shapes = z.union([z.object({ side: z.int() }), z.object({ radius: z.int() }).optional()])
  const level = z.literal([1, undefined])
  for (const [part, before, after] of [
    ['table', shapes, shapes.default({ side: 1 })],
    ['event', shapes, shapes.default({ side: 1 })],
    ['event', shapes, shapes.nonoptional()],
    ['event', level, level.nonoptional()],
  ] as const) {
    const place = inMemory()
    await deploy(holding(part, before), place, undefined)
    t.match(await warningsOf(holding(part, after), place), [/r\.v is missing/], part)
  }
})

t.test('a key that gains toLowerCase warns until its rows are set again', async (t) => {
  const usersBy = (email: z.ZodType<string>) => {
    const users = table(1, { email }, { key: 'email' })
    const put = command({ users }, { v: email }, (tx, { v }) => tx.users.set({ email: v }))
    const rekey = command({ users }, {}, (tx) => {
      for (const row of Array.from(tx.users)) {
        tx.users.delete(row.email)
        tx.users.set({ ...row })
      }
    })
    return { users, put, rekey }
  }
  const [before, after] = [usersBy(z.email()), usersBy(z.email().toLowerCase())]
  const place = inMemory()
  await deploy(ofLastRelease(before), place, 'Ann@example.com', 'bob@example.com')
  t.match(await findingsOf(before, after, place), [/^users\.email is stored as text/])
  const warning = /users\.email .* \(in row "Ann@example.com"\).*delete each by its stored key/
  t.match(await warningsOf(after, place, 'eve@example.com'), [warning])
  t.match(await warningsOf(after, place), [warning])
  await using store = await open(after, place)
  await store.execute.rekey()
  t.same(
    Array.from(store.image.users, ({ email }: Any) => email),
    ['ann@example.com', 'bob@example.com', 'eve@example.com'],
  )
  await store.close()
  t.same(await warningsOf(after, place), [])
})

t.test('a migration that converts the rows causes no warning', async (t) => {
  const place = inMemory()
  await deploy(holding('table', text), place, 'Ann')
  const migrations = [migration({ id: z.int(), v: text }, (row) => row)]
  const after = holding('table', text.toLowerCase(), { migrations })
  t.same(await findingsOf(holding('table', text), after, place), [])
  t.same([await warningsOf(after, place), await warningsOf(after, place)], [[], []])
})

t.test('text that the schema can produce causes no warning', async (t) => {
  const cases: readonly (readonly [z.ZodType, unknown])[] = [
    [text.toLowerCase().default('NONE'), undefined],
    [text.toLowerCase().overwrite((each) => `${each}X`), 'a'],
    [z.union([text.max(1).toUpperCase(), text.trim()]), ' a'],
    [z.union([z.literal('A'), text.toLowerCase()]), 'A'],
    [z.object({ a: text.trim() }).overwrite(({ a }) => ({ a: ` ${a}` })), { a: 'a' }],
    [
      text
        .toLowerCase()
        .transform((each) => each.toUpperCase())
        .pipe(text),
      'a',
    ],
  ]
  for (const [schema, v] of cases) {
    const place = inMemory()
    await deploy(holding('event', z.object({ schema }), exact), place, { schema: v })
    t.same(
      await warningsOf(holding('event', z.object({ schema, more: text.trim().optional() }), exact), place),
      [],
    )
  }
})

t.test('a write does not pass the input side of a pipe, so only a key warns of that', async (t) => {
  const email = text.toLowerCase().pipe(z.email())
  t.same(await alarmsOf(() => writing({ id: text, email }, { id: 'a', email: 'Ann@example.com' })), [])
  t.match(await alarmsOf(() => writing({ id: email }, { id: 'Ann@example.com' })), [altered, altered])
})

t.test("an event's changes run no normalizer, so only a key warns of their text", async (t) => {
  const changing = (id: string) => () => {
    const r = table(1, { id: text.trim(), name: text.trim() }, { key: 'id' })
    const last = value(2, text.trim(), '')
    const e = event(3, { v: text }).changes({ r, last }, (tx, { v }) => {
      tx.r.set({ id, name: v })
      tx.last.set(v)
    })
    return { r, last, e, put: command({ e }, e.fields, (tx, input) => tx.e(input)) }
  }
  t.same(await alarmsOf(changing('a'), 'Ann '), [])
  t.match(await alarmsOf(changing('a '), 'Ann'), [altered, altered])
})

t.test('a computed default passes no normalizer, and causes no warning', async (t) => {
  let calls = 0
  const newCode = () => `a-${++calls}`
  const upper = text.toUpperCase()
  const computed = [
    [upper.default(newCode), undefined],
    [z.object({ code: upper }).default(() => ({ code: newCode() })), undefined],
    [z.looseObject({ code: upper.default(newCode) }), {}],
    [upper.catch(newCode), asInput(0)],
  ] as const
  for (const [v, given] of computed)
    t.same(await alarmsOf(() => writing({ id: text, v }, { id: 'a', v: given })), [])

  const place = inMemory()
  const withName = (name: z.ZodType) =>
    holding('table', z.object({ id: text.default(newCode), name: name.default('') }))
  await deploy(withName(text), place, { name: 'Ann ' })
  t.match(await warningsOf(withName(text.trim()), place), [altered], 'a constant default hides nothing')
})

t.test('a write does not pass the normalizers after an overwrite, so only a key warns of that', async (t) => {
  const name = text.overwrite((each) => each.replaceAll('_', ' ')).trim()
  t.same(await alarmsOf(() => writing({ id: text, name }, { id: 'a', name: 'Ann ' })), [])
  t.match(await alarmsOf(() => writing({ id: name }, { id: 'Ann ' })), [altered, altered])
})

t.test('the capitals and spaces that NFKC produces cause no warning', async (t) => {
  const name = text.trim().toLowerCase().normalize('NFKC')
  for (const given of ['Acme\u2122', '\u00b4s'])
    t.same(await alarmsOf(() => writing({ id: text, name }, { id: 'a', name: given })), [])

  const place = inMemory()
  await deploy(holding('table', text), place, 'Ann')
  t.match(await warningsOf(holding('table', text.normalize('NFKC').toLowerCase()), place), [altered])
})

t.test('a loose object may keep a former name as an unknown key', async (t) => {
  const v = z.looseObject({ name: renamedFrom('title', text.trim()) })
  t.same(await alarmsOf(() => writing({ id: text, v }, { id: 'a', v: { name: 'a', title: 'a' } })), [])
})

t.test("an enum's packed default does not hide the text beside it", async (t) => {
  const withName = (name: z.ZodType) =>
    holding('table', z.looseObject({ name, role: z.enum(['a']).default('a') }))
  const place = inMemory()
  await deploy(withName(text), place, { name: 'Ann ' })
  t.match(await warningsOf(withName(text.trim()), place), [altered])
})

t.test('text that a check has changed after toLowerCase causes no warning', async (t) => {
  const name = text.toLowerCase().check((payload) => {
    payload.value = payload.value.replace(/^./, (first) => first.toUpperCase())
  })
  t.same(await alarmsOf(() => writing({ id: name, name }, { id: 'ANN', name: 'ANN' })), [])

  const place = inMemory()
  await deploy(writing({ id: text, name: text }, { id: 'a', name: 'ANN' }), place, undefined)
  t.match(await warningsOf(writing({ id: text, name }, {}), place), [altered], 'earlier text still warns')
})

t.test('text that a change of case has taken out of its normal form causes no warning', async (t) => {
  for (const [name, given] of [
    [text.normalize().toUpperCase(), '\u039c\u03b1\u0390\u03bf\u03c5'],
    [text.normalize('NFKC').toLowerCase(), 'J\u030can'],
  ] as const) {
    t.same(await alarmsOf(() => writing({ id: text, name }, { id: 'a', name: given })), [])
    t.same(await alarmsOf(() => writing({ id: name }, { id: given })), [])
  }

  const place = inMemory()
  await deploy(holding('table', text), place, 'e\u0301')
  t.match(await warningsOf(holding('table', text.normalize().toLowerCase()), place), [altered])
})

t.test('the escapes of a normalized URL cause no warning', async (t) => {
  const name = text.toLowerCase().check(z.url({ normalize: true }))
  const given = 'https://example.com/a|b/\u00e4'
  t.same(await alarmsOf(() => writing({ id: text, name }, { id: 'a', name: given })), [])

  const place = inMemory()
  await deploy(holding('table', text), place, 'https://example.com/A')
  t.match(await warningsOf(holding('table', text.check(z.url({ normalize: true })).toLowerCase()), place), [
    altered,
  ])
})

t.test('a start with an unchanged definition reads nothing again', async (t) => {
  const place = inMemory()
  const sales = Array.from({ length: 50 }, () => ({ ...sale, ap: 3 }))
  await deploy(holding('event', three), place, ...sales)
  t.equal(await batchesReadBy(holding('event', three), place), 0)
  t.ok((await batchesReadBy(holding('event', two), place)) >= 50, 'a change reads the events')
  t.equal(await batchesReadBy(holding('event', two), place), 0, 'once, even without a write')

  const plain = inMemory()
  await deploy(ofLastRelease(holding('event', text.trim())), plain, 'a')
  t.equal(await batchesReadBy(holding('event', text.trim()), plain), 0, 'nor after release 0.12')
  await deploy(holding('event', text.trim()), plain, 'a')
  const widened = inMemory()
  await deploy(holding('event', z.enum(['a'])), widened, 'a')
  t.equal(
    await batchesReadBy(holding('event', z.enum(['a', 'b']).nullable()), widened),
    0,
    'nor after a widening',
  )
})

t.test("a record's keys are checked once in a store of release 0.12", async (t) => {
  for (const [kind, was] of [
    ['event', cents('eu')],
    ['table', partial],
  ] as const) {
    const place = inMemory()
    await deploy(ofLastRelease(holding(kind, was)), place, { eu: 1 })
    t.match(await warningsOf(holding(kind, two), place), [/r\.v\.us is missing/])
  }
})

t.test('a check that a stop has cut short is made by the next start', async (t) => {
  const place = inMemory()
  const [narrow, wide] = [z.set(text), z.set(text.nullable())]
  await deploy(holding('event', narrow), place, new Set())
  await deploy(
    holding('event', wide),
    place,
    ...Array.from({ length: 1_500 }, () => new Set()),
    new Set([null]),
  )
  const { logger, warnings } = collecting()
  await deploy(holding('event', narrow), withOptions(place, { logger }), new Set())
  t.same(warnings, [])
  t.match(
    await warningsOf(holding('event', narrow.optional()), place),
    [/is stored as null/],
    'also of a later definition',
  )
})

t.test('in a rolling upgrade, the next upgraded leader finds what an earlier one has written', async (t) => {
  const cluster = await threeNodes(t)
  const warnings = () => cluster.logged.filter(({ code }) => code === 'STORE_RULE_VIOLATED')
  await cluster.openAll(holding('event', partial))
  await cluster.node(3).execute.put({ v: sale })
  const upgraded = await cluster.upgrade(1, holding('event', two))
  await upgraded.members.transferLeadership(1)
  await idle()
  await upgraded.execute.put({ v: sale })
  await upgraded.members.transferLeadership(2)
  await cluster.node(2).execute.put({ v: { eu: 1 } })
  t.same(warnings(), [])
  await upgraded.members.transferLeadership(1)
  await idle()
  t.match(warnings(), [{ id: 1, message: /r\.v\.us is missing/ }])
})

t.test('a dry run reports a record that only the replay of the log would meet', async (t) => {
  const [before, after] = [holdingValue(text.nullable(), ''), holdingValue(text, '')]
  const place = inMemory()
  await deploy(before, place, null, 'a')
  t.match(await findingsOf(before, after, place), [/r is no longer nullable.*take a snapshot/])
  await t.rejects(open(after, place), { code: 'STORE_DEFINITION_CHANGED' })
  await using store = await open(before, place)
  await store.snapshot()
  await store.close()
  t.same([await findingsOf(before, after, place), await warningsOf(after, place)], [[], []])
})

t.test(
  "without a permanent history, a dry run reports the log's events that a start would refuse or warn of",
  async (t) => {
    const changes = [
      [text.optional(), text, undefined, /r cannot be read since the change of v/],
      [
        z.looseObject({}),
        z.looseObject({ flag: z.boolean().optional() }),
        { flag: 1 },
        /r\.v\.flag is stored as number/,
      ],
    ] as const
    for (const [was, now, v, problem] of changes) {
      const place = inMemory()
      await deploy(holding('event', was), place, v)
      t.match(await findingsOf(holding('event', was), holding('event', now), place), [problem])
    }
  },
)

t.test('a dry run reports a replaced row that the latest snapshot still has', async (t) => {
  const [before, after] = [holdingValue(text.nullable(), ''), holdingValue(text, '')]
  const place = inMemory()
  await using store = await open(before, place)
  await store.execute.put({ v: null })
  await store.snapshot()
  await store.execute.put({ v: 'a' })
  await store.close()
  t.match(await findingsOf(before, after, place), [/r is no longer nullable.*take a snapshot/])
  await t.rejects(open(after, place), { code: 'STORE_DEFINITION_CHANGED' })
})

t.test('a loose key that has gained another type still warns after the next write', async (t) => {
  const place = inMemory()
  const typed = holding('event', z.looseObject({ flag: z.boolean().optional() }))
  await deploy(holding('event', z.looseObject({})), place, { flag: 1 })
  for (const start of ['first', 'second'])
    t.match(await warningsOf(typed, place, {}), [/r\.v\.flag is stored as number/], start)
})

t.test("a table's loose key warns if zod takes its date for an object", async (t) => {
  const place = inMemory()
  await deploy(holding('table', z.looseObject({})), place, { at: new Date(0) })
  const typed = holding('table', z.looseObject({ at: z.object({}).optional() }))
  t.match(await warningsOf(typed, place), [/r\.v\.at is stored as date/])
})

t.test('the proofs have the format of version 1', async (t) => {
  const [older, newer] = [two, three].map((v) =>
    engineOf({ r: event(1, { id: text, v, name: text.trim() }) }),
  )
  const first = older!.schema.update(undefined, older!.empty, true)!
  const doubted = newer!.schema.update(first, newer!.empty, true)!
  const [field] = newer!.schema.doubts(doubted).keys()
  const checked = [7, Infinity].map((offset) =>
    newer!.schema.withProofs(doubted, new Map([[field!, offset]])),
  )
  const samples = readFileSync(new URL('../fixtures/field-types-1/samples.txt', import.meta.url), 'utf8')
  t.same([first, doubted, ...checked], samples.trim().split('\n'))
})
