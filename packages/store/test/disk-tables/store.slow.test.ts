// Virtual time.
// Own process: it measures memory.
import { cpSync, rmSync } from 'node:fs'
import { setImmediate, setTimeout } from 'node:timers/promises'
import { setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { createLog, openLog, openSnapshots } from '@quorate/log'
import { until } from '@quorate/testkit'
import t from 'tap'
import { z } from 'zod'
import {
  backupStore,
  command,
  moveStore,
  openStopped,
  openStore,
  restoreStore,
  sharedOrdering,
} from '../../src/index.ts'
import { localOrdering } from '../../src/backends/local/local-ordering.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { DiskFiles } from '../../src/sorted-files/disk-files.ts'
import { SharedTable } from '../support/shared-table.ts'
import { threeNodes } from '../support/three-nodes.ts'
import { catalogue, damage, fill, observed, rowsOf, small, tableFilesIn } from './catalogue.ts'
import { inside } from '../support/inside.ts'

const [onDisk, inMemory] = [catalogue(), catalogue({})]
const open = (definition: Any, options: Any): Promise<Any> => openStore(definition, { ...small, ...options })

const backends: Record<string, (path: string) => () => Promise<Any>> = {
  'one disk': (path) => async () => ({ path }),
  'a shared log': (path) => {
    const table = new SharedTable(() => 0.5)
    return async () => ({ log: sharedOrdering(table.log()), indexPath: path })
  },
  'a local log': (path) => {
    let parts: Any[] = []
    t.teardown(() => Promise.all(parts.map((part) => part.close())))
    return async () => {
      await Promise.all(parts.map((part) => part.close()))
      if (parts.length === 0) await createLog({ path: `${path}/log` })
      parts = [
        await openLog({ path: `${path}/log` }),
        await openSnapshots({ directory: `${path}/snapshots` }),
      ]
      return { log: localOrdering({ log: parts[0], snapshots: parts[1] }), indexPath: path }
    }
  },
}

const root = t.testdir()

for (const [name, backend] of Object.entries(backends))
  t.test(`a start on ${name} resumes from the checkpoint, and folds nothing again`, async (t) => {
    const place = backend(`${root}/${name}`)
    const first = await open(onDisk, await place())
    await fill(first, 0, 400)
    await first.snapshot()
    await fill(first, 400, 600)
    await first.execute.grow({ id: 3 })
    await first.close()
    const { seen, options } = observed()
    await using store = await open(onDisk, { ...(await place()), ...options })
    await setImmediate()
    t.same(
      [seen.folded, store.offset, inside(store).stateHash, store.image.writes],
      [0, first.offset, inside(first).stateHash, 12],
    )
    t.strictSame(
      [...store.image.files],
      [...first.image.files],
      'and an image stays readable after the close',
    )
    await t.rejects(store.execute.put({ rows: [{ id: 999, name: 'file-1', size: 0 }] }), {
      code: 'STORE_UNIQUE_VIOLATION',
    })
    await fill(store, 600, 650)
    t.equal(store.image.files.size, 650)
  })

t.test('storage, indexes and fields can change between two starts', async (t) => {
  const path = t.testdir()
  const otherIndex = catalogue({ storage: 'disk', index: [['size', 'name']] }, { tier: z.int().default(4) })
  for (const [i, definition] of [inMemory, onDisk, otherIndex, inMemory, onDisk].entries()) {
    await using store = await open(definition, { path })
    await fill(store, 100 * i, 100 * (i + 1))
    const expected = rowsOf(0, 100 * (i + 1)).filter(({ size }) => size === 2)
    t.same(
      [...store.image.files.where({ size: 2 })].map(({ id }) => id).toSorted((a, b) => a - b),
      expected.map(({ id }) => id),
    )
    if (i === 3) t.same(tableFilesIn(path), [], 'the files of a table that has moved to the heap are deleted')
  }
})

t.test(
  'an older definition keeps the newer fields of rows that it has not read since its start',
  async (t) => {
    const path = t.testdir()
    const newer = catalogue({ storage: 'disk' }, { tier: z.int().optional() })
    const write = async (definition: Any, rows: object[]) => {
      await using store = await open(definition, { path })
      await store.execute.put({ rows })
      return store.image.files.get(1)
    }
    await write(catalogue(), [])
    await write(newer, [{ id: 1, name: 'a', size: 1, tier: 9 }])
    await write(catalogue(), [])
    await write(catalogue(), [{ id: 1, name: 'b', size: 2 }])
    t.same(await write(newer, []), { id: 1, name: 'b', size: 2, tier: 9 })
  },
)

for (const storage of ['memory', 'disk'])
  t.test(`an older definition removes newer fields by deleting their row, in ${storage}`, async (t) => {
    const path = t.testdir()
    const [older, newer] = [{}, { tier: z.int().optional() }].map((more) => catalogue({ storage }, more))
    const { files } = older
    const replace = command({ files }, {}, (tx: Any) => {
      tx.files.delete(1)
      tx.files.set({ id: 1, name: 'nobody', size: 0 })
    })
    {
      await using store = await open(newer, { path })
      await store.execute.put({ rows: [{ id: 1, name: 'a', size: 1, tier: 9 }] })
    }
    {
      await using store = await open({ ...older, replace }, { path })
      await store.execute.replace({})
    }
    await using store = await open(newer, { path })
    t.same(store.image.files.get(1), { id: 1, name: 'nobody', size: 0 })
  })

t.test('a checkpoint that the log does not lead to is discarded', async (t) => {
  const dir = t.testdir()
  const write = async (path: string, prefix: string, to: number) => {
    await using store = await open(onDisk, { path: `${dir}/${path}` })
    await fill(store, store.image.files.size, to, prefix)
    return [...store.image.files]
  }
  await write('a', 'file', 100)
  cpSync(`${dir}/a`, `${dir}/b`, { recursive: true })
  await write('a', 'lost', 200)
  const expected = await write('b', 'kept', 200)
  rmSync(`${dir}/b/table-files`, { recursive: true })
  cpSync(`${dir}/a/table-files`, `${dir}/b/table-files`, { recursive: true })
  t.strictSame(await write('b', '', 0), expected)
})

for (const call of ['countQuietly', 'grow'])
  t.test(
    `damage stops the node although ${call} catches the error, and the next start rebuilds the files`,
    async (t) => {
      const path = t.testdir()
      const { seen, options } = observed()
      const first = await open(onDisk, { path })
      await fill(first, 0, 300)
      await first.close()
      const store = await open(onDisk, { path, ...options })
      damage(path, 'file-123')
      await t.rejects(store.execute[call](call === 'grow' ? { id: 123 } : {}))
      t.match(await store.failed, { code: 'STORE_TABLE_DAMAGED' })
      t.throws(() => store.image.files.get(123), { code: 'STORE_TABLE_DAMAGED' })
      await store.close()
      await using rebuilt = await open(onDisk, { path })
      t.strictSame([[...rebuilt.image.files], rebuilt.image.writes], [rowsOf(0, 300), 6])
      t.same(seen.codes, ['STORE_TABLE_DAMAGED'])
    },
  )

t.test('a start that meets damage rebuilds the files by itself', async (t) => {
  const path = t.testdir()
  const first = await open(onDisk, { path })
  await fill(first, 0, 300)
  await first.close()
  damage(path, '"kind"')
  const { seen, options } = observed()
  await using store = await open(onDisk, { path, ...options })
  t.strictSame([...store.image.files], rowsOf(0, 300))
  t.same(seen.codes, ['STORE_TABLE_DAMAGED'])
})

t.test('a full disk refuses writes with a code, serves reads, and loses nothing', async (t) => {
  const path = t.testdir()
  const { options } = observed()
  const store = await open(onDisk, { path, ...options })
  await fill(store, 0, 100)
  const full = t.capture(DiskFiles.prototype, 'write', () =>
    Promise.reject(Object.assign(new Error('no space'), { code: 'ENOSPC' })),
  )
  await t.rejects(fill(store, 100, 5_000), { code: 'STORE_DISK_FULL' })
  await store.barrier()
  const { size } = store.image.files
  t.strictSame([...store.image.files], rowsOf(0, size))
  full.restore()
  await until(() =>
    fill(store, size, 500).then(
      () => true,
      () => false,
    ),
  )
  await store.close()
  await using again = await open(onDisk, { path })
  t.strictSame([...again.image.files], rowsOf(0, 500))
})

t.test('writers wait for a slow disk', async (t) => {
  await using store = await open(onDisk, { path: t.testdir() })
  const { promise: gate, resolve } = Promise.withResolvers<void>()
  const { write } = DiskFiles.prototype as Any
  t.capture(DiskFiles.prototype, 'write', function (this: DiskFiles, ...args: Any[]) {
    return gate.then(() => write.apply(this, args))
  })
  const filling = fill(store, 0, 1_000)
  await setTimeout(500)
  t.ok(store.image.files.size <= 200)
  resolve()
  await filling
  t.equal(store.image.files.size, 1_000)
})

t.test('an old image holds its files until it is collected', async (t) => {
  setFlagsFromString('--expose-gc')
  const collect = runInNewContext('gc')
  const { seen, options } = observed()
  await using store = await open(onDisk, { path: t.testdir(), ...options })
  await fill(store, 0, 500)
  let old = store.image
  await fill(store, 0, 3_000, 'other')
  await store.purge()
  collect()
  t.strictSame([...old.files], rowsOf(0, 500))
  t.ok(seen.held > 0)
  old = store.image
  await until(() => (collect(), seen.held === 0), { timeoutMs: 5_000 })
})

t.test('a closed store is collected, also if its metrics refer to it', async (t) => {
  setFlagsFromString('--expose-gc')
  const collect = runInNewContext('gc')
  let isCollected = false
  const registry = new FinalizationRegistry(() => (isCollected = true))
  const use = async () => {
    const metrics: Any = { set() {}, add() {}, record() {} }
    await using store = await open(onDisk, { path: t.testdir(), ...small, metrics })
    await fill(store, 0, 500)
    metrics.store = store
    registry.register(store, undefined)
  }
  await use()
  await t.resolves(until(() => (collect(), isCollected), { timeoutMs: 5_000 }))
  t.ok(registry, 'a registry that is collected reports nothing')
})

t.test('voters with both kinds have one state hash, also after one has joined from a snapshot', async (t) => {
  const nodes = await threeNodes(t)
  await nodes.openAll(onDisk, () => small)
  await nodes.open(2, inMemory)
  await fill(nodes.node(3), 0, 200)
  await nodes.node(1).close()
  for (const from of [200, 300, 400]) {
    await fill(nodes.node(3), from, from + 100)
    await nodes.node(2).execute.grow({ id: from })
    for (const id of [2, 3]) await nodes.node(id).snapshot()
  }
  await nodes.open(1, onDisk, small)
  await using observer = await open(onDisk, { peers: nodes.peers })
  const stores = [nodes.node(1), nodes.node(3), observer]
  for (const store of [nodes.node(2), ...stores]) await store.barrier()
  for (const store of stores)
    t.strictSame(
      [inside(store).stateHash, [...store.image.files]],
      [inside(nodes.node(2)).stateHash, [...nodes.node(2).image.files]],
    )
  t.same(nodes.logged, [])
})

t.test('backups, moves and stopped nodes have the same rows, whichever kind wrote them', async (t) => {
  const dir = t.testdir()
  const store = await open(onDisk, { path: `${dir}/a` })
  await fill(store, 0, 3_000)
  await backupStore(store, `${dir}/backup`)
  for (const [name, definition] of Object.entries({ onDisk, inMemory })) {
    await using restored: Any = await restoreStore(definition, `${dir}/backup`, {
      path: `${dir}/${name}`,
      ...small,
    })
    t.strictSame([...restored.image.files.by('size')], [...store.image.files.by('size')])
  }
  const moved: Any = await moveStore(store, { path: `${dir}/b`, ...small })
  await fill(moved, 3_000, 3_050)
  await Promise.all([store.close(), moved.close()])
  await using stopped = await openStopped(onDisk, { path: `${dir}/b` })
  t.strictSame([...((await stopped.image()).image as Any).files], rowsOf(0, 3_050))
})

t.test('a subscriber resumes from the log after a restart, and gets only the rows that differ', async (t) => {
  const path = t.testdir()
  const first = await open(onDisk, { path })
  await fill(first, 0, 500)
  await first.snapshot()
  await fill(first, 500, 1_000)
  const after = first.offset
  await fill(first, 1_000, 1_100)
  await first.execute.remove({ id: 7 })
  await first.close()
  await using store = await open(onDisk, { path })
  for await (const { reset, rows, records } of store.changes({ after })) {
    const added = rowsOf(1_000, 1_100).map((row) => ({ key: row.id, before: undefined, after: row }))
    t.strictSame(
      [reset, records.length, [...rows.files]],
      [false, 103, [{ key: 7, before: rowsOf(7, 8)[0], after: undefined }, ...added]],
    )
    break
  }
})

t.test('storage must be a known kind, and excludes custom rows', async (t) => {
  for (const options of [{ storage: 'ssd' }, { storage: 'disk', unique: [], rows: {} }])
    await t.rejects(open(catalogue(options), { path: `${root}/unused` }), {
      code: 'STORE_DEFINITION_INVALID',
      message: /storage/,
    })
})

t.test('a node whose table files are deleted stops, and the next start rebuilds them', async (t) => {
  const path = t.testdir()
  const store = await open(onDisk, { path, ...observed().options })
  await fill(store, 0, 100)
  await store.snapshot()
  rmSync(`${path}/table-files`, { recursive: true, maxRetries: 5 })
  await t.rejects(fill(store, 100, 5_000))
  t.match(await Promise.race([store.failed, setTimeout(2_000)]), { code: 'STORE_TABLE_DAMAGED' })
  await store.close()
  await using again = await open(onDisk, { path })
  t.strictSame([...again.image.files.range({ to: 100 })], rowsOf(0, 100))
})

t.test('both kinds agree on keys of another type, and on numbers that equal a bigint', async (t) => {
  const amounts = [2 ** 53, 2n ** 53n, 2n ** 53n + 1n, 2 ** 53, 2n ** 53n]
  for (const storage of ['memory', 'disk']) {
    const definition = catalogue(
      { storage, index: ['amount'] },
      { amount: z.union([z.number(), z.bigint()]) },
    )
    await using store = await open(definition, { path: `${root}/${storage}` })
    await store.execute.put({
      rows: rowsOf(0, 5).map((row, i) => Object.assign(row, { amount: amounts[i] })),
    })
    const { files } = store.image
    t.same([files.get(1n), files.get(true)], [undefined, undefined], storage)
    t.same(
      [...files.by('amount')].map(({ id }) => id),
      [0, 1, 3, 4, 2],
      storage,
    )
    t.same(
      [...files.where({ amount: 2n ** 53n })].map(({ id }) => id),
      [1, 4],
      storage,
    )
  }
})
