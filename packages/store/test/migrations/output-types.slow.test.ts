// Virtual time.
/** The cases in which release 0.13 returned a value without its type, and the way out of each refusal. It uses only the public API. */
import { join } from 'node:path'
import { silentLogger, sleep, systemClock } from '@quorate/base'
import t from 'tap'
import { z } from 'zod'
import {
  backupStore,
  command,
  dryRunUpgrade,
  event,
  fold,
  incompatibilities,
  migration,
  outline,
  projection,
  restoreStore,
  table,
  upcast,
  value,
  verifyBackup,
} from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { deploy, holding, open, valuesIn, withOptions } from '../support/packed.ts'
import { backends, inMemory, type Reopen } from '../support/versions.ts'
import { inside } from '../support/inside.ts'

const text = z.string()
const output = { writes: 'output' } as const
const permanent = { history: 'permanent' }
const refusal = (message: RegExp) => ({ code: 'STORE_DEFINITION_CHANGED', message })
const wide = z.enum(['paid', 'trial'])
const narrow = z.enum(['paid'])

async function read(definition: Any, place: Reopen): Promise<unknown[]> {
  await using store = await open(definition, place)
  return await valuesIn(store)
}

for (const [name, backend] of Object.entries(backends))
  t.test(`an enum value that an event has cannot be removed without an upcast, ${name}`, async (t) => {
    const place = backend(t)
    await deploy(holding('event', wide), place, 'paid', 'trial')
    await t.rejects(
      read(holding('event', narrow), place),
      refusal(/r\.v is stored as another string.*at offset 2.*upcast/),
    )
    t.same(await read(holding('event', wide), place), ['paid', 'trial'])
    const upcasts = [upcast(1, { v: wide }, () => ({ v: 'paid' }))]
    t.same(await read(holding('event', narrow, { upcasts }, 2), place), ['paid', 'paid'])
  })

t.test('an enum value that no event has can be replaced', async (t) => {
  const place = backends['on a disk']!(t)
  await deploy(holding('event', wide), place, 'paid')
  await deploy(holding('event', z.enum(['paid', 'free'])), place, 'free')
  t.same(await read(holding('event', z.enum(['paid', 'free'])), place), ['paid', 'free'])
  await t.rejects(read(holding('event', wide), place), refusal(/at offset 2/))
})

t.test('a refused start keeps nothing that its changes have made of such an event', async (t) => {
  const counting = (v: z.ZodType, read: (v: unknown) => string): Any => {
    const last = value(2, text, '')
    const r = event(1, { v }).changes({ last }, (tx, data) => tx.last.set(read(data.v)))
    return { last, r, put: command({ r }, { v }, (tx, input) => tx.r(input)) }
  }
  const logs = inMemory()
  let follower: Any
  const place: Reopen = async () => {
    const { log } = (await logs()) as Any
    const follow = log.follow.bind(log)
    log.follow = (given: Any) => follow((follower = given))
    return { log }
  }
  await deploy(counting(wide, String), place, 'trial')
  const names: Any = { paid: 'paid' }
  for (const read of [(v: Any) => names[v].trim(), (v: Any) => `${names[v]}`])
    await t.rejects(open(counting(narrow, read), place), refusal(/at offset 1/))
  t.equal(follower.canSnapshot(), false)
  await using store = await open(counting(wide, String), place)
  t.same([store.image.last, follower.canSnapshot()], ['trial', true])
})

t.test('a backup with such an event is refused before its target is written', async (t) => {
  const file = join(t.testdir(), 'backup')
  await using store = await open(holding('event', z.set(wide)), inMemory(), permanent)
  await store.execute.put({ v: new Set(['trial']) })
  await backupStore(store, file)
  await t.rejects(verifyBackup(file, { definition: holding('event', z.set(narrow)) }), refusal(/at offset 1/))
  const target = withOptions(inMemory(), { logger: silentLogger })
  await t.rejects(restoreStore(holding('event', z.set(narrow)), file, await target()), refusal(/at offset 1/))
  await using restored: Any = await restoreStore(holding('event', z.set(wide)), file, await target())
  t.match(await Array.fromAsync(restored.events()), [{ data: { v: new Set(['trial']) } }])
})

