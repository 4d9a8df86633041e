// Virtual time.
import { errorCode, sleep, systemClock } from '@quorate/base'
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
import { collecting, deploy, holding, ofLastRelease, open, valuesIn, withOptions } from '../support/packed.ts'
import { backends, inMemory, type Reopen } from '../support/versions.ts'

const idle = () => sleep(systemClock, 1000)
const permanent = { history: 'permanent' }
const exact = { writes: 'output' }
const text = z.string()
const cents = (...regions: string[]) => z.record(z.enum(regions), z.int())
const [two, three] = [cents('eu', 'us'), cents('eu', 'us', 'ap')]
const sale = { eu: 1, us: 2 }

/** The refusal or the warnings of a start that then writes these values. */
async function alarmsAt(definition: Any, place: Reopen, ...values: unknown[]): Promise<string[]> {
  const { logger, warnings } = collecting()
  try {
    await using store = await open(definition, place, { logger })
    await idle()
    for (const v of values) await store.execute.put({ v })
    return warnings
  } catch (error) {
    if (errorCode(error) !== 'STORE_DEFINITION_CHANGED') throw error
    return [`refused: ${(error as Any).details.problems.join()}`]
  }
}

/** The messages of the rows and events that a dry run rejects, and its problems. */
async function findingsOf(definition: Any, next: Any, place: Reopen): Promise<string[]> {
  await using store = await open(definition, place)
  const { ok, problems, rows, events } = await dryRunUpgrade(store, next)
  const findings = [...problems, ...[...rows, ...(events?.listed ?? [])].map(({ message }) => message)]
  if (ok !== (findings.length === 0)) throw new Error(`ok is ${ok}`)
  return findings
}

/** The number of batches that a start reads from the log again, after its replay. */
async function batchesReadBy(definition: Any, place: Reopen): Promise<number> {
  const { log } = (await place()) as Any
  const read = log.read.bind(log)
  let count = 0
  log.read = async function* (position: number) {
    for await (const batches of read(position)) for (const batch of batches) yield (count++, [batch])
  }
  await alarmsAt(definition, async () => ({ log }))
  return count
}

/** The findings and alarms when a store of release 0.13, in which `put` has run, gets a further part. */
async function alarmsOf(make: () => Any, v?: unknown): Promise<string[]> {
  const place = inMemory()
  await deploy(ofLastRelease(make()), place, v)
  const next = { ...make(), further: value(9, z.int(), 0) }
  return [...(await findingsOf(make(), next, place)), ...(await alarmsAt(next, place))]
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
      `an enum that grows in an event's record is refused, ${name}, with ${JSON.stringify(options)}`,
      async (t) => {
        const place = withOptions(backend(t), options)
        const [before, after] = [holding('event', two), holding('event', three)]
        await deploy(before, place, sale, sale)
        t.match(await findingsOf(before, after, place), [/^r\.v\.ap /, /^r\.v\.ap /])
        const refusal = /^refused: r\.v\.ap is missing \(at offset \d\).*upcast/
        t.match(await alarmsAt(after, place, { ...sale, ap: 3 }), [refusal])
        t.match(await alarmsAt(after, place), [refusal], 'and so does the next start')
        t.same(incompatibilities(JSON.parse(JSON.stringify(outline(before))), after), [])
      },
    )

t.test('the advised upcast repairs those events', async (t) => {
  const place = withOptions(inMemory(), permanent)
  await deploy(holding('event', two), place, sale)
  const upcasts = [
    upcast(1, { v: z.partialRecord(three.keyType, z.int()) }, ({ v }) => ({
      v: { eu: 0, us: 0, ap: 0, ...v },
    })),
  ]
  const repaired = holding('event', three, { upcasts }, 2)
  t.same(await alarmsAt(repaired, place, { ...sale, ap: 3 }), [])
  await using store = await open(repaired, place)
  t.same(await valuesIn(store), [
    { ...sale, ap: 0 },
    { ...sale, ap: 3 },
  ])
})

type Case = readonly [before: z.ZodType, after: z.ZodType, right: unknown, wrong: unknown, problem: RegExp]
const altered = / has text that its schema would trim/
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
    /v\.key has/,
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
  t.test(`a stored ${part} that lacks a hidden type is refused, and one that has it opens`, async (t) => {
    for (const [name, [was, now, right, wrong, problem]] of Object.entries(hidden)) {
      const [before, after] = [holder(was, right), holder(now, right)]
      const place = inMemory()
      await deploy(before, place, right)
      t.same([await findingsOf(before, after, place), await alarmsAt(after, place, right)], [[], []], name)
      await deploy(before, place, wrong)
      const found = [...(await findingsOf(before, after, place)), ...(await alarmsAt(after, place))]
      const expected = new RegExp(part === 'value' ? problem.source.replace(/^v/, 'r') : problem)
      t.match(found, [expected, expected], name)
    }
  })

