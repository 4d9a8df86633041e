// Virtual time.
import { openMemoryLog } from '@quorate/log/memory'
import { memoryNetwork } from '@quorate/transport-memory'
import t from 'tap'
import { z } from 'zod'
import { command, copyStore, openStore, type Store, table } from '../../../src/index.ts'
import { localOrdering } from '../../../src/backends/local/local-ordering.ts'
import { sharedOrdering } from '../../../src/backends/shared/shared-ordering.ts'
import { inside } from '../../support/inside.ts'
import { SharedTable } from '../../support/shared-table.ts'

const counters = table(1, { name: z.string(), count: z.int() }, { key: 'name' })
const add = command({ counters }, { name: z.string() }, (tx, { name }) => {
  const count = (tx.counters.get(name)?.count ?? 0) + 1
  tx.counters.set({ name, count })
  return count
})
const write = command({ counters }, { to: z.int() }, (tx, { to }) => {
  for (let i = 0; i < to; i++) tx.counters.set({ name: `counter ${i}`, count: 1 })
})
const definition = { counters, add, write }

/** Calls `add` without a pause, until the store says that it has moved. @returns how often it was answered */
async function addUntilMoved(store: Store<typeof definition>, name: string): Promise<number> {
  for (let count = 0; ; count++) {
    try {
      await store.execute.add({ name })
    } catch (error) {
      if ((error as { code?: string }).code === 'STORE_MOVED') return count
      throw error
    }
  }
}

t.test('a store goes from one file to a table and back while commands are called', async (t) => {
  const directory = t.testdir()
  const shared = new SharedTable(() => 0.5)
  const counts = [0, 0]
  let store = await openStore(definition, { path: `${directory}/first` })
  await store.execute.write({ to: 20_000 })
  const places = [() => ({ log: sharedOrdering(shared.log()) }), () => ({ path: `${directory}/second` })]
  for (const place of places) {
    const calling = Promise.all(['a', 'b'].map((name) => addUntilMoved(store, name)))
    const moved = await copyStore(store, place())
    for (const [index, count] of (await calling).entries()) counts[index]! += count
    const { offset, stateHash } = inside(store)
    await store.close()
    t.match(inside(moved), { offset, stateHash })
    await moved.execute.add({ name: 'a' })
    counts[0]! += 1
    await moved.close()
    store = await openStore(definition, place())
    t.equal(store.image.counters.size, 20_002)
    const found = ['a', 'b'].map((name) => store.image.counters.get(name)?.count)
    t.same(found, counts, 'nothing is lost, and nothing is there twice')
  }
  await store.close()
})

t.test('a store is copied to where there is none', async (t) => {
  const directory = t.testdir()
  await using store = await openStore(definition, { path: `${directory}/one` })
  await store.execute.add({ name: 'a' })
  const other = await openStore(definition, { path: `${directory}/other` })
  await other.execute.add({ name: 'b' })
  await other.close()
  await t.rejects(copyStore(store, { path: `${directory}/other` }), { code: 'STORE_COPY_FAILED' })
  t.equal(await store.execute.add({ name: 'a' }), 2, 'it goes on')
  await t.rejects(copyStore({} as typeof store, { path: `${directory}/new` }), TypeError)
})

t.test('a store that has moved can be read, and copied again', async (t) => {
  const directory = t.testdir()
  await using store = await openStore(definition, { log: localOrdering({ log: await openMemoryLog() }) })
  await store.execute.add({ name: 'a' })
  await using one = await copyStore(store, { path: `${directory}/one` })
  await t.rejects(store.execute.add({ name: 'a' }), { code: 'STORE_MOVED' })
  t.equal(store.image.counters.get('a')?.count, 1)
  await using two = await copyStore(store, { path: `${directory}/two` })
  for (const moved of [one, two]) t.equal(await moved.execute.add({ name: 'a' }), 2)
})

t.test('a store goes to a quorum of one, which others join', async (t) => {
  const directory = t.testdir()
  const network = memoryNetwork()
  const member = (id: number) => ({
    path: `${directory}/${id}`,
    id,
    peers: { 1: 'node 1' },
    transport: network.transport(`node ${id}`),
  })
  await using store = await openStore(definition, { path: `${directory}/file` })
  await t.rejects(copyStore(store, { ...member(1), peers: { 1: 'node 1', 2: 'node 2' } }), TypeError)
  const calling = addUntilMoved(store, 'a')
  await using one = await copyStore(store, member(1))
  await using two = await openStore(definition, { ...member(2), listen: 'node 2', start: 'join' })
  await two.members.join()
  await one.members.transferLeadership(2)
  t.equal(await two.execute.add({ name: 'a' }), (await calling) + 1)
})