t.test('a row, a value and a fold that lack their type are refused, and open as advised', async (t) => {
  const place = inMemory()
  await deploy(holding('table', text), place, 'Ann')
  await t.rejects(
    read(holding('table', text.toLowerCase()), place),
    refusal(/r\.v has text.*in row 0.*migration/),
  )
  const from = (v: z.ZodType) =>
    holding('table', text.toLowerCase(), { migrations: [migration({ id: z.int(), v }, (row) => row)] })
  await t.rejects(
    read(from(text.toLowerCase()), place),
    refusal(/r\.v has text/),
    'a migration gets its type too',
  )
  t.same(await read(from(text), place), ['ann'])

  const valueOf = (v: z.ZodType): Any => {
    const r = value(1, v, '')
    return { r, put: command({ r }, { v }, (tx, input) => tx.r.set(input.v)) }
  }
  const other = inMemory()
  await deploy(valueOf(text), other, 'Ann')
  await t.rejects(open(valueOf(text.toLowerCase()), other), refusal(/r has text.*set the value again/))
  await deploy(valueOf(text), other, 'ann')
  await using store = await open(valueOf(text.toLowerCase()), other)
  t.equal(store.image.r, 'ann')

  const foldOf = (v: z.ZodType): Any => {
    const steps = {
      empty: (): unknown[] => [],
      step: (all: unknown[], data: Any) => [...all, data.v],
      snapshot: (all: unknown[]) => all.map((each) => ({ v: each })),
    }
    const r = fold(1, { v }, steps)
    return { r, put: command({ r }, { v }, (tx: Any, input) => tx.r.record(input)) }
  }
  const file = join(t.testdir(), 'backup')
  await using folded = await open(foldOf(wide), inMemory())
  await folded.execute.put({ v: 'trial' })
  await backupStore(folded, file)
  const withoutLog = withOptions(inMemory(), { logger: silentLogger })
  await (await restoreStore(foldOf(wide), file, await withoutLog())).close()
  await t.rejects(open(foldOf(narrow), withoutLog), refusal(/r\.v: .*add a fold/))
  await using reopened = await open(foldOf(wide), withoutLog)
  t.same(reopened.image.r, ['trial'])
})

/** Users by email. `rekey` sets each row again in lower case. */
function usersBy(email: z.ZodType<string>, input: z.ZodType<string> = email): Any {
  const r = table(1, { v: email }, { key: 'v', ...output })
  const rekey = command({ r }, {}, (tx) => {
    for (const { v } of Array.from(tx.r)) {
      tx.r.delete(v)
      tx.r.set({ v: v.toLowerCase() })
    }
  })
  return { r, rekey, put: command({ r }, { v: input }, (tx, row) => tx.r.set(row)) }
}

t.test('a key opens when it gains a conversion from another type', async (t) => {
  const place = inMemory()
  await deploy(usersBy(z.int() as Any), place, 1)
  const converted = usersBy(text.transform(Number).pipe(z.int()) as Any)
  await deploy(converted, place, '1', '2')
  t.same(await read(converted, place), [1, 2])
})

for (const [name, wider, absent] of [
  ['null', z.nullable, null],
  ['no value', z.optional, undefined],
] as const)
  t.test(`a rollback to an undeclared output without ${name} asks for a pipe`, async (t) => {
    const place = inMemory()
    const words = text.transform((each) => each.split(' '))
    const holdingWords = (v: z.ZodType) => holding('event', z.object({ v, last: z.int() }), output)
    await deploy(holdingWords(words), place, { v: 'a b', last: 1 })
    await deploy(holdingWords(wider(words)), place, { v: absent, last: 2 })
    await t.rejects(read(holdingWords(words), place), refusal(/declare its output/))
    const values: Any = await read(holdingWords(wider(words.pipe(z.array(text)))), place)
    t.same([values[0].v, values[1].v], [['a', 'b'], absent])
  })

t.test('so does one among the further items of a tuple', async (t) => {
  const place = inMemory()
  const words = text.transform((each) => each.split(' '))
  const ending = (rest: z.ZodType) => holding('event', z.tuple([z.int()], rest), output)
  await deploy(ending(words), place, [1, 'a b'])
  await deploy(ending(words.nullable()), place, [2, null])
  await t.rejects(read(ending(words), place), refusal(/declare its output/))
})

t.test('a refusal names the replaced field, and not another option of its union', async (t) => {
  const place = inMemory()
  const naming = (name: string) =>
    holding('event', z.union([z.object({ p: z.array(text) }), z.object({ [name]: text.optional() })]))
  await deploy(naming('p'), place, { p: 'a' })
  await t.rejects(read(naming('q'), place), refusal(/r\.v\.p is stored, and the schema has replaced it/))
})

t.test('a record of undeclared outputs asks for a pipe when it gains a required key', async (t) => {
  const place = inMemory()
  const words = text.transform((each) => each.split(' '))
  const by = (keys: string[]) => holding('table', z.record(z.enum(keys), words), output)
  await deploy(by(['en']), place, { en: 'a b' })
  await t.rejects(read(by(['en', 'de']), place), refusal(/declare its output/))
  t.same(await read(by(['en']), place), [{ en: ['a', 'b'] }])
})

