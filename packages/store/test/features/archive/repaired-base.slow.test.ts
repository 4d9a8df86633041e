// Virtual time.
import t from 'tap'
import { z } from 'zod'
import { command, event, openStore, renamedFrom, table, value } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { archived, archiving } from '../../support/archiving.ts'
import { deploy, holding } from '../../support/packed.ts'

const s = z.string()
const note = s.optional()
const refused = { code: 'STORE_DEFINITION_CHANGED' }

function version(fields: z.ZodRawShape, options: object = {}): Any {
  const r = table(1, { id: z.int(), ...fields }, { key: 'id', ...options })
  const put = command({ r }, { v: z.any() }, (tx, { v }) =>
    v.forEach((row: object, id: number) => tx.r.set({ id, ...row })),
  )
  return { r, put }
}

const loose = (shape: z.ZodRawShape) => version({ v: z.looseObject(shape) })
const [a, b] = [{ v: 'a' }, { v: 'b' }]
const disk = { storage: 'disk' }

/** The rows of the base, the repaired rows, and the definitions that write the first, repair them, and then run. */
const sequences: Record<string, readonly [base: object[], repaired: object[], ...definitions: Any[]]> = {
  'a replaced key': [
    [{ v: { name: 'a' } }],
    [{ v: { title: 'a' } }],
    loose({ name: note }),
    loose({ name: note, title: note }),
    loose({ title: note }),
  ],
  'a new rule': [[{ v: '' }], [a], version({ v: s }), version({ v: s }), version({ v: s.min(1) })],
  'a new rule of a disk table': [
    [{ v: '' }],
    [a],
    version({ v: s }, disk),
    version({ v: s }, disk),
    version({ v: s.min(1) }, disk),
  ],
  'a unique index': [
    [a, a],
    [a, b],
    version({ v: s }),
    version({ v: s }),
    version({ v: s }, { unique: ['v'] }),
  ],
  'an enum value less': [
    [b],
    [a],
    version({ v: z.enum(['a', 'b']) }),
    version({ v: z.enum(['a', 'b']) }),
    version({ v: z.enum(['a']) }),
  ],
  'a completed rename': [
    [{ old: 'a' }],
    [a],
    version({ old: s }),
    version({ v: renamedFrom('old', s) }),
    version({ v: s }),
  ],
}

for (const [name, [base, repaired, first, ...later]] of Object.entries(sequences)) {
  t.test(`a definition with ${name} restores an archive whose base it rejects`, async (t) => {
    const { open, restore, root } = archiving(t, {}, {})
    await deploy(first, async () => ({ path: `${root}/store` }), base)
    await using based = await open(first)
    await archived(based)
    await based.execute.put({ v: base })
    const until = await archived(based)
    await based.close()
    for (const definition of later) {
      await using store = await open(definition)
      await store.execute.put({ v: repaired })
      await archived(store)
    }
    await using restored = await restore({}, {}, later.at(-1))
    t.match([...restored.image.r], repaired)
    await t.rejects(restore({ until }, {}, later.at(-1)), refused, 'but no point before the repair')
  })
}

t.test('a misfit that breaks the replay is still reported as one', async (t) => {
  const summing = (shape: z.ZodRawShape, read: (v: Any) => string): Any => {
    const last = value(2, s, '')
    const r = event(1, { v: z.looseObject(shape) }).changes({ last }, (tx, { v }) => tx.last.set(read(v)))
    return { last, r, put: command({ r }, { v: z.any() }, (tx, input) => tx.r(input)) }
  }
  const { open, restore } = archiving(t, {}, {})
  await using store = await open(summing({ name: s }, (v) => v.name))
  for (const name of ['a', 'b']) {
    await store.execute.put({ v: { name } })
    await archived(store)
  }
  for (const read of [(v: Any) => String(v.title), (v: Any) => v.title.trim()])
    await t.rejects(restore({}, {}, summing({ title: s }, read)), refused)
})

for (const [name, [wide, narrow, misfit]] of Object.entries({
  'an enum value less': [z.enum(['a', 'b']), z.enum(['a']), 'b'],
  'a required field': [note, s, undefined],
  'no null': [s.nullable(), s, null],
} as const)) {
  t.test(`a definition with ${name} restores before its first write, if the rows fit`, async (t) => {
    const { open, restore } = archiving(t, {}, {})
    await using store = await open(version({ v: wide }))
    await store.execute.put({ v: [a] })
    await archived(store)
    await using restored = await restore({}, {}, version({ v: narrow }))
    t.match([...restored.image.r], [a])
    await t.rejects(restore({}, {}, { other: value(2, s, '') }), refused, 'but not without the table')
    await store.execute.put({ v: [{ v: misfit }] })
    await archived(store)
    await t.rejects(restore({}, {}, version({ v: narrow })), refused)
  })
}

t.test('a restore carries along a last field that the definition lacks', async (t) => {
  const { open, restore, root } = archiving(t, {}, {})
  const wide = version({ v: s, note })
  await using store = await open(wide)
  await store.execute.put({ v: [{ ...a, note: 'kept' }] })
  await archived(store)
  const path = `${root}/narrow`
  await (await restore({}, { path }, version({ v: s }))).close()
  await using reopened: Any = await openStore(wide, { path })
  t.match([...reopened.image.r], [{ note: 'kept' }])
})

for (const options of [{}, { history: 'permanent' }]) {
  t.test(`a narrower event is refused only if events are restored: ${JSON.stringify(options)}`, async (t) => {
    const { open, restore } = archiving(t, {}, options)
    await using store = await open(holding('event', z.enum(['a', 'b'])))
    await store.execute.put(b)
    await archived(store)
    const restoring = restore({}, {}, holding('event', z.enum(['a']))).then((restored) => restored.close())
    await ('history' in options ? t.rejects(restoring, refused) : t.resolves(restoring))
  })
}
