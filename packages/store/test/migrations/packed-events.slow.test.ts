// Virtual time.
import { join } from 'node:path'
import { silentLogger, sleep, systemClock } from '@quorate/base'
import t from 'tap'
import { z } from 'zod'
import {
  backupStore,
  command,
  dryRunUpgrade,
  event,
  moveStore,
  restoreStore,
  value,
} from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { collecting, deploy, holding, open, withOptions } from '../support/packed.ts'
import { backends, inMemory } from '../support/versions.ts'

const { object, literal } = z
const s = z.string()
const n = z.number()
const setOf = (item: z.ZodType) => holding('event', z.set(item), { writes: 'output' })
const one = (item: unknown) => new Set([item])
const refusal = (message: RegExp) => ({ code: 'STORE_DEFINITION_CHANGED', message })
const idle = () => sleep(systemClock, 1000)
const permanent = { history: 'permanent' }
const withFax = setOf(object({ fax: s.optional() }))
const verified = setOf(object({ verified: z.boolean().optional() }))

const edits: Record<string, readonly [before: z.ZodType, after: z.ZodType, fit: unknown, misfit?: unknown]> =
  {
    'an array as a tuple': [z.array(n), z.tuple([n, n]), [1, 2], [1, 2, 3]],
    'an optional default': [object({ a: s.default('d').optional() }), object({ a: s.default('d') }), {}],
    'a transform as a default': [
      object({ a: s.optional().transform((a) => a ?? 'd') }),
      object({ a: s.default('d') }),
      {},
    ],
    'an instance as a set': [z.instanceof(Set), z.set(n), one(1), one('a')],
    'another key': [
      z.partialRecord(z.enum(['a', 'b']), n),
      z.partialRecord(z.enum(['a', 'c']), n),
      { a: 1 },
      { b: 1 },
    ],
    'a reordered union without an enum value': [
      object({ e: z.enum(['a', 'b']) }).or(object({ n })),
      object({ n }).or(object({ e: z.enum(['a']) })),
      { e: 'a' },
    ],
    'anything as JSON': [z.any(), z.json(), { a: [1] }, { a: new Date(0) }],
    'JSON as a record': [z.json(), z.record(s, z.json()), { a: 1 }, [1]],
    'a declared key': [z.looseObject({}), z.looseObject({ s }), { s: 'a', n: 1 }, { n: 1 }],
    'an option less': [
      object({ is: literal(1), s }).or(object({ is: literal(2), n })),
      object({ is: literal(1), s }),
      { is: 1, s: 'a' },
      { is: 2, n: 1 },
    ],
  }

t.test('the stored events decide about a change that is no widening', async (t) => {
  for (const [name, [before, after, fit, misfit]] of Object.entries(edits)) {
    const place = inMemory()
    await deploy(setOf(before), place, one(fit))
    await t.resolves(deploy(setOf(after), place), name)
    if (misfit === undefined) continue
    await deploy(setOf(before), place, one(misfit))
    await t.rejects(deploy(setOf(after), place), refusal(/at offset 2\).*upcast/), name)
  }
})

for (const [name, backend] of Object.entries(backends)) {
  for (const options of name === 'on a local log' ? [{}] : [{}, permanent]) {
    t.test(
      `such a change is rolled back until an event uses it, ${name} with ${JSON.stringify(options)}`,
      async (t) => {
        const { logger, warnings } = collecting()
        const place = withOptions(backend(t), { ...options, logger })
        for (const definition of [withFax, verified, withFax]) await deploy(definition, place, one({}))
        await using store = await open(verified, place)
        await store.execute.put({ v: one({}) })
        t.match(await dryRunUpgrade(store, withFax), { ok: true })
        await store.execute.put({ v: one({ verified: true }) })
        t.match(await dryRunUpgrade(store, withFax), { ok: false, events: { listed: [{ offset: 5 }] } })
        await idle()
        await store.close()
        t.same(warnings, [])
        await t.rejects(deploy(withFax, place), refusal(/verified is stored.*at offset 5/))
      },
    )
  }
}

t.test('a restore, a move and a node without the events accept such a change', async (t) => {
  const file = join(t.testdir(), 'backup')
  const quiet = () => withOptions(inMemory(), { logger: silentLogger })
  const [restored, moved] = [quiet(), quiet()]
  await using first = await open(withFax, inMemory())
  await first.execute.put({ v: one({}) })
  await backupStore(first, file)
  await (await restoreStore(verified, file, await restored())).close()
  await (await moveStore(first, await moved())).close()
  for (const target of [restored, moved]) await t.resolves(deploy(verified, target, one({ verified: true })))
})

t.test('an erased event counts until no replay runs its changes', async (t) => {
  const counting = (item: z.ZodType): Any => {
    const count = value(2, n, 0)
    const r = event(1, { v: z.set(item) }).changes({ count }, (tx) => tx.count.set(1))
    const put = command({ r }, { v: z.set(item) }, (tx, input) => tx.r(input))
    return { count, r, put, forget: command({}, {}, () => undefined) }
  }
  const place = withOptions(backends['on a disk']!(t), permanent)
  await using first = await open(counting(s.or(n)), place)
  await first.execute.put({ v: one(1) })
  await first.execute.forget({}, { erase: { types: ['r'] } })
  await first.execute.put({ v: one('a') })
  t.match(await dryRunUpgrade(first, counting(s)), { ok: false, events: { listed: [{ offset: 1 }] } })
  await first.purge()
  await first.close()
  await t.resolves(deploy(counting(s), place, one('b')))
})

t.test('an earlier writer does not return past a change that events have used', async (t) => {
  const first = setOf(object({ a: s.optional() }))
  for (const third of [object({}), object({ a: n.or(s).optional() })])
    for (const isUsed of [false, true]) {
      const place = inMemory()
      await deploy(first, place, one({}))
      await deploy(setOf(object({ a: n.optional() })), place, one(isUsed ? { a: 1 } : {}))
      await deploy(setOf(third), place, one({}))
      if (isUsed) await t.rejects(deploy(first, place), refusal(/a is stored as number.*at offset 2/))
      else await t.resolves(deploy(first, place))
    }
})

t.test('a transform that supplies a default does not return to values without its field', async (t) => {
  for (const kind of ['event', 'table'] as const) {
    const version = (shape: z.ZodRawShape) => holding(kind, z.set(object(shape)), { writes: 'output' })
    const first = version({ a: s.optional().transform((a) => a ?? 'd') })
    const place = inMemory()
    await deploy(first, place, one({}))
    await deploy(version({}), place, one({}))
    await t.rejects(deploy(first, place), refusal(/declare its output/), kind)
  }
})
