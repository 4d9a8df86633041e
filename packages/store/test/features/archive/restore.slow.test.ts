// Virtual time.
import { randomBytes } from 'node:crypto'
import { existsSync } from 'node:fs'
import { until } from '@quorate/testkit'
import t from 'tap'
import { z } from 'zod'
import {
  command,
  describeArchive,
  event,
  migration,
  moveStore,
  openStore,
  table,
} from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { archived, archiving, contentsOf } from '../../support/archiving.ts'
import { forgetting, people } from '../../support/people.ts'

const note = (user: string, text = 'hello') => ({ user, text })

for (const [kind, options] of [
  ['a permanent history', { history: 'permanent' }],
  ['no history', {}],
] as const)
  t.test(`a store with ${kind} is restored to an offset, a time or its end`, async (t) => {
    const { open, restored, skip, clock } = archiving(t, {}, options)
    await using store = await open()
    await store.execute.describe(note('ann'))
    const points = []
    for (const text of ['first', 'second', 'third']) {
      await store.execute.note(note('ann', text))
      await store.execute.describe(note('ann', text))
      points.push({
        offset: await archived(store),
        time: new Date(clock.wallTime() + 500),
        ...(await contentsOf(store)),
      })
      skip(1_000)
    }
    const [first, second, third] = points.map(({ events, rows }) => ({ events, rows }))
    t.strictSame(await restored({ until: points[0]!.offset }), first)
    t.strictSame(await restored({ until: points[1]!.time }), second)
    t.strictSame(await restored(), third)
    await t.rejects(restored({ until: new Date(0) }), {
      code: 'STORE_ARCHIVE_GAP',
      message: /begins at offset/,
    })
    await t.rejects(restored({ until: store.offset + 1 }), { code: 'STORE_ARCHIVE_GAP' })
    t.match((await store.status()).archive, { offset: store.offset, lagMs: 0 })
  })

t.test('a restore has the keys and the consumers of its moment, and never a part of a command', async (t) => {
  const { open, restore } = archiving(t)
  await using store = await open()
  await store.execute.note(note('ann'), { idempotencyKey: 'before' })
  await archived(store)
  await using _ = await store.consume('audit', { types: ['Noted'] }, (event: Any, { execute }: Any) =>
    execute.describe(event.data),
  )
  await until(() => store.image.profiles.size === 1)
  const offset = store.offset
  await store.execute.noteMany(
    { ...note('bob', 'x'.repeat(1_000)), count: 2_500 },
    { idempotencyKey: 'after' },
  )
  await archived(store)
  const points: Any[] = []
  await using restored = await restore({ until: offset + 2_000, onPoint: (point: Any) => points.push(point) })
  t.match(points, [{ offset }])
  await restored.execute.note(note('ann'), { idempotencyKey: 'before' })
  await restored.execute.noteMany({ ...note('bob'), count: 1 }, { idempotencyKey: 'after' })
  const seen: string[] = []
  await restored.consume('audit', { types: ['Noted'] }, ({ data }: Any) => void seen.push(data.user))
  await until(() => seen.length > 0)
  t.same(seen, ['bob'])
})

for (const hasBase of [false, true])
  t.test(
    `a restore to before an erasure needs a choice, ${hasBase ? 'after' : 'without'} a later base`,
    async (t) => {
      const { open, restore, restored, skip, bucket } = archiving(t)
      await using store = await open()
      await store.execute.note(note('bob'))
      await archived(store)
      await store.execute.note(note('ann', 'secret'), { idempotencyKey: 'key' })
      await store.execute.pay({ user: 'ann', cents: 5 })
      const [offset, before] = [store.offset, await contentsOf(store)]
      await store.execute.forget(...forgetting('ann'))
      await archived(store)
      if (hasBase) skip(86_400_000)
      await until(() => bucket.names('bases/').length === 1 + Number(hasBase))
      await t.rejects(restore({ until: offset }), { code: 'STORE_ARCHIVE_ERASURES', details: { count: 1 } })
      t.strictSame(await restored({ until: offset, erasures: 'undo' }), before)
      await using again = await restore({ until: offset, erasures: 'repeat' })
      t.strictSame(await contentsOf(again), await contentsOf(store, offset))
      await t.rejects(again.execute.note(note('ann', 'secret'), { idempotencyKey: 'key' }), {
        code: 'STORE_RESULT_PURGED',
      })
    },
  )