/** Changes that a table's rows would refuse. */
const narrowed: Record<string, Case> = {
  'an enum': [z.enum(['a', 'b']), z.enum(['a']), 'a', 'b', /v is stored as another string, and not as "a"/],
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
  'a template literal': [text, z.templateLiteral(['id-', z.int()]), 'id-1', 'a', /v does not match/],
  JSON: [z.unknown(), z.json().optional(), [1], new Date(0), /v is stored as date/],
}

t.test('the rollback of a widened event is refused, if the wider type was used', async (t) => {
  for (const [name, [wider, narrower, right, wrong, problem]] of Object.entries(narrowed)) {
    const [narrow, wide] = [holding('event', narrower), holding('event', wider, exact)]
    const place = inMemory()
    await deploy(narrow, place, right)
    await deploy(wide, place, right)
    t.same([await findingsOf(wide, narrow, place), await alarmsAt(narrow, place, right)], [[], []], name)
    await deploy(wide, place, wrong)
    t.match(
      [...(await findingsOf(wide, narrow, place)), ...(await alarmsAt(narrow, place))],
      [problem, problem],
      name,
    )
  }
})

t.test('so is a packed value of a table, where its rules look the same', async (t) => {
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
      [...(await findingsOf(wide, narrow, place)), ...(await alarmsAt(narrow, place))],
      [problem, problem],
    )
  }
})

t.test('an event that cannot be read is refused, although a snapshot spares its replay', async (t) => {
  const place = withOptions(inMemory(), permanent)
  await using store = await open(holding('event', text.nullable()), place)
  await store.execute.put({ v: null })
  await store.snapshot()
  await store.close()
  t.match(await alarmsAt(holding('event', text), place), [/r cannot be read with its changed fields: /])
})

t.test('a fold is refused too, also beside a permanent history', async (t) => {
  const folding = (v: z.ZodType) => {
    const r = fold(1, { v }, { empty: () => 0, step: () => 0, snapshot: () => [] })
    return { r, put: command({ r }, { v }, (tx: Any, input) => tx.r.record(input)) }
  }
  const place = withOptions(inMemory(), permanent)
  await deploy(folding(two), place, sale)
  t.match(await findingsOf(folding(two), folding(three), place), [/r\.v\.ap is missing/])
  t.match(await alarmsAt(folding(three), place), [/r\.v\.ap is missing.*add a fold/])
})

t.test('a new field is refused if its computed default is on an optional type', async (t) => {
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
    t.match(await alarmsAt({ r: part({ v: text, token }) }, place), [/r\.token is missing/])
    t.same(await alarmsAt({ r: part({ v: text, token: text.optional().default('d') }) }, place), [])
  }
})

t.test('a union or a literal that may be undefined is refused once it is required', async (t) => {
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
    t.match(await alarmsAt(holding(part, after), place), [/r\.v is missing/], part)
  }
})

t.test(
  'a key that had its conversion on release 0.13 has not gained one, unlike one that had none',
  async (t) => {
    const keyed = (id: z.ZodType) => writing({ id }, { id: 'user:a' })
    const prefixed = [text.overwrite((id) => `user:${id}`), text.transform((id) => `user:${id}`).pipe(text)]
    for (const id of prefixed) {
      const [same, gained] = [inMemory(), inMemory()]
      await deploy(ofLastRelease(keyed(id)), same, 0)
      t.same([await alarmsAt(keyed(id), same, 0), await alarmsAt(keyed(id), same)], [[], []])
      await deploy(ofLastRelease(keyed(text)), gained, 0)
      t.match(await alarmsAt(keyed(id), gained), [/r\.id is a key that its new conversion would change/])
    }
  },
)

t.test('a migration that converts the rows opens', async (t) => {
  const place = inMemory()
  await deploy(holding('table', text), place, 'Ann')
  const migrations = [migration({ id: z.int(), v: text }, (row) => row)]
  const after = holding('table', text.toLowerCase(), { migrations })
  t.same(await findingsOf(holding('table', text), after, place), [])
  t.same([await alarmsAt(after, place), await alarmsAt(after, place)], [[], []])
})

t.test('text that the schema can produce opens', async (t) => {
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
      await alarmsAt(holding('event', z.object({ schema, more: text.trim().optional() }), exact), place),
      [],
    )
  }
})

t.test('text is checked where a write of release 0.13 could bypass a normalizer', async (t) => {
  const email = text.toLowerCase().pipe(z.email())
  const name = text.overwrite((each) => each.replaceAll('_', ' ')).trim()
  for (const [schema, v] of [
    [email, 'Ann@example.com'],
    [name, 'Ann '],
  ] as const) {
    const make = () => writing({ id: text, v: schema }, { id: 'a', v })
    await t.rejects(deploy(make(), inMemory(), 0), { code: 'STORE_RECORD_INVALID', message: altered })
    const place = inMemory()
    await deploy(ofLastRelease(make()), place, 0)
    t.match(await alarmsAt(make(), place), [altered])
  }
})

