// Virtual time.
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { z } from 'zod'
import {
  backupStore,
  command,
  fold,
  migration,
  projection,
  renamedFrom,
  restoreStore,
  stateMachineOf,
  table,
  upcast,
  value,
} from '../../src/index.ts'
import { typesOf } from '../../src/features/projections/checkpoints.ts'
import { announcementOf } from '../../src/protocol/announcements.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { engineOf } from '../../src/state-machine/engine.ts'
import { holding, ofLastRelease, open, valuesIn, withoutTypes } from '../support/packed.ts'
import { threeNodes } from '../support/three-nodes.ts'
import { backends, inMemory, type Reopen } from '../support/versions.ts'
import { captureWarnings } from '../support/warnings.ts'

const mapOf = (shape: z.ZodRawShape) => z.map(z.string(), z.object(shape))
const one = (item: object): Map<string, Any> => new Map([['k', item]])
const each = (map: Any, convert: (item: Any) => object) =>
  new Map(Array.from(map, ([key, item]: Any) => [key, convert(item)]))
const flag = z.boolean().optional()
const banned = mapOf({ banned: flag })
const blocked = mapOf({ blocked: renamedFrom('banned', flag) })
const priced = mapOf({ cents: z.int() })
const counted = mapOf({ cents: z.int(), quantity: z.int().default(1) })
const refusal = (message: RegExp) => ({ code: 'STORE_DEFINITION_CHANGED', message })
const rename = ({ id, v }: Any) => ({ id, v: each(v, (item) => ({ blocked: item.blocked ?? item.banned })) })

async function write(definition: Any, place: Reopen, v: unknown): Promise<void> {
  await using store = await open(definition, place)
  await store.execute.put({ v })
}

async function read(definition: Any, place: Reopen, options?: object): Promise<unknown[]> {
  await using store = await open(definition, place, options)
  return await valuesIn(store)
}

/** The definition, which then records no packed types, like release 0.9. */
function unrecording(definition: Any): Any {
  engineOf(definition).schema.types.packed.update = ({ packed }) => packed
  return ofLastRelease(definition)
}

for (const [name, backend] of Object.entries(backends)) {
  t.test(`a rename in a map is refused, and the advised migration makes it, ${name}`, async (t) => {
    const place = backend(t)
    await write(holding('table', banned), place, one({ banned: true }))
    await t.rejects(
      read(holding('table', blocked), place),
      refusal(/r\.v\.\*\.blocked is stored under its former name banned \(in row 0\);.*append migration/),
    )
    await t.rejects(
      read(holding('table', mapOf({ blocked: flag })), place),
      refusal(/r\.v\.\*\.banned is stored/),
    )
    const from = (v: z.ZodType) =>
      holding('table', blocked, { migrations: [migration({ id: z.int(), v }, rename)] })
    await t.rejects(read(from(blocked), place), refusal(/former name banned/))
    t.same(await read(from(banned), place), [one({ blocked: true })])
    t.same(await read(from(banned), place), [one({ blocked: true })], 'also after the rewrite')
  })
}

t.test(
  'a default or another type in the map of an event is refused, and the advised upcast makes the change',
  async (t) => {
    const warnings = captureWarnings(t)
    const place = inMemory()
    await write(holding('event', priced), place, one({ cents: 5 }))
    const by = (up: (data: Any) => unknown) =>
      holding('event', counted, { upcasts: [upcast(1, { v: priced }, up)] }, 2)
    t.same(
      await read(
        by(({ v }) => ({ v: each(v, (item) => ({ ...item, quantity: 1 })) })),
        place,
      ),
      [one({ cents: 5, quantity: 1 })],
    )
    t.same(warnings, [])
    await t.rejects(read(holding('event', counted), place), refusal(/r\.v\.\*\.quantity is missing.*upcast/))
    await t.rejects(
      read(holding('event', mapOf({ cents: z.string() })), place),
      refusal(/r\.v\.\*\.cents is stored as number/),
    )
  },
)

t.test(
  'a table takes a change that no row contradicts, and is then protected from the reverse',
  async (t) => {
    const place = inMemory()
    await write(holding('table', banned), place, one({}))
    await write(holding('table', blocked), place, one({ blocked: true }))
    await t.rejects(read(holding('table', banned), place), refusal(/blocked is stored/))
  },
)

