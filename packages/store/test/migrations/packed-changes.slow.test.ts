// Virtual time.
import assert from 'node:assert/strict'
import { errorCode } from '@quorate/base'
import { type SeededRandom, seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { z } from 'zod'
import { dryRunUpgrade, incompatibilities, outline, renamedFrom } from '../../src/index.ts'
import { holding, type Kind, open, valuesIn } from '../support/packed.ts'
import { inMemory } from '../support/versions.ts'
import { captureWarnings } from '../support/warnings.ts'

type Shape = Record<string, z.ZodType>

interface Change {
  readonly before: Shape
  readonly after: Shape
  readonly written: object
  /** What the new schema must read, if it opens. Without it, the change must be refused. */
  readonly read?: object
  /** The kinds of part that must open. */
  readonly opens?: readonly Kind[]
}

const text = z.string()
const x = { item: 'x' }
const kept = (before: z.ZodType, after: z.ZodType, opens: readonly Kind[] = ['table', 'event']): Change => ({
  before: { item: before },
  after: { item: after },
  written: x,
  read: x,
  opens,
})
const appended = (added: z.ZodType): Change => ({
  before: { item: text },
  after: { item: text, added },
  written: x,
  read: { ...x, added: 1 },
})
const renamed = (schema: z.ZodType): Change => ({
  before: { item: schema },
  after: { added: renamedFrom('item', schema) },
  written: x,
  read: { added: 'x' },
})

/** The changes of docs/reference/migrations.md. */
const changes: Readonly<Record<string, Change>> = {
  'no change': kept(text, text),
  'an optional field': { ...kept(text, text), after: { item: text, added: z.int().optional() } },
  'a default': appended(z.int().default(1)),
  'a default of an optional field': appended(z.int().optional().default(1)),
  'a default of untyped data': appended(z.unknown().default(1)),
  'a default for a field that was optional': {
    ...appended(z.int().default(1)),
    before: { item: text, added: z.int().optional() },
  },
  'made optional': kept(text, text.optional()),
  'made nullable': kept(text, text.nullable()),
  'an enum value': kept(z.enum(['x']), z.enum(['x', 'y'])),
  'a union option': kept(z.union([text, z.int()]), z.union([text, z.int(), z.object({ n: z.int() })])),
  'made a union': kept(text, z.union([z.int(), text])),
  'a tighter rule': kept(text, text.max(3)),
  'an enum value less': kept(z.enum(['x', 'y']), z.enum(['x'])),
  'made required': kept(text.optional(), text),
  'a rename': renamed(text),
  'a rename of an optional field': renamed(text.optional()),
  'a rename of a field with a default': renamed(text.default('y')),
  'two names swapped': {
    before: { item: text, added: text },
    after: { added: renamedFrom('item', text), item: renamedFrom('added', text) },
    written: { item: 'x', added: 'y' },
    read: { added: 'x', item: 'y' },
  },
  'another type': { before: { item: text }, after: { item: z.int() }, written: x },
  'a required field': { before: { item: text }, after: { item: text, added: z.int() }, written: x },
}

type Container = readonly [schema: (shape: Shape) => z.ZodType, value: (object: object) => unknown]
const same = (object: object): object => object
const other = z.object({ other: z.date() })

/** The containers of docs/reference/schemas.md. */
const containers: Readonly<Record<string, Container>> = {
  object: [(shape) => z.object(shape), same],
  looseObject: [(shape) => z.looseObject(shape), (object) => ({ ...object, extra: 1 })],
  catchall: [(shape) => z.object({}).catchall(z.object(shape)), (k) => ({ k })],
  array: [(shape) => z.array(z.object(shape)), (object) => [object]],
  tuple: [(shape) => z.tuple([text, z.object(shape)]), (object) => ['k', object]],
  'the rest of a tuple': [(shape) => z.tuple([text], z.object(shape)), (object) => ['k', object]],
  record: [(shape) => z.record(text, z.object(shape)), (k) => ({ k })],
  'a record of an enum': [(shape) => z.record(z.enum(['k']), z.object(shape)), (k) => ({ k })],
  partialRecord: [(shape) => z.partialRecord(z.enum(['k', 'l']), z.object(shape)), (k) => ({ k })],
  looseRecord: [(shape) => z.looseRecord(text.max(1), z.object(shape)), (k) => ({ k, extra: 1 })],
  set: [(shape) => z.set(z.object(shape)), (object) => new Set([object])],
  map: [(shape) => z.map(text, z.object(shape)), (object) => new Map([['k', object]])],
  'the key of a map': [(shape) => z.map(z.object(shape), text), (object) => new Map([[object, 'v']])],
  union: [(shape) => z.union([other, z.object(shape)]), same],
  discriminatedUnion: [
    (shape) =>
      z.discriminatedUnion('is', [z.object({ is: z.literal(1) }), z.object({ is: z.literal(2), ...shape })]),
    (object) => ({ is: 2, ...object }),
  ],
  intersection: [(shape) => other.and(z.object(shape)), (object) => ({ other: new Date(1), ...object })],
  lazy: [(shape) => z.lazy(() => z.object(shape)), same],
  'a recursive union': [
    (shape) => {
      const tree: z.ZodType = z.lazy(() => z.union([z.array(tree), z.object(shape)]))
      return tree
    },
    (object) => [[object]],
  ],
  'a recursive object': [
    (shape) => {
      const node: z.ZodType = z.object({ next: z.lazy(() => node).optional(), ...shape })
      return node
    },
    (object) => ({ next: object, ...object }),
  ],
  modifiers: [(shape) => z.object(shape).readonly().nullish(), same],
}

/** Writes a value within `nesting`, innermost first, and reopens the store after the change. */
async function check(
  kind: Kind,
  change: Change,
  nesting: readonly Container[],
  random: SeededRandom,
): Promise<void> {
  const definitionOf = (shape: Shape) =>
    holding(kind, nesting.reduce((inner, [wrap]): Shape => ({ v: wrap(inner) }), shape)['v']!)
  const valueOf = (object: object): unknown =>
    Reflect.get(
      nesting.reduce((inner, [, wrap]) => ({ v: wrap(inner) }), object),
      'v',
    )
  const before = definitionOf(change.before)
  const after = definitionOf(change.after)
  const place = inMemory()
  await using first = await open(before, place)
  await first.execute.put({ v: valueOf(change.written) })
  if (kind === 'table' && random.chance(0.5)) await first.snapshot()
  const dryRun = await dryRunUpgrade(first, after)
  await first.close()

  await using second = await open(after, place).catch((error: unknown) => {
    assert.equal(errorCode(error), 'STORE_DEFINITION_CHANGED', String(error))
    assert.match(String(error), kind === 'table' ? /r\.v.*migration/ : /r\.v.*upcast/)
    assert.ok(!change.opens?.includes(kind), String(error))
  })
  assert.equal(dryRun.ok, second !== undefined, 'the dry run agrees')
  if (second === undefined) {
    assert.notDeepEqual(incompatibilities(JSON.parse(JSON.stringify(outline(before))), after), [])
    return
  }
  assert.ok(change.read, 'it is refused')
  const [read] = await valuesIn(second)
  assert.deepEqual(read, valueOf(change.read))
  await second.execute.put({ v: read })
  await second.close()
  await using rolledBack = change.opens && (await open(before, place))
  if (rolledBack) assert.deepEqual((await valuesIn(rolledBack))[0], valueOf(change.written))
}

const firstSeed = Number(process.env['SEED'] ?? 1)
const runs = Number(process.env['RUNS'] ?? 1)

for (const kind of ['table', 'event'] as const) {
  t.test(`each change within each container of a ${kind} is read correctly or is refused`, async (t) => {
    const warnings = captureWarnings(t)
    const names = Object.keys(containers)
    const failures: string[] = []
    for (let seed = firstSeed; seed < firstSeed + runs; seed++) {
      const random = seededRandom(seed)
      for (const [name, change] of Object.entries(changes)) {
        for (const innermost of names) {
          const nesting = [innermost]
          while (nesting.length < 3 && random.chance(0.3)) nesting.push(random.pick(names))
          const warned = warnings.length
          await check(
            kind,
            change,
            nesting.map((each) => containers[each]!),
            random,
          ).catch((error: unknown) => {
            failures.push(
              `seed ${seed}: ${name} in ${nesting.join(' in ')}: ${String(error).replaceAll(/\s+/g, ' ')}`,
            )
          })
          // A refused start may have replayed the event before it has compared the types.
          if (change.opens && warnings.length > warned)
            failures.push(`seed ${seed}: ${warnings[warned]!.message}`)
        }
      }
    }
    t.same(failures, [])
  })
}