t.test('a computed default passes no normalizer, and opens', async (t) => {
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
  t.match(await alarmsAt(withName(text.trim()), place), [altered], 'a constant default hides nothing')
})

t.test('the capitals and spaces that NFKC produces open', async (t) => {
  const name = text.trim().toLowerCase().normalize('NFKC')
  for (const given of ['Acme\u2122', '\u00b4s'])
    t.same(await alarmsOf(() => writing({ id: text, name }, { id: 'a', name: given })), [])

  const place = inMemory()
  await deploy(holding('table', text), place, 'Ann')
  t.match(await alarmsAt(holding('table', text.normalize('NFKC').toLowerCase()), place), [altered])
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
  t.match(await alarmsAt(withName(text.trim()), place), [altered])
})

t.test('text that a check has changed after toLowerCase opens', async (t) => {
  const name = text.toLowerCase().check((payload) => {
    payload.value = payload.value.replace(/^./, (first) => first.toUpperCase())
  })
  t.same(await alarmsOf(() => writing({ id: name, name }, { id: 'ANN', name: 'ANN' })), [])
})

t.test('text that a change of case has taken out of its normal form opens', async (t) => {
  for (const [name, given] of [
    [text.normalize().toUpperCase(), '\u039c\u03b1\u0390\u03bf\u03c5'],
    [text.normalize('NFKC').toLowerCase(), 'J\u030can'],
  ] as const) {
    t.same(await alarmsOf(() => writing({ id: text, name }, { id: 'a', name: given })), [])
    t.same(await alarmsOf(() => writing({ id: name }, { id: given })), [])
  }

  const place = inMemory()
  await deploy(holding('table', text), place, 'e\u0301')
  t.match(await alarmsAt(holding('table', text.normalize().toLowerCase()), place), [altered])
})

t.test('the escapes of a normalized URL open', async (t) => {
  const name = text.toLowerCase().check(z.url({ normalize: true }))
  const given = 'https://example.com/a|b/\u00e4'
  t.same(await alarmsOf(() => writing({ id: text, name }, { id: 'a', name: given })), [])

  const place = inMemory()
  await deploy(holding('table', text), place, 'https://example.com/A')
  t.match(await alarmsAt(holding('table', text.check(z.url({ normalize: true })).toLowerCase()), place), [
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

  const upgraded = inMemory()
  await deploy(ofLastRelease(holding('event', text.trim())), upgraded, 'a')
  t.ok((await batchesReadBy(holding('event', text.trim()), upgraded)) > 0, 'so does the upgrade')
  t.equal(await batchesReadBy(holding('event', text.trim()), upgraded), 0, 'once')
  const r = event(1, { v: text.trim(), more: z.enum(['a']).optional() })
  t.equal(await batchesReadBy({ r }, upgraded), 0, 'a new optional field does not')

  const plain = inMemory()
  await deploy(ofLastRelease(holding('event', text)), plain, 'a')
  t.equal(await batchesReadBy(holding('event', text), plain), 0, 'nor a type that its layout ensures')
})

t.test('nor does it read a row', async (t) => {
  let reads = 0
  const counting = (v: z.ZodType): Any => {
    const definition = holding('table', v)
    const due = engineOf(definition).schema.dueTypes.bind(engineOf(definition).schema)
    engineOf(definition).schema.dueTypes = (recorded) => {
      const check = due(recorded)
      check.of = () => void (reads += 1)
      return check
    }
    return definition
  }
  const place = inMemory()
  await deploy(holding('table', text), place, 'a', 'b')
  for (const expected of [2, 0]) {
    reads = 0
    await deploy(counting(text.trim()), place)
    t.equal(reads, expected)
  }
})

t.test("a record's keys are checked in a store of release 0.13", async (t) => {
  for (const [kind, was] of [
    ['event', cents('eu')],
    ['table', partial],
  ] as const) {
    const place = inMemory()
    await deploy(ofLastRelease(holding(kind, was)), place, { eu: 1 })
    t.match(await alarmsAt(holding(kind, two), place), [/r\.v\.us is missing/])
  }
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
  t.same([await findingsOf(before, after, place), await alarmsAt(after, place)], [[], []])
})

t.test(
  "without a permanent history, a dry run reports the log's events that a start would refuse",
  async (t) => {
    const changes = [
      [text.optional(), text, undefined, /r cannot be read with its changed fields/],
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

t.test("a table's loose key is refused if zod takes its date for an object", async (t) => {
  const place = inMemory()
  await deploy(holding('table', z.looseObject({})), place, { at: new Date(0) })
  const typed = holding('table', z.looseObject({ at: z.object({}).optional() }))
  t.match(await alarmsAt(typed, place), [/r\.v\.at is stored as date/])
})
