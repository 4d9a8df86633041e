// Own process: it replaces functions of built-in modules.
import { readdirSync, statSync } from 'node:fs'
import fs from 'node:fs/promises'
import { syncBuiltinESMExports } from 'node:module'
import { systemClock } from '@quorate/base'
import { until } from '@quorate/testkit'
import t from 'tap'
import { z } from 'zod'
import { RangeEntries } from '../../src/disk-tables/cursors.ts'
import { command, openStore, projection, table } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { DiskFiles } from '../../src/sorted-files/disk-files.ts'
import { catalogue, fill, observed } from './catalogue.ts'

const fields = { queue: z.int(), id: z.int(), body: z.string() }
const jobs = table(1, fields, { key: ['queue', 'id'], index: ['id'], storage: 'disk' })
const other = table(2, fields, { key: 'id', storage: 'disk' })
const range = { queue: z.int().default(0), from: z.int(), to: z.int(), bytes: z.int().default(1) }
const each = (write: (tx: Any, row: Any) => unknown) =>
  command({ jobs, other }, range, (tx, { queue, from, to, bytes }) => {
    for (let id = from; id < to; id++) write(tx, { queue, id, body: 'x'.repeat(bytes) })
  })
const queues = {
  jobs,
  other,
  add: each((tx, row) => tx.jobs.set(row)),
  addOther: each((tx, row) => tx.other.set(row)),
  remove: each((tx, { queue, id }) => tx.jobs.delete([queue, id])),
  take: command({ jobs }, { queue: z.int().default(0), skip: z.int().default(0) }, (tx, { queue, skip }) => {
    const job = [...tx.jobs.range({ from: [queue], to: [queue + 1], limit: skip + 1 })].at(-1)!
    tx.jobs.delete([queue, job.id])
    return job.id
  }),
}

/** Its timers of a second or more run twenty times as fast. */
const clock = {
  ...systemClock,
  now: () => systemClock.now() + skippedMs,
  setTimer: (ms: number, run: () => void) =>
    ms < 1_000 || ms > 5_000
      ? systemClock.setTimer(ms, run)
      : systemClock.setTimer(ms / 20, () => ((skippedMs += ms / 10), run())),
}
let skippedMs = 0
const root = t.testdir()
let stores = 0

async function open(options: object = {}, definition: Any = queues) {
  const [path, { seen, options: observing }] = [`${root}/${++stores}`, observed()]
  const { metrics, logger } = observing
  const store: Any = await openStore(definition, {
    path,
    metrics,
    logger,
    commandTimeoutMs: 600_000,
    ...options,
  })
  const bytes = () =>
    readdirSync(`${path}/table-files`).reduce(
      (sum, name) => sum + (statSync(`${path}/table-files/${name}`, { throwIfNoEntry: false })?.size ?? 0),
      0,
    )
  return { store, seen, bytes, [Symbol.asyncDispose]: () => store.close() }
}

/** How many entries the scans of `read` pass. */
async function passedBy(read: () => unknown): Promise<number> {
  const { next } = RangeEntries.prototype as Any
  let count = 0
  RangeEntries.prototype.next = function () {
    return (count++, next.call(this))
  }
  await read()
  RangeEntries.prototype.next = next
  return count
}

t.test('a read passes a run of deleted rows once, wherever it is', async (t) => {
  await using opened = await open()
  const [{ store }, { add, addOther, remove, take }] = [opened, opened.store.execute]
  // The other table keeps the tombstones from being merged away.
  await addOther({ from: 0, to: 1_000, bytes: 4_000 })
  for (let queue = 0; queue < 8; queue++) await add({ queue, from: 0, to: 600 })
  await store.snapshot()
  for (let queue = 0; queue < 8; queue++) await remove({ queue, from: Number(queue === 0), to: 500 })
  const uses: Record<string, (round: number) => Promise<unknown>> = {
    'a stuck head': async (round) => t.equal(await take({ skip: 1 }), 500 + round),
    'urgent jobs': async (round) => {
      await add({ queue: 1, from: 100 + round, to: 101 + round })
      t.same([await take({ queue: 1 }), await take({ queue: 1 })], [100 + round, 500 + round])
    },
    'many queues': async () => {
      for (let queue = 2; queue < 8; queue++) await take({ queue })
    },
    'a scan backwards': async () =>
      t.equal([...store.image.jobs.range({ to: [0, 500], reverse: true })].length, 1),
    'an index': async () => t.ok([...store.image.jobs.by('id').range({ limit: 2 })][1].id >= 500),
  }
  for (const [name, use] of Object.entries(uses)) {
    await use(0)
    const passed = await passedBy(() => use(1).then(() => use(2)))
    t.ok(passed < 200, `${name}: ${passed} entries`)
  }
  const older = store.image
  await remove({ queue: 7, from: 500, to: 599 })
  const read = store.image
  await add({ queue: 7, from: 550, to: 551 })
  const ids = (image: Any) => [...image.jobs.prefix([7])].map(({ id }) => id)
  t.same(ids(read), [599])
  const passed = await passedBy(() => t.same(ids(store.image), [550, 599]))
  t.ok(passed < 50, `what a reader of an earlier image has found serves the newest: ${passed} entries`)
  t.equal(ids(older).length, 97)
})

