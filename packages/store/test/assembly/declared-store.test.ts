// Virtual time.
import { subscribe, unsubscribe } from 'node:diagnostics_channel'
import { silentLogger as logger } from '@quorate/base'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { z } from 'zod'
import { identityKey } from '../../src/assembly/store-identity.ts'
import {
  backupStore,
  command,
  moveStore,
  openStore,
  restoreStore,
  type Store,
  table,
} from '../../src/index.ts'
import { identityOf } from '../../src/internal.ts'

const notes = table(1, { id: z.int() }, { key: 'id' })
const definition = { notes, note: command({ notes }, notes.fields, (tx, row) => tx.notes.set(row)) }
type Notes = Store<typeof definition>

/** The compiler requires exactly the members of `Store`. */
const declared: Record<keyof Notes & string, true> = {
  attempt: true,
  barrier: true,
  changes: true,
  close: true,
  consume: true,
  consumers: true,
  events: true,
  execute: true,
  failed: true,
  follow: true,
  hasQuorum: true,
  history: true,
  historyStart: true,
  image: true,
  load: true,
  members: true,
  offset: true,
  onBehalfOf: true,
  project: true,
  purge: true,
  restoredAt: true,
  snapshot: true,
  status: true,
  subscribe: true,
  within: true,
}

const ways: Record<string, (first: Notes, root: string) => Promise<Notes>> = {
  openStore: async (first) => first,
  moveStore: (first, root) => moveStore(first, { path: `${root}/moved`, logger }),
  async restoreStore(first, root) {
    await backupStore(first, `${root}/backup`)
    return restoreStore(definition, `${root}/backup`, { path: `${root}/restored`, logger })
  },
}

function membersOf(store: object): string[] {
  const names = [store, Object.getPrototypeOf(store)].flatMap((one) => Object.getOwnPropertyNames(one))
  return names.filter((name) => name !== 'constructor').toSorted()
}

for (const [name, open] of Object.entries(ways))
  t.test(
    `the store that ${name} returns has only the declared members, and is the one in its events`,
    async (t) => {
      const root = t.testdir()
      const seen: unknown[] = []
      const hear = (event: unknown) => void seen.push((event as { store: unknown }).store)
      subscribe('quorate:store:snapshot-made', hear)
      t.teardown(() => unsubscribe('quorate:store:snapshot-made', hear))
      await using first = await openStore(definition, { path: `${root}/first`, logger })
      const id = await identityOf(first)!.assign()
      await using store = await open(first, root)
      t.strictSame(membersOf(store), Object.keys(declared))
      t.equal(identityOf(store)!.current(), id)
      await store.execute.note({ id: 1 })
      await store.snapshot()
      await store.close()
      t.equal(seen.at(-1), store)
    },
  )

t.test('an observer that resets has the same members', async (t) => {
  const shared = { peers: { 1: 'one' }, transport: memoryNetwork().transport(), logger }
  await using voter = await openStore(definition, { ...shared, id: 1, path: t.testdir() })
  await using observer = await openStore(definition, { ...shared, onRestore: 'reset' })
  t.strictSame(Object.keys(observer).toSorted(), Object.keys(declared))
  t.equal(await identityOf(observer)!.assign(), identityOf(voter)!.current())
  t.equal(await { ...observer }.barrier(), voter.offset, 'and its methods need no receiver')
  Reflect.deleteProperty(observer, identityKey)
  t.throws(() => identityOf(observer), { code: 'INVARIANT_BROKEN' })
})

t.test('a missing identity is an error, unless the object only stands in for a store', async (t) => {
  await using store = await openStore(definition, { path: t.testdir(), logger })
  t.equal(identityOf({ image: store.image }), undefined)
  Reflect.deleteProperty(store, identityKey)
  t.throws(() => identityOf(store), { code: 'INVARIANT_BROKEN' })
})
