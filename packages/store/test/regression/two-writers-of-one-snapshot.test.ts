// Virtual time.
import { readFileSync } from 'node:fs'
import t from 'tap'
import { openStore, sharedOrdering } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { archived, archiving } from '../support/archiving.ts'
import { people } from '../support/people.ts'
import { SharedTable } from '../support/shared-table.ts'
import { inside } from '../support/inside.ts'

const reliable = (): number => 0.5

// etcd has one key for each piece, so its snapshot can be any mixture of what two processes have written.
t.test('the pieces of processes with different spans make one snapshot', async (t) => {
  const table = new SharedTable(reliable)
  const open = (options: object = {}): Promise<Any> =>
    openStore(people, { ...options, log: sharedOrdering(table.log()) })
  await using store = await open(archiving(t, {}, {}).options)
  await store.execute.describe({ user: 'ann', text: 'row' })
  await archived(store)
  // Their results give the head several pieces.
  const text = 'x'.repeat(4_000)
  await Promise.all(Array.from({ length: 40 }, () => store.execute.note({ user: 'ann', text })))
  const save = async () => {
    table.snapshot = undefined
    await store.snapshot()
    return { ...table.snapshot!, spans: structuredClone(inside(store).replicated().spans) }
  }
  const withSpans = await save()
  // As in release 0.8, and in a process that has loaded a snapshot of that release.
  inside(store).replicated().spans.length = 0
  const without = await save()
  await store.close()
  t.same([withSpans.spans.length, withSpans.pieces[1]!.length], [1, 131_072])

  for (const [one, other] of [
    [withSpans, without],
    [without, withSpans],
  ] as const) {
    table.snapshot = { at: one.at, pieces: [...one.pieces.slice(0, 2), ...other.pieces.slice(2)] }
    await using loaded = await open()
    t.equal(loaded.image.profiles.size, 1)
    t.same(inside(loaded).replicated().spans, one.spans)
  }
  t.ok(withSpans.pieces.slice(1).every((piece, at) => Buffer.compare(piece, without.pieces[at + 1]!) === 0))
})

t.test('spans of version 1 are in the first piece of the snapshot of a shared log', async (t) => {
  const file = new URL('../fixtures/spans-1/shared-snapshot.json', import.meta.url)
  const { at, pieces } = JSON.parse(readFileSync(file, 'utf8'))
  const table = new SharedTable(reliable)
  table.entries = [{ ...at, bytes: new Uint8Array() }]
  table.snapshot = { at, pieces: pieces.map((piece: string) => Buffer.from(piece, 'base64')) }
  await using store: Any = await openStore(people, { log: sharedOrdering(table.log()) })
  t.equal(store.image.profiles.size, 1)
  t.match(inside(store).replicated().spans, [{ offset: 1 }])
})