t.test('an event can be rolled back after a widening, until the wider type is used', async (t) => {
  captureWarnings(t)
  const place = inMemory()
  await write(holding('event', priced), place, one({ cents: 1 }))
  const wider = holding('event', mapOf({ cents: z.int().optional() }))
  await write(wider, place, one({ cents: 2 }))
  await write(holding('event', priced), place, one({ cents: 3 }))
  await write(wider, place, one({}))
  await t.rejects(read(holding('event', priced), place), refusal(/cents is missing \(at offset 4/))
})

t.test('values and folds are protected too', async (t) => {
  captureWarnings(t)
  const steps = { empty: () => 0, step: () => 0, snapshot: () => [] }
  for (const partOf of [(v: z.ZodType) => value(1, v, new Map()), (v: z.ZodType) => fold(1, { v }, steps)]) {
    const place = inMemory()
    const r = partOf(banned)
    const put = command({ r }, { v: banned }, (tx: Any, { v }) =>
      r.kind === 'value' ? tx.r.set(v) : tx.r.record({ v }),
    )
    await write({ r, put }, place, one({ banned: true }))
    await t.rejects(open({ r: partOf(blocked) }, place), refusal(/blocked.*new record id/))
  }
})

t.test('a backup is refused like its store', async (t) => {
  const file = join(t.testdir(), 'backup')
  await using store = await open(holding('event', priced), inMemory(), { history: 'permanent' })
  await store.execute.put({ v: one({ cents: 1 }) })
  await backupStore(store, file)
  await t.rejects(restoreStore(holding('event', counted), file, await inMemory()()), refusal(/quantity/))
})

t.test('so is a saved image', async (t) => {
  const file = join(t.testdir(), 'image')
  const machine: Any = stateMachineOf(holding('table', banned))
  await machine.save(
    machine.fold(machine.empty, [{ type: 'r', set: { id: 0, v: one({ banned: true }) } }]),
    file,
  )
  t.equal((await machine.load(file)).r.size, 1)
  await t.rejects(stateMachineOf(holding('table', blocked)).load(file), refusal(/former name/))
})

t.test(
  'without recorded types, a declared rename is refused, and a migration of both forms makes it',
  async (t) => {
    const place = inMemory()
    await write(unrecording(holding('table', banned)), place, one({ banned: true }))
    await write(unrecording(holding('table', blocked)), place, one({ blocked: false }))
    await t.rejects(read(holding('table', blocked), place), refusal(/former name banned \(in row 0/))
    const migrations = [migration({ id: z.int(), v: mapOf({ banned: flag, blocked: flag }) }, rename)]
    t.same(await read(holding('table', blocked, { migrations }), place), [
      one({ blocked: true }),
      one({ blocked: false }),
    ])
  },
)

t.test(
  'a quorum takes a widening node by node, and refuses the first node with an unsafe change',
  async (t) => {
    captureWarnings(t)
    const cluster = await threeNodes(t)
    await cluster.openAll(holding('event', priced))
    await cluster.node(3).execute.put({ v: one({ cents: 1 }) })
    const upgraded = await cluster.upgrade(1, holding('event', mapOf({ cents: z.int(), isGift: flag })))
    await upgraded.members.transferLeadership(1)
    await upgraded.execute.put({ v: one({ cents: 2, isGift: true }) })
    const restarted = await cluster.upgrade(2, holding('event', priced))
    await restarted.execute.put({ v: one({ cents: 3 }) })
    await t.rejects(cluster.upgrade(2, holding('event', counted)), refusal(/quantity/))
  },
)

for (const storage of ['memory', 'disk'] as const) {
  t.test(
    `a projection is built again after a change inside a packed value, with storage: '${storage}'`,
    async (t) => {
      const place = backends['on a disk']!(t)
      const definition = holding('event', z.int())
      const project = async (v: z.ZodType, item: object): Promise<unknown[]> => {
        await using store = await open(definition, place, { history: 'permanent' })
        if (store.offset === 0) await store.execute.put({ v: 1 })
        const r = table(1, { id: z.int(), v }, { key: 'id', storage })
        const handlers = { r: (tx: Any) => tx.r.set({ id: 0, v: one(item) }) }
        await using view = await store.project(
          projection('p', { r: definition.r }, { r }, handlers as Any, { version: 1 }),
        )
        await view.reached(store.offset)
        return await valuesIn(view)
      }
      await project(banned, { banned: true })
      t.same(await project(banned, {}), [one({ banned: true })], 'it resumes without a change')
      t.same(
        await project(mapOf({ banned: flag, flag }), {}),
        [one({ banned: true })],
        'and after a widening',
      )
      t.same(await project(blocked, { blocked: true }), [one({ blocked: true })])
    },
  )
}

t.test('the recorded types have the format of version 1', async (t) => {
  const tree: z.ZodType = z.lazy(() =>
    z.union([z.literal([1, 'a']), z.tuple([blocked, counted], z.set(tree))]),
  )
  const { schema, empty } = engineOf(holding('event', z.array(tree)))
  const sample = readFileSync(new URL('../fixtures/packed-types-1/recorded.txt', import.meta.url), 'utf8')
  t.equal(withoutTypes(schema.update(undefined, empty, true)), sample.trim())
})

t.test('what release 0.13 has noted about its checks is read, and dropped', async (t) => {
  const { schema, empty } = engineOf(holding('event', z.set(z.int())))
  const fixtures = ['packed-types-1/narrowed.txt', 'packed-checks-1/samples.txt', 'field-types-1/samples.txt']
  for (const fixture of fixtures)
    for (const line of readFileSync(new URL(`../fixtures/${fixture}`, import.meta.url), 'utf8')
      .trim()
      .split('\n')) {
      t.notOk(schema.dueTypes(line).isEmpty)
      t.notMatch(schema.update(line, empty, true), /packed-checks-1|field-types-1/)
    }
})

t.test('the output types have the format of version 1', async (t) => {
  const fields = {
    id: z
      .string()
      .transform(String)
      .pipe(z.templateLiteral(['id-', z.int()])),
    plan: z.enum(['paid', 'trial']),
    name: z.string().trim().toLowerCase().default('NONE'),
    sizes: z.array(z.string().transform((text) => text.length)),
    counts: z.record(z.string().normalize(), z.int()),
    extra: z.looseRecord(z.email(), z.int()),
    plain: z.string(),
  }
  const engine = engineOf({ r: table(1, fields, { key: 'id', writes: 'output' }) })
  const lines = [
    engine.schema.update(undefined, engine.empty, true, { hasPassedTypes: true }),
    announcementOf(engine),
    typesOf(engine),
  ]
  const file = new URL('../fixtures/output-types-1/samples.txt', import.meta.url)
  t.same(lines, readFileSync(file, 'utf8').trim().split('\n'))
})
