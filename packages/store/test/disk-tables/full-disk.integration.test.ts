// Virtual time.
import { statfsSync } from 'node:fs'
import { until } from '@quorate/testkit'
import t from 'tap'
import { z } from 'zod'
import { backupStore, openStore, projection, restoreStore, table } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { DiskFiles } from '../../src/sorted-files/disk-files.ts'
import { threeNodes } from '../support/three-nodes.ts'
import { catalogue, fill, observed, rowsOf } from './catalogue.ts'

const [onDisk, inMemory] = [catalogue(), catalogue({})]
const { options } = observed()
const full = { code: 'STORE_DISK_FULL' }
const succeeds = (call: Promise<unknown>) =>
  call.then(
    () => true,
    () => false,
  )

/** Fails the writes of the files whose names start with `prefix`, until `restore`. */
function withoutRoom(t: Any, prefix: string) {
  const { write } = DiskFiles.prototype as Any
  return t.capture(
    DiskFiles.prototype,
    'write',
    function (this: DiskFiles, name: string, at: number, bytes: Uint8Array) {
      if (!name.startsWith(prefix)) return write.call(this, name, at, bytes)
      return Promise.reject(Object.assign(new Error('no space'), { code: 'ENOSPC' }))
    },
  )
}

async function withFollowerOnDisk(t: Any) {
  const nodes = await threeNodes(t)
  await nodes.openAll(inMemory)
  await nodes.open(1, onDisk, options)
  await fill(nodes.node(3), 0, 100)
  await nodes.node(1).barrier()
  return nodes
}

t.test('a follower that cannot write its tables stops, and has every row after a restart', async (t) => {
  const nodes = await withFollowerOnDisk(t)
  const room = withoutRoom(t, 'store')
  await fill(nodes.node(3), 100, 1_000)
  t.match(await nodes.node(1).failed, full)
  room.restore()
  const again = await nodes.open(1, onDisk, options)
  await again.barrier()
  t.strictSame([...again.image.files], rowsOf(0, 1_000))
})

t.test('a purge names a member that cannot write its tables, and ends once it can', async (t) => {
  const nodes = await withFollowerOnDisk(t)
  await nodes.node(1).snapshot()
  const room = withoutRoom(t, 'store')
  await nodes.node(3).execute.remove({ id: 1 })
  const incomplete = {
    code: 'STORE_PURGE_INCOMPLETE',
    message: /node 1.*no space/,
    details: { members: [1] },
  }
  await t.rejects(nodes.node(3).purge(), incomplete)
  room.restore()
  await until(() => succeeds(nodes.node(3).purge()))
})

t.test('a restore fails if its tables do not fit', async (t) => {
  const path = t.testdir()
  await using store: Any = await openStore(inMemory, { path: `${path}/source` })
  await fill(store, 0, 2_000, 'x'.repeat(2_000))
  await backupStore(store, `${path}/backup`)
  const restore = (): Promise<Any> =>
    restoreStore(onDisk, `${path}/backup`, { path: `${path}/target`, ...options })
  const room = withoutRoom(t, 'store')
  await t.rejects(restore(), { message: /cannot write the files of the tables: no space/ })
  room.restore()
  // The log may have the whole state already.
  await using restored = await restore().catch(() => openStore(onDisk, { path: `${path}/target` }))
  t.equal(restored.image.files.size, 2_000)
})

t.test(
  '`reached` fails while a projection cannot write its tables, and the projection then continues',
  async (t) => {
    const ids = table(1, { id: z.int() }, { key: 'id', storage: 'disk' })
    const grown = projection(
      'grown',
      inMemory,
      { ids },
      { Grown: (tx: Any, { data }: Any) => tx.ids.set(data) },
    )
    await using store: Any = await openStore(inMemory, {
      path: t.testdir(),
      history: 'permanent',
      ...options,
    })
    await using running = await store.project(grown)
    const room = withoutRoom(t, 'projection')
    const grow = async () => {
      const { size } = store.image.files
      await Promise.all(Array.from({ length: 100 }, (_, i) => store.execute.grow({ id: size + i })))
      await running.reached(store.offset)
    }
    await t.rejects(async () => {
      for (let round = 0; round < 20; round++) await grow()
    }, full)
    room.restore()
    await until(() => succeeds(running.reached(store.offset)))
    t.equal(running.image.ids.size, store.image.files.size)
  },
)

t.test('checkpoints go on down to a third of minFreeBytes', async (t) => {
  const path = t.testdir()
  {
    await using store: Any = await openStore(inMemory, { path })
    await fill(store, 0, 1_000)
  }
  const { bavail, bsize } = statfsSync(path)
  await using store: Any = await openStore(onDisk, {
    path,
    ...options,
    minFreeBytes: Math.ceil(2.45 * bavail * bsize),
  })
  await t.resolves(store.snapshot())
  t.strictSame([...store.image.files], rowsOf(0, 1_000))
})