t.test('a row that is set and deleted between two commits leaves no tombstone', async (t) => {
  await using opened = await open()
  const { store } = opened
  await store.execute.add({ from: 0, to: 500 })
  await store.execute.remove({ from: 0, to: 500 })
  t.equal(await passedBy(() => [store.image.jobs.first(), store.image.jobs.by('id').first()]), 2)
})

t.test(
  'an idle store frees the room of deleted and of shrunken rows, and closes the replaced files',
  async (t) => {
    for (const call of ['remove', 'add']) {
      await using opened = await open({ clock })
      const { store, seen, bytes } = opened
      await store.execute.add({ from: 0, to: 500, bytes: 4_000 })
      await store.snapshot()
      const before = bytes()
      await store.execute[call]({ from: 0, to: 475 })
      await until(() => bytes() < before / 5, { timeoutMs: 20_000 })
      await until(() => seen.held === 0, { timeoutMs: 20_000 })
      t.same([store.image.jobs.size, seen.codes], [call === 'remove' ? 25 : 500, []], call)
    }
  },
)

t.test('a projection frees the room of its deleted rows', async (t) => {
  const rows = table(1, { id: z.int(), body: z.string() }, { key: 'id', storage: 'disk' })
  const definition = catalogue({})
  const Grown = (tx: Any, { data }: Any) => {
    for (let id = 0; id < 500; id++)
      if (data.id === 0) tx.rows.set({ id, body: 'x'.repeat(4_000) })
      else tx.rows.delete(id)
  }
  await using opened = await open({ clock, history: 'permanent', tableCacheBytes: 1_000_000 }, definition)
  const { store, bytes } = opened
  await using _ = await store.project(projection('rows', definition, { rows }, { Grown }))
  await store.execute.grow({ id: 0 })
  await until(() => bytes() > 2_000_000, { timeoutMs: 20_000 })
  await store.execute.grow({ id: 1 })
  await t.resolves(until(() => bytes() < 100_000, { timeoutMs: 30_000 }))
})

t.test('a full disk accepts commands that only delete, and recovers', async (t) => {
  const minFreeBytes = 64 * 2 ** 20
  let free = () => 2 * minFreeBytes
  const statfs = t.capture(fs, 'statfs', async () => ({ bavail: free(), frsize: 1 }))
  syncBuiltinESMExports()
  t.teardown(() => (statfs.restore(), syncBuiltinESMExports()))
  await using opened = await open({ clock, minFreeBytes })
  const { store, seen, bytes } = opened
  await store.execute.add({ from: 0, to: 500, bytes: 4_000 })
  await store.snapshot()
  const capacity = minFreeBytes + bytes() - 500_000
  free = () => capacity - bytes() - seen.held
  await until(() => seen.codes.includes('STORE_DISK_FULL'), { timeoutMs: 20_000 })
  const add = () => store.execute.add({ from: 0, to: 1 })
  await t.rejects(add(), { code: 'STORE_DISK_FULL' })
  await store.execute.remove({ from: 0, to: 475 })
  await until(
    () =>
      add().then(
        () => true,
        () => false,
      ),
    { timeoutMs: 20_000 },
  )
  t.equal(store.image.jobs.size, 26)
  free = () => minFreeBytes / 3.5
  await until(async () => (await store.status()).freeBytes < minFreeBytes / 3, { timeoutMs: 20_000 })
  await t.rejects(
    store.execute.remove({ from: 0, to: 1 }),
    { code: 'STORE_DISK_FULL' },
    'the reserve has an end',
  )
})

t.test('a merge that has failed is tried again on an idle store', async (t) => {
  await using opened = await open({ clock })
  const { store, seen, bytes } = opened
  await store.execute.add({ from: 0, to: 500, bytes: 4_000 })
  await store.snapshot()
  const { write } = DiskFiles.prototype as Any
  const room = t.capture(DiskFiles.prototype, 'write', function (this: DiskFiles, ...args: Any[]) {
    return args[2].length > 90_000 ? Promise.reject(new Error('no space')) : write.apply(this, args)
  })
  await store.execute.remove({ from: 0, to: 400 })
  await until(() => seen.codes.length > 0, { timeoutMs: 20_000 })
  room.restore()
  await t.resolves(until(() => bytes() < 600_000, { timeoutMs: 20_000 }))
})

for (const [reason, remedy] of [
  ['EMFILE', /limit of open files/],
  ['EACCES', /Let the process write/],
] as const)
  t.test(`${reason} is not reported as a full disk`, async (t) => {
    await using opened = await open({ tableCacheBytes: 40_000 }, catalogue())
    t.capture(DiskFiles.prototype, 'write', () =>
      Promise.reject(Object.assign(new Error(reason), { code: reason })),
    )
    const unwritable = { code: 'STORE_TABLE_UNWRITABLE', message: remedy }
    await t.rejects(fill(opened.store, 0, 5_000), unwritable)
    t.match((await opened.store.status()).problems, [unwritable])
  })
