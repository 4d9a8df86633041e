// Virtual time.
import assert from 'node:assert/strict'
import { errorCode } from '@quorate/base'
import { type SeededRandom, seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { z } from 'zod'
import { command, dryRunUpgrade, restoreStore } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { archived, MemoryBucket } from '../support/archiving.ts'
import { collecting, holding, type Kind, open, valuesIn, withOptions } from '../support/packed.ts'
import { inMemory } from '../support/versions.ts'

const s = z.string()

/** The forms of a field, each with the stored values that it describes. */
const forms = {
  absent: [undefined, [undefined]],
  text: [s, ['a', 'b']],
  optional: [s.optional(), ['a', 'b', undefined]],
  nullable: [s.nullable(), ['a', 'b', null]],
  defaulted: [s.default('a'), ['a', 'b']],
  narrowEnum: [z.enum(['a']), ['a']],
  wideEnum: [z.enum(['a', 'b']), ['a', 'b']],
  union: [s.or(z.int()), ['a', 'b', 1]],
  count: [z.int().optional(), [1, undefined]],
} satisfies Record<string, [z.ZodType | undefined, unknown[]]>

type Form = keyof typeof forms
type Version = readonly Form[]
type Item = Record<string, unknown>

const allForms = Object.keys(forms) as Form[]
const valuesOf = (form: Form): unknown[] => forms[form][1]
const fits = (version: Version, item: Item) =>
  version.every((form, i) => valuesOf(form).includes(item[`f${i}`]))
const fieldsOf = (values: unknown[]): Any =>
  Object.fromEntries(values.flatMap((v, i) => (v === undefined ? [] : [[`f${i}`, v]])))

/** A dropped field and a removed enum value are read as they were written. */
const isMisread = (version: Version, item: Item) =>
  version.some(
    (form, i) =>
      form !== 'absent' && !valuesOf(form === 'narrowEnum' ? 'text' : form).includes(item[`f${i}`]),
  )

const containers: readonly (readonly [(shape: z.ZodRawShape) => z.ZodType, (item: Item) => unknown])[] = [
  [(shape) => z.map(s, z.object(shape)), (item) => new Map([['k', item]])],
  [(shape) => z.set(z.array(z.object(shape))), (item) => new Set([[item]])],
  [(shape) => z.looseObject({ item: z.object(shape) }), (item) => ({ item })],
  [
    (shape) => {
      const tree: z.ZodType = z.lazy(() => z.union([z.array(tree), z.object(shape)]))
      return tree
    },
    (item) => [[item]],
  ],
]

/** Two or three edits, most of which keep a value of their field. */
function edited(version: Version, random: SeededRandom): Version {
  let next = version
  for (let left = random.pick([2, 3]); left > 0; left--) {
    const i = random.pick([...version.keys()])
    const related = allForms.filter((form) => valuesOf(form).some((v) => valuesOf(version[i]!).includes(v)))
    next = next.with(i, random.pick(random.chance(0.95) ? related : allForms))
  }
  return next
}

/** An item of `version`, which also fits as many of the `others` as it can. */
function itemOf(version: Version, others: readonly Version[], random: SeededRandom): Item {
  return fieldsOf(
    version.map((form, i) => {
      let values = valuesOf(form)
      for (const other of others) {
        const common = values.filter((v) => valuesOf(other[i]!).includes(v))
        if (common.length > 0) values = common
      }
      return random.pick(values)
    }),
  )
}

/** Runs three deployments after the first. A table has one row, which each replaces. @returns how many were accepted */
async function check(kind: Kind, random: SeededRandom): Promise<number> {
  const [wrap, valueOf] = random.pick(containers)
  const definitionOf = (version: Version): Any => {
    const v = wrap(fieldsOf(version.map((form) => forms[form][0])))
    const { r, put } = holding(kind, v)
    return {
      r,
      put: kind === 'event' ? put : command({ r }, { v }, (tx: Any, row) => tx.r.set({ id: 0, ...row })),
    }
  }
  const versions: Version[] = [Array.from({ length: 4 }, () => random.pick(allForms))]
  while (versions.length < 4) {
    const next = edited(versions.at(-1)!, random)
    // Returning to a type is a rollback, which may meet values of the wider one.
    if (!versions.some((version) => String(version) === String(next))) versions.push(next)
  }
  const { logger, warnings } = collecting()
  const bucket = new MemoryBucket()
  const place = withOptions(inMemory(), { logger })
  const archive = { archive: { bucket } }
  let items: Item[] = []
  let running: Version | undefined
  let accepted = -1
  for (const [step, version] of versions.entries()) {
    const context = JSON.stringify({ versions, step, items })
    const definition = definitionOf(version)
    // The first deployment has no archive, so that the base has its values.
    await using previous = running && (await open(definitionOf(running), place, archive))
    if (previous) await archived(previous)
    const dryRun = previous && (await dryRunUpgrade(previous, definition))
    await previous?.close()
    await using store = await open(definition, place, running && archive).catch((error: unknown) => {
      assert.equal(errorCode(error), 'STORE_DEFINITION_CHANGED', String(error))
      assert.ok(!items.every((item) => fits(version, item)), `${String(error)} ${context}`)
    })
    assert.equal(dryRun?.ok ?? true, store !== undefined, `the dry run agrees ${context}`)
    if (store === undefined) continue
    accepted += 1
    assert.ok(!items.some((item) => isMisread(version, item)), `nothing is misread ${context}`)
    const item = itemOf(
      version,
      versions.toReversed().filter(() => random.chance(0.8)),
      random,
    )
    await store.execute.put({ v: valueOf(item) })
    items = kind === 'table' ? [item] : [...items, item]
    const before = running
    running = version
    if (before === undefined) continue
    await archived(store)
    await store.close()
    await using restored = await restoreStore(definition, { bucket }, { ...(await inMemory()()), logger })
    if (kind === 'table') assert.deepEqual(await valuesIn(restored), items.map(valueOf))
    if (!fits(before, item)) continue
    await using rolledBack = await open(definitionOf(before), place, archive).catch((error: unknown) =>
      assert.fail(`rollback: ${String(error)} ${context}`),
    )
    if (random.chance(0.7)) continue
    await rolledBack.execute.put({ v: valueOf(item) })
    running = before
  }
  assert.deepEqual(warnings, [])
  return accepted
}

const firstSeed = Number(process.env['SEED'] ?? 1)
const runs = 8 * Number(process.env['RUNS'] ?? 1)

for (const kind of ['table', 'event'] as const) {
  t.test(
    `each accepted deployment of the ${kind} restores its archive, and can be rolled back until it is used`,
    async (t) => {
      const failures: string[] = []
      let accepted = 0
      for (let seed = firstSeed; seed < firstSeed + runs; seed++) {
        await check(kind, seededRandom(seed)).then(
          (count) => (accepted += count),
          (error: unknown) => failures.push(`seed ${seed}: ${String(error)}`),
        )
      }
      t.same(failures, [])
      t.ok(accepted > runs, `${accepted} deployments were accepted`)
    },
  )
}