for (const fault of ['damaged', 'missing'])
  t.test(
    `a ${fault} chunk that hides later erasures is named, with the way to restore without them`,
    async (t) => {
      const { open, restore, restored, bucket } = archiving(t)
      await using store = await open()
      await store.execute.note(note('ann'))
      const [offset, before] = [await archived(store), await contentsOf(store)]
      await store.execute.note(note('bob'))
      await archived(store)
      const object = bucket.names('chunks/').at(-1)!
      await store.execute.forget(...forgetting('ann'))
      await archived(store)
      if (fault === 'missing') bucket.objects.delete(object)
      else bucket.objects.get(object)![20]! ^= 1
      const error = await restore({ until: offset, erasures: 'repeat' }).catch((thrown) => thrown)
      t.match(error, {
        code: 'STORE_ARCHIVE_DAMAGED',
        message: /^cannot read the erasures .*'undo'/,
        details: { object },
      })
      t.strictSame(await restored({ until: offset, erasures: 'undo' }), before)
    },
  )

t.test('a restore repeats a purge', async (t) => {
  const { open, restore } = archiving(t)
  await using store = await open()
  await store.execute.note(note('ann', 'secret'), { idempotencyKey: 'key' })
  await archived(store)
  await store.purge()
  await store.execute.note(note('bob'))
  await archived(store)
  await using restored = await restore()
  t.strictSame(await contentsOf(restored), await contentsOf(store))
  await t.rejects(restored.execute.note(note('ann', 'secret'), { idempotencyKey: 'key' }), {
    code: 'STORE_RESULT_PURGED',
  })
})

t.test('a restored store begins a lineage, and a later restore must choose', async (t) => {
  const { open, restore, restored, bucket, options, root } = archiving(t)
  await using store = await open()
  await store.execute.note(note('ann'))
  const offset = await archived(store)
  await using drill = await restore({}, options)
  await drill.execute.note(note('drill'))
  await archived(drill)
  const [parent, child] = await describeArchive({ bucket })
  t.match([parent, child], [{ end: { offset } }, { parent: parent!.id, end: { offset: drill.offset } }])
  await t.rejects(restore(), { code: 'STORE_ARCHIVE_LINEAGES', message: new RegExp(child!.id) })
  t.strictSame(await restored({ lineage: parent!.id }), await contentsOf(store))
  t.strictSame(await restored({ lineage: child!.id }), await contentsOf(drill))
  await store.close()
  await t.rejects(restore({ lineage: parent!.id }, { path: `${root}/store` }), {
    code: 'STORE_RESTORE_FAILED',
    message: /already holds/,
  })
})

t.test('a moved store continues its lineage', async (t) => {
  const { open, restored, bucket, options, root } = archiving(t)
  await using store = await open()
  await store.execute.note(note('ann'))
  await archived(store)
  await using moved: Any = await moveStore(store, { ...options, path: `${root}/moved` })
  await moved.execute.note(note('bob'))
  await archived(moved)
  t.equal((await describeArchive({ bucket })).length, 1)
  t.strictSame(await restored(), await contentsOf(moved))
})

t.test('closing archives the last writes, also of a short run, and the next start continues', async (t) => {
  const { open, restored, bucket, warnings } = archiving(t)
  let contents
  for (const user of ['ann', 'bob', 'cy']) {
    await using store = await open()
    await store.execute.note(note(user))
    contents = await contentsOf(store)
  }
  t.strictSame(await restored(), contents)
  t.same([bucket.names('bases/').length, warnings.filter(Boolean)], [1, []])
})

t.test('a key encrypts every object', async (t) => {
  const key = randomBytes(32)
  const { open, restore, restored, bucket, root } = archiving(t, { key })
  const text = randomBytes(24)
    .toString('latin1')
    .replaceAll(/[^!-~]/g, '~')
  await using store = await open()
  await store.execute.note(note('ann', text))
  await archived(store)
  t.strictSame(await restored({ key }), await contentsOf(store))
  t.notOk(Buffer.concat([...bucket.objects.values()]).includes(text))
  await t.rejects(restore(), { code: 'STORE_ARCHIVE_UNREADABLE', message: /give the `key`/ })
  await t.rejects(restore({ key: randomBytes(32) }), {
    code: 'STORE_ARCHIVE_UNREADABLE',
    message: /another key/,
  })
  t.notOk(existsSync(`${root}/restored-3`), 'the target is not touched')
})