t.test('a changed rule accepts the absence of an optional field with a fallback', async (t) => {
  const place = inMemory()
  const around = (note: z.ZodString) => holding('table', z.object({ note: note.optional().catch('?') }))
  await deploy(around(text), place, {})
  t.same(await read(around(text.max(9)), place), [{}])
})

const sizeOf = text.transform((each) => each.length)
const hidden: Record<string, readonly [(output: z.ZodType) => z.ZodType, z.ZodType, object]> = {
  'takes over a stored entry': [
    (size) => z.looseObject({ size: z.array(size).optional() }),
    z.looseObject({}),
    { size: ['large'] },
  ],
  'stands beside a changed option': [
    (size) => z.union([z.object({ name: z.literal('none') }), size]),
    z.union([z.object({ name: text }), sizeOf]),
    { name: 'ann' },
  ],
  'would let a value pass as another option': [
    (size) => z.union([z.object({ name: text, size }), z.object({ name: z.literal('none') })]),
    z.union([z.object({ name: text, size: sizeOf }), z.object({ name: text })]),
    { name: 'ann' },
  ],
}
for (const [name, [around, before, stored]] of Object.entries(hidden))
  t.test(`an undeclared output that ${name} asks for a pipe`, async (t) => {
    const place = inMemory()
    const setOf = (item: z.ZodType) => holding('event', z.set(item), output)
    await deploy(setOf(before), place, new Set([stored]))
    await t.rejects(read(setOf(around(sizeOf)), place), refusal(/declare its output/))
    await t.rejects(read(setOf(around(sizeOf.pipe(z.int()))), place), refusal(/at offset 1/))
    t.same(await read(setOf(before), place), [new Set([stored])])
  })

t.test('a key that gains a conversion is refused until its rows are set again', async (t) => {
  const lower = (email: string): string => email.toLowerCase()
  for (const email of [
    text.toLowerCase(),
    text.overwrite(lower),
    text.transform(lower).pipe(text),
    z.preprocess((each) => lower(String(each)), text),
  ]) {
    const place = inMemory()
    await deploy(usersBy(text), place, 'Ann@x', 'bob@x')
    await t.rejects(
      deploy(usersBy(email), place, 'Ann@x'),
      refusal(/in row "Ann@x".*delete each such row and set it again/),
    )
    await using store = await open(usersBy(text), place)
    t.match(await dryRunUpgrade(store, usersBy(email)), { rows: [{ key: 'Ann@x' }] })
    await store.execute.rekey()
    await store.close()
    await deploy(usersBy(email), place, 'Ann@x')
    t.same(await read(usersBy(email), place), ['ann@x', 'bob@x'])
  }
})

