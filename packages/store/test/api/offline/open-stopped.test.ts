// Virtual time.
import { readdir } from 'node:fs/promises'
import t from 'tap'
import { z } from 'zod'
import { command, openStopped, openStore, table } from '../../../src/index.ts'

const counters = table(1, { name: z.string(), value: z.int() }, { key: 'name' })
const set = command({ counters }, counters.fields, (tx, counter) => tx.counters.set(counter))
const remove = command({ counters }, { name: z.string() }, (tx, { name }) => tx.counters.delete(name))
const definition = { counters, set, remove }

async function collected<T>(items: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = []
  for await (const item of items) all.push(item)
  return all
}

t.test('the records of a stopped node are read one after the other, and what they come to', async (t) => {
  const path = t.testdir()
  const store = await openStore(definition, { path })
  await store.execute.set({ name: 'a', value: 1 })
  await store.execute.set({ name: 'b', value: 2 })
  await store.execute.remove({ name: 'a' })
  const { offset } = store
  await t.rejects(openStopped(definition, { path }), { code: 'LOG_LOCKED' }, 'while it runs')
  await store.close()

  for (const place of [path, `${path}/log`]) {
    await using stopped = await openStopped(definition, { path: place })
    const records = await collected(stopped.records())
    t.same(
      records.map(({ record }) => record),
      [
        { type: 'counters', set: { name: 'a', value: 1 } },
        { type: 'counters', set: { name: 'b', value: 2 } },
        { type: 'counters', delete: 'a' },
      ],
    )
    t.ok(records.every(({ position }, i) => i === 0 || position > records[i - 1]!.position))
    const { image, offset: reached } = await stopped.image()
    t.same([...image.counters], [{ name: 'b', value: 2 }])
    t.equal(reached, offset)
  }
})

t.test('the rows of a snapshot are read, with or without the log after it', async (t) => {
  const path = t.testdir()
  const store = await openStore(definition, { path })
  await store.execute.set({ name: 'a', value: 1 })
  await store.snapshot()
  await store.execute.set({ name: 'b', value: 2 })
  await store.close()
  const before = await readdir(path, { recursive: true })

  {
    await using stopped = await openStopped(definition, { path })
    const [snapshot] = stopped.snapshots
    t.same(await collected(stopped.snapshotRecords(snapshot!)), [
      { type: 'counters', set: { name: 'a', value: 1 } },
    ])
    t.equal((await stopped.image()).image.counters.size, 2)
  }
  await using alone = await openStopped(definition, { path: `${path}/snapshots` })
  t.same(await collected(alone.records()), [])
  t.equal((await alone.image()).image.counters.size, 1)
  t.same((await readdir(path, { recursive: true })).toSorted(), before.toSorted(), 'nothing is left behind')
})

t.test('a directory that is none of a store is refused', async (t) => {
  const path = t.testdir()
  await t.rejects(openStopped(definition, { path: `${path}/nowhere` }), { code: 'STORE_DIRECTORY_INVALID' })
  await t.rejects(openStopped(definition, { path }), { code: 'LOG_NOT_FOUND' })
})
