import assert from 'node:assert/strict'
import { cpSync, existsSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { createLog, openLog, openSnapshots } from '@quorate/log'
import { command, event, openStore, projection, type Store, type StoreOptions, table } from '@quorate/store'
import { localOrdering } from '@quorate/store/internal'
import { z } from 'zod'
import type { Fixture } from './fixture.ts'
import { observed, onDay } from './observed.ts'

/** Its indexes have every kind of field that a key can have. */
const fields = {
  path: z.string(),
  size: z.number(),
  inode: z.bigint(),
  changedAt: z.date(),
  isHidden: z.boolean(),
  owner: z.string().optional(),
}
const files = table(1, fields, {
  key: 'path',
  index: ['size', 'changedAt', ['isHidden', 'owner']],
  unique: ['inode'],
  storage: 'disk',
})
const Stored = event(2, { path: z.string(), size: z.number() })
const catalog = {
  files,
  Stored,
  put: command({ files, Stored }, fields, (tx, row) => {
    tx.files.set(row)
    tx.Stored({ path: row.path, size: row.size })
  }),
  remove: command({ files }, { path: z.string() }, (tx, { path }) => tx.files.delete(path)),
}

function file(n: number) {
  return {
    path: `/${['größer 😀', 'a\0\x01', 'plain'][n % 3]}/${n}`,
    size: (n - 5) * 1.5,
    inode: (n % 2 ? -1n : 1n) * (2n ** 60n + BigInt(n)),
    changedAt: new Date(1_700_000_000_000 - n),
    isHidden: n % 2 === 0,
    ...(n % 4 ? { owner: `user-${n % 4}` } : {}),
  }
}

async function project(store: Store<typeof catalog>) {
  let handled = 0
  const sizes = table(1, Stored.fields, { key: 'path', index: ['size'], storage: 'disk' })
  await using view = await store.project(
    projection(
      'sizes',
      catalog,
      { sizes },
      {
        Stored(tx, { data }) {
          handled += 1
          tx.sizes.set(data)
        },
      },
      { rebuildOn: 'version', version: 1 },
    ),
  )
  return { sizes: [...(await view.reached(store.offset)).sizes.by('size').range({ from: -3 })], handled }
}

/** Writes rows before and after a snapshot, and in two commits of the files. One row follows the projection's checkpoint. */
export async function writeDiskTables(options: StoreOptions) {
  using seen = observed()
  await using store = await openStore(catalog, { ...options, ...onDay(0), ...seen.options })
  for (let n = 0; n < 12; n++) {
    await store.execute.put(file(n))
    if (n === 7) await store.snapshot()
  }
  await store.execute.remove({ path: file(1).path })
  await project(store)
  await store.execute.put(file(12))
}

/** @param isResumed - whether the store and the projection must start from their recorded files, or must build them */
export async function readDiskTables(options: StoreOptions, isResumed = true) {
  using seen = observed()
  await using store = await openStore(catalog, { ...options, ...onDay(1), ...seen.options })
  await store.barrier()
  const { sizes, handled } = await project(store)
  assert.equal(handled, isResumed ? 1 : 13, 'the events that the projection has handled')
  assert.equal(
    seen.valuesOf('store_folded_records').some(Boolean),
    !isResumed,
    'whether the store has replayed its log',
  )
  const rows = store.image.files
  const pathsOf = (found: Iterable<{ path: string }>) => Array.from(found, ({ path }) => path)
  const contents = {
    rows: Array.from({ length: 13 }, (_, n) => rows.get(file(n).path)),
    bySize: pathsOf(rows.by('size').range({ from: -3, to: 4 })),
    byTime: pathsOf(rows.by('changedAt').range({ from: file(6).changedAt })),
    byInode: [2, 3].map((n) => pathsOf(rows.where({ inode: file(n).inode }))),
    byOwner: pathsOf(rows.where({ isHidden: false, owner: 'user-3' })),
    sizes,
  }
  await assert.rejects(store.execute.put({ ...file(13), inode: file(2).inode }))
  await store.execute.put(file(13))
  assert.equal(store.image.files.size, 13)
  return contents
}

async function onLocalLog<T>(path: string, use: (options: StoreOptions) => Promise<T>): Promise<T> {
  if (!existsSync(join(path, 'log'))) await createLog({ path: join(path, 'log') })
  await using log = await openLog({ path: join(path, 'log') })
  await using snapshots = await openSnapshots({ directory: join(path, 'snapshots') })
  return await use({ log: localOrdering({ log, snapshots }), indexPath: join(path, 'index') })
}

/** Disk tables of a store and of a projection, on Raft and on a local log, which have different resume points. */
export const diskTables: Fixture = {
  async write(path) {
    await writeDiskTables({ path: join(path, 'raft') })
    await onLocalLog(join(path, 'local'), writeDiskTables)
  },
  async read(path) {
    cpSync(join(path, 'raft'), join(path, 'rebuilt'), { recursive: true })
    rmSync(join(path, 'rebuilt', 'table-files'), { recursive: true })
    const [contents, ...others] = await Promise.all([
      readDiskTables({ path: join(path, 'raft') }),
      readDiskTables({ path: join(path, 'rebuilt') }, false),
      onLocalLog(join(path, 'local'), readDiskTables),
    ])
    assert.deepEqual(others, [contents, contents])
    return contents
  },
}