t.test('invalid options are refused', async (t) => {
  const { restore, bucket, root } = archiving(t)
  await t.rejects(restore(), { code: 'STORE_ARCHIVE_GAP', message: /holds no base/ })
  for (const source of [
    { until: '2026-01-01' },
    { until: new Date(NaN) },
    { erasures: true },
    { untl: 1 },
    { key: 'secret' },
  ])
    await t.rejects(restore(source), TypeError)
  for (const archive of [
    {},
    { bucket: 's3://name' },
    { bucket, retainDays: 0 },
    { bucket, key: new Uint8Array(16) },
  ])
    await t.rejects(openStore(people, { path: `${root}/store`, archive: archive as Any }), TypeError)
})

t.test('a restore passes a migration, and keeps the recorded schema', async (t) => {
  const { open, restore } = archiving(t, {}, {})
  const application = (profiles: Any) => ({
    profiles,
    describe: command({ profiles }, profiles.fields, (tx: Any, row: Any) => tx.profiles.set(row)),
  })
  const fields = { user: z.string(), text: z.string() }
  const older = application(table(1, fields, { key: 'user' }))
  const migrations = [migration(fields, ({ user, text }) => ({ user, length: text.length }))]
  const newer = application(
    table(1, { user: z.string(), length: z.int() }, { key: 'user', migrations } as Any),
  )
  let offset
  {
    await using store = await open(older)
    await store.execute.describe(note('ann'))
    offset = await archived(store)
  }
  await using store = await open(newer)
  await store.execute.describe({ user: 'bob', length: 1 })
  await archived(store)
  await using late = await restore({}, {}, newer)
  t.strictSame([...late.image.profiles], [...store.image.profiles])
  await using early = await restore({ until: offset }, {}, newer)
  t.strictSame([...early.image.profiles], [{ user: 'ann', length: 5 }])
  await t.rejects(restore({}, {}, older), { code: 'STORE_DEFINITION_CHANGED' })
})

t.test(
  'the last write before the migration of a table that events change is restored by its own definition',
  async (t) => {
    const { open, restore } = archiving(t)
    const application = (schema: Any, value: unknown, migrations?: Any) => {
      const rows = table(1, { id: z.int(), value: schema }, { key: 'id', ...(migrations && { migrations }) })
      const Added = event(2, { id: z.int() }).changes({ rows }, (tx: Any, { id }) =>
        tx.rows.set({ id, value }),
      )
      return { rows, Added, add: command({ Added }, Added.fields, (tx, input) => tx.Added(input)) }
    }
    const older = application(z.int(), 1)
    const newer = application(z.string(), '1', [
      migration(older.rows.fields, ({ id, value }: Any) => ({ id, value: `${value}` })),
    ])
    const add = async (definition: Any, ...ids: number[]) => {
      await using store = await open(definition)
      for (const id of ids) await store.execute.add({ id }).then(() => archived(store))
      return store.offset
    }
    const offset = await add(older, 1, 2)
    await add(newer, 3)
    await using early = await restore({ until: offset }, {}, older)
    t.strictSame(
      [...early.image.rows],
      [1, 2].map((id) => ({ id, value: 1 })),
    )
    await t.rejects(restore({ until: offset }, {}, newer), {
      code: 'STORE_STATE_DIVERGED',
      message: /definition before it/,
    })
    await using late = await restore({}, {}, newer)
    t.equal(late.image.rows.size, 3)
  },
)

t.test('a restore knows the erasures of the stores that were restored from its lineage', async (t) => {
  const { open, restore, options } = archiving(t)
  const first = await open()
  for (const user of ['ann', 'bob']) await first.execute.pay({ user, cents: 1 })
  await first.execute.note(note('cy'))
  const until = await archived(first)
  await first.execute.forget(...forgetting('cy'))
  await first.close()
  const second = await restore({ until, erasures: 'undo' }, options)
  await second.execute.forget(...forgetting('ann'))
  await archived(second).then(() => second.close())
  await t.rejects(restore({ until }), { code: 'STORE_ARCHIVE_ERASURES', details: { count: 2 } })
  await using third = await restore({ until, erasures: 'repeat' })
  t.same(
    (await contentsOf(third)).events.map(({ data }: Any) => data.user),
    ['nobody', 'bob'],
  )
})

t.test(
  'a time before the first base of a restored store is not taken from the abandoned lineage',
  async (t) => {
    const { open, restore, options, clock, skip } = archiving(t)
    const first = await open()
    await first.execute.note(note('ann'))
    await first.close()
    skip(1_000)
    const until = new Date(clock.wallTime())
    skip(1_000)
    const second = await restore({}, options)
    await second.execute.note(note('bob'))
    await second.close()
    await t.rejects(restore({ until }), { code: 'STORE_ARCHIVE_LINEAGES' })
  },
)
