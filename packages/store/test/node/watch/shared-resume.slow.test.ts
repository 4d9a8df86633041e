import assert from 'node:assert/strict'
import { seededRandom } from '@quorate/base/testing'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { command, event, table } from '../../../src/index.ts'
import { range } from '../../support/ledger.ts'
import { openStore } from '../../support/patient.ts'

type Write = readonly [id: number, version: number | undefined]

/** A restarted store whose record at each offset from 2 on is one of `writes`. The first is an event that counts the rebuilds. */
async function setUp(t: Test, storage: 'memory' | 'disk', rows: number, changes: number, padBytes = 0) {
  const counts = { rebuilds: 0, onRebuild: (): void => undefined }
  const items = table(
    1,
    { id: z.int(), version: z.int(), pad: z.string() },
    { key: 'id', index: ['version'], storage },
  )
  const marks = table(3, { id: z.int() }, { key: 'id' })
  const Begun = event(2, {}).changes({ marks }, () => {
    counts.rebuilds += 1
    counts.onRebuild()
  })
  const random = seededRandom(rows)
  const writes: Write[] = range(0, rows).map((id) => [id, 0])
  const present = new Set(range(0, rows))
  for (const version of range(1, changes + 1)) {
    const id = Math.floor(random() * rows * 1.1)
    const deletes = random() < 0.2 && present.delete(id)
    if (!deletes) present.add(id)
    writes.push([id, deletes ? undefined : version])
  }
  const definition = {
    items,
    marks,
    Begun,
    begin: command({ Begun }, {}, (tx) => tx.Begun({})),
    write: command({ items }, { from: z.int() }, (tx, { from }) => {
      for (const [id, version] of writes.slice(from, from + 50))
        if (version === undefined) tx.items.delete(id)
        else tx.items.set({ id, version, pad: 'x'.repeat(version && padBytes) })
    }),
  }
  const options = {
    path: t.testdir(),
    keepHistoryBytes: Infinity,
    ...(storage === 'disk' && { tableCacheBytes: 2 ** 22 }),
  }
  {
    await using store = await openStore(definition, options)
    await store.execute.begin({})
    for (let from = 0; from < writes.length; from += 50) await store.execute.write({ from })
  }
  const store = await openStore(definition, options)
  t.teardown(() => store.close())
  counts.rebuilds = 0
  const versionsAt = (offset: number) => new Map(writes.slice(0, offset - 1))

  /** Compares each change with `writes`. @returns their offsets */
  const resume = async (after: number, signal?: AbortSignal): Promise<number[]> => {
    const offsets: number[] = []
    for await (const change of store.changes({ after, ...(signal && { signal }) })) {
      const last = offsets.at(-1) ?? after
      const [was, is] = [versionsAt(last), versionsAt(change.offset)]
      const differing = [...is.keys()].filter((id) => was.get(id) !== is.get(id)).toSorted((a, b) => a - b)
      assert.deepEqual(
        Array.from(change.rows.items, (row) => [row.key, row.before?.version, row.after?.version]),
        differing.map((id) => [id, was.get(id), is.get(id)]),
      )
      assert.deepEqual(
        change.records?.map((record) => Reflect.get(record, 'set')?.version),
        writes.slice(last - 1, change.offset - 1).map(([, version]) => version),
      )
      assert.equal(
        [...change.image.items.where({ version: 0 })].length,
        [...is.values()].filter((version) => version === 0).length,
      )
      offsets.push(change.offset)
      if (change.offset === store.offset) break
    }
    return offsets
  }
  return { store, counts, resume }
}

for (const storage of ['memory', 'disk'] as const) {
  t.test(
    `subscribers at different offsets share one rebuild, also if the first leaves (${storage})`,
    async (t) => {
      const { store, counts, resume } = await setUp(t, storage, 2_000, 400, 1_000)
      const stop = new AbortController()
      counts.onRebuild = () => stop.abort()
      const [left, ...others] = await Promise.all([
        resume(1_990, stop.signal),
        ...range(0, 40).map((index) => resume(2_200 - 5 * index)),
      ])
      t.same([left, others], [[], others.map(() => [store.offset])])
      t.equal(counts.rebuilds, 1)
    },
  )

  t.test(
    `subscribers that are far behind get the changes that each would get alone (${storage})`,
    async (t) => {
      const { resume } = await setUp(t, storage, 3_000, 800, 20_000)
      const starts = [7, 3_001, 3_001, 3_020, 3_333, 3_700]
      const together = await Promise.all(starts.map((after) => resume(after)))
      t.ok(together[0]!.length > 1)
      for (const [index, after] of starts.entries()) t.same(together[index], await resume(after))
    },
  )

  t.test(`the readers of one chain share one rebuild (${storage})`, async (t) => {
    const { store, counts } = await setUp(t, storage, 100, 200, 1_000)
    const seen: unknown[] = []
    await using following = store.follow(
      ['a', 'b', 'c'].map((name) => ({
        name,
        read: ({ reset, records }) => void seen.push([reset, records?.length]),
      })),
      { after: 101 },
    )
    await following.reached(store.offset)
    t.same([seen, counts.rebuilds], [range(0, 3).map(() => [false, 200]), 1])
  })
}

t.test('a rebuilt image shares its unchanged rows with the node', async (t) => {
  const { store } = await setUp(t, 'memory', 3_000, 400, 20_000)
  const { value: change } = await store.changes({ after: 3_001 })[Symbol.asyncIterator]().next()
  t.ok(change.offset < store.offset)
  t.ok([...store.image.items.where({ version: 0 })].every((row) => change.image.items.get(row.id) === row))
})