t.test(
  'a prefix that a key gains belongs in the input, and one that it had may get another text',
  async (t) => {
    const prefixed = text.transform((id) => `user:${id}`).pipe(text)
    const place = inMemory()
    await deploy(usersBy(text), place, 'user:ann')
    await t.rejects(
      deploy(usersBy(prefixed), place),
      refusal(/A prefix or a hash belongs in the commands' inputs/),
    )
    await deploy(usersBy(text, prefixed), place, 'ann', 'bob')
    t.same(await read(usersBy(text, prefixed), place), ['user:ann', 'user:bob'])

    const other = inMemory()
    await deploy(usersBy(prefixed), other, 'ann')
    const rebundled = text.transform((a) => 'user:' + a).pipe(text.min(1))
    await deploy(usersBy(rebundled), other, 'ann')
    t.same(await read(usersBy(rebundled), other), ['user:ann'])
  },
)

const items = z.set(z.object({ name: text, count: z.int().default(1) }))
const incomplete = new Set([{ name: 'a' }]) as Any

t.test("an event's changes cannot write a value without its type", async (t) => {
  const writing = (v: Any, key = 'a'): Any => {
    const r = table(1, { id: text.trim(), v: items }, { key: 'id' })
    const e = event(2, {}).changes({ r }, (tx) => tx.r.set({ id: key, v }))
    return { r, e, put: command({ e }, { v: z.unknown() }, (tx) => tx.e({})) }
  }
  const place = inMemory()
  const invalid = (message: RegExp) => ({ code: 'STORE_RECORD_INVALID', message })
  await t.rejects(deploy(writing(incomplete), place, 0), invalid(/r\.v\.\*\.count is missing/))
  await t.rejects(deploy(writing(new Set(), 'a '), place, 0), invalid(/r\.id has text/))
  const complete = new Set([{ name: 'a', count: 1 }])
  await deploy(writing(complete), place, 0)
  t.same(await read(writing(complete), place), [complete])
})

t.test('nor can an upcast, a migration, a mask or a projection', async (t) => {
  const place = withOptions(inMemory(), permanent)
  await deploy(holding('event', text), place, 'a')
  const by = (v: Any) => holding('event', items, { upcasts: [upcast(1, { v: text }, () => ({ v }))] }, 2)
  await t.rejects(read(by(incomplete), place), {
    code: 'STORE_RECORD_UNREADABLE',
    message: /count is missing/,
  })
  t.same(await read(by(new Set()), place), [new Set()])

  const rows = inMemory()
  await deploy(holding('table', text), rows, 'A')
  const piped = (up: Any) =>
    holding('table', text.toLowerCase().pipe(text), {
      migrations: [migration({ id: z.int(), v: text }, up, output)],
    })
  await t.rejects(
    read(
      piped((row: Any) => row),
      rows,
    ),
    { code: 'STORE_MIGRATION_FAILED', message: /v has text/ },
  )
  t.same(
    await read(
      piped((row: Any) => ({ ...row, v: row.v.toLowerCase() })),
      rows,
    ),
    ['a'],
  )

  const masked = {
    ...holding('event', items, { erased: () => ({ v: incomplete }) }),
    forget: command({}, {}, () => 0),
  }
  await using store = await open(masked, inMemory(), permanent)
  await store.execute.put({ v: new Set() })
  await t.rejects(store.execute.forget({}, { erase: { types: ['r'] } }), { code: 'STORE_ERASURE_FAILED' })
  const r = table(1, { id: z.int(), v: items }, { key: 'id' })
  const handlers = { r: (tx: Any) => tx.r.set({ id: 0, v: incomplete }) }
  const building = async () => {
    await using view = await store.project(
      projection('p', { r: masked.r }, { r }, handlers as Any, { version: 1 }),
    )
    await view.reached(store.offset)
  }
  await t.rejects(building, { message: /count is missing/ })
})

for (const storage of ['memory', 'disk'] as const)
  t.test(`a projection in ${storage} resumes only if its rows have their changed type`, async (t) => {
    const place = backends['on a disk']!(t)
    const definition = holding('event', z.int())
    const project = async (v: z.ZodType, written: string): Promise<unknown[]> => {
      await using store = await open(definition, place, permanent)
      if (store.offset === 0) await store.execute.put({ v: 1 })
      const r = table(1, { id: z.int(), v }, { key: 'id', storage })
      const handlers = { r: (tx: Any) => tx.r.set({ id: 0, v: written }) }
      await using view = await store.project(
        projection('p', { r: definition.r }, { r }, handlers as Any, { version: 1 }),
      )
      await view.reached(store.offset)
      return await valuesIn(view)
    }
    await project(text, 'Ann')
    t.same(await project(text.trim(), 'built again'), ['Ann'])
    t.same(await project(text.toLowerCase(), 'built again'), ['built again'])
  })

const length = text.transform((each) => each.length)
const rebundled = text.transform((a) => a.length)
const list = text.transform((each) => [each])
const asks = refusal(/a transform of r\.v is new or has changed.*\.pipe\(/)

for (const kind of ['table', 'event'] as const)
  t.test(`a changed transform of a ${kind} is refused until a pipe declares its output`, async (t) => {
    type Wrap = readonly [schema: (inner: z.ZodType) => z.ZodType, value: (inner: unknown) => unknown]
    const wraps: readonly Wrap[] = [
      [(inner) => inner, (inner) => inner],
      [(inner) => z.array(z.object({ inner })), (inner) => [{ inner }]],
      [(inner) => z.set(inner), (inner) => new Set([inner])],
      [(inner) => z.union([z.boolean(), inner]), (inner) => inner],
    ]
    for (const [wrap, of] of wraps) {
      const place = backends['on a disk']!(t)
      const version = (inner: z.ZodType) => holding(kind, wrap(inner), output)
      await deploy(version(length), place, of('abc'))
      await deploy(version(length), place)
      await t.rejects(read(version(rebundled), place), asks)
      await t.rejects(read(version(list), place), asks)
      t.same(await read(version(length), place), [of(3)])
      await t.rejects(
        read(version(list.pipe(z.array(text))), place),
        { code: 'STORE_DEFINITION_CHANGED' },
        'the pipe is checked',
      )
      const declared = version(rebundled.pipe(z.int()))
      t.same(incompatibilities(JSON.parse(JSON.stringify(outline(version(length)))), declared), [])
      await deploy(declared, place, of('a'))
      await deploy(version(length.pipe(z.int())), place, of('ab'))
      t.same(await read(declared, place), [of(3), of(1), of(2)])
      await t.rejects(
        read(version(length), place),
        { code: 'STORE_DEFINITION_CHANGED' },
        'the pipe must stay',
      )
    }
  })

t.test(
  'a pipe reads the earlier outputs into its own layout, also for a snapshot and a backup',
  async (t) => {
    const file = join(t.testdir(), 'backup')
    const place = inMemory()
    const point = text.transform((name) => ({ name, at: new Date(1) }))
    await using first = await open(holding('table', point, output), place)
    await first.execute.put({ v: 'a' })
    await backupStore(first, file)
    const lossy = holding('table', point.pipe(z.object({ name: text }) as Any), output)
    t.match(await dryRunUpgrade(first, lossy), { ok: false })
    await first.close()
    await t.rejects(read(lossy, place), refusal(/at: there is no such field.*accept the earlier outputs/))
    const declared = holding(
      'table',
      point.pipe(z.object({ name: text, at: z.date(), n: z.int().default(1) }) as Any),
      output,
    )
    const expected = [{ name: 'a', at: new Date(1), n: 1 }]
    await using second = await open(declared, place)
    await second.snapshot()
    await second.close()
    t.same(await read(declared, place), expected)
    await using restored = await restoreStore(declared, file, await inMemory()())
    t.same(await valuesIn(restored), expected)
  },
)

t.test('the pipe of an event cannot be dropped while the history has earlier outputs', async (t) => {
  const place = withOptions(inMemory(), permanent)
  await deploy(holding('event', length, output), place, 'abc')
  await using store = await open(holding('event', length.pipe(z.int()), output), place)
  await store.execute.put({ v: 'a' })
  await store.snapshot()
  await store.close()
  await t.rejects(open(holding('event', z.int()), place), refusal(/cannot be read.*at offset 1/))
})

t.test('in a table that events change, the pipe keeps the layout, and so the hash', async (t) => {
  const changing = (v: z.ZodType): Any => {
    const r = table(1, { id: z.int(), v }, { key: 'id', ...output })
    const e = event(2, { v: z.int() }).changes({ r }, (tx, data) => tx.r.set({ id: 0, v: data.v }))
    return { r, e, put: command({ e }, e.fields, (tx, input) => tx.e(input)) }
  }
  const place = inMemory()
  await using first = await open(changing(length), place)
  await first.execute.put({ v: 3 })
  await first.close()
  await t.rejects(open(changing(rebundled), place), refusal(/\.pipe\(z\.custom/))
  await t.rejects(open(changing(rebundled.pipe(z.int())), place), refusal(/migration/))
  await using second = await open(changing(rebundled.pipe(z.custom<number>(Number.isInteger))), place)
  t.same([await valuesIn(second), inside(second).stateHash], [[3], inside(first).stateHash])
})

t.test('a transform in the place of a declared type asks for a pipe too', async (t) => {
  const count = z.int().optional()
  const changes: readonly (readonly [was: z.ZodType, now: z.ZodType, stored: unknown])[] = [
    [text, length, 'a'],
    [z.object({ count }), z.object({ count: z.int().default(1).transform(Math.round) }), {}],
    [z.object({}), z.object({ count: count.transform((n) => n ?? 1) }), {}],
    [
      z.record(z.enum(['a']).transform(String), text),
      z.record(z.enum(['a', 'b']).transform(String), text),
      { a: '' },
    ],
  ]
  for (const [was, now, stored] of changes) {
    const place = inMemory()
    await deploy(holding('event', z.set(was), output), place, new Set([stored]))
    await t.rejects(read(holding('event', z.set(now), output), place), asks)
  }
})

t.test("a record's piped enum cannot grow", async (t) => {
  const record = (...keys: string[]) =>
    holding('event', z.record(z.enum(keys).pipe(z.enum(keys)), z.int()), output)
  const place = inMemory()
  await deploy(record('a'), place, { a: 1 })
  await t.rejects(read(record('a', 'b'), place), refusal(/r\.v\.b is missing/))
})

t.test('an event that was narrowed and rolled back is checked again', async (t) => {
  const place = inMemory()
  const loose = holding('event', z.looseObject({}))
  const typed = holding('event', z.looseObject({ flag: z.boolean().optional() }))
  for (const definition of [loose, typed, loose]) await deploy(definition, place, {})
  await deploy(typed, place)
  await deploy(loose, place, { flag: 1 })
  await sleep(systemClock, 100)
  await t.rejects(read(typed, place), refusal(/r\.v\.flag is stored as number/))
})
