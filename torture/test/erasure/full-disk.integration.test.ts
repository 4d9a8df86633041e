import { statfsSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { errorCode, silentLogger } from '@quorate/base'
import { command, event, openStore } from '@quorate/store'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { memoryDisk } from '../../log/small-disk.ts'

const mebibyte = 2 ** 20
/** The log records its progress for a second after a write, and stops if even that fails. */
const lastBytes = 65_536
const full = { code: 'STORE_DISK_FULL' }
const Noted = event(
  1,
  { id: z.int(), text: z.string() },
  { tags: ({ id }) => [id % 100 === 0 ? 'few' : 'most'], tagsVersion: 1 },
)
const definition = {
  Noted,
  noteHundred: command({ Noted }, {}, (tx) => {
    for (let id = 0; id < 100; id++) tx.Noted({ id, text: 'x'.repeat(2_000) })
  }),
  forget: command({}, {}, () => undefined),
}

/** Runs `body` with a store on a file system of its own. Only root can mount one. */
function onSmallDisk(
  name: string,
  body: (t: Test, parts: Awaited<ReturnType<typeof partsOn>>) => Promise<void>,
) {
  t.test(name, async (t) => {
    const disk = memoryDisk(t.testdir(), 160 * mebibyte)
    if (disk === undefined) return void t.pass('cannot mount a tmpfs', { skip: true })
    await using stack = new AsyncDisposableStack()
    stack.defer(() => disk.remove())
    await body(t, await partsOn(disk, stack))
  })
}

async function partsOn(disk: NonNullable<ReturnType<typeof memoryDisk>>, stack: AsyncDisposableStack) {
  const gauges = new Map<string, number>()
  const errors: string[] = []
  let onGauge: ((name: string, value: number) => void) | undefined
  const set = (name: string, value: number): void => (gauges.set(name, value), onGauge?.(name, value))
  const metrics = { add() {}, record() {}, set }
  const options = {
    path: `${disk.folder}/store`,
    history: 'permanent',
    // The search of an erasure may take half of this, and is slow on a busy machine.
    commandTimeoutMs: 60_000,
    logger: { ...silentLogger, error: (_: unknown, message: string) => void errors.push(message) },
    metrics,
  } as const
  const open = async () => stack.use(await openStore(definition, options))
  const untilFull = (isFull: boolean) =>
    until(() => gauges.get('store_disk_full') === Number(isFull), { timeoutMs: 10_000 })
  const parts = {
    untilFull,
    store: await open(),
    gauges,
    errors,
    reopen: async () => void (await parts.store.close(), (parts.store = await open())),
    write: () => parts.store.execute.noteHundred({}),
    erase: (tag: string) => parts.store.execute.forget({}, { erase: { tags: [tag] } }),
    count: async () => (await Array.fromAsync(parts.store.events(), ({ offset }) => offset)).length,
    freeBytes: () => statfsSync(disk.folder).bavail * statfsSync(disk.folder).bsize,
    /** Another program takes all but `bytes`. */
    async fill(bytes: number) {
      disk.fill(process.pid, bytes)
      await untilFull(true)
    },
    /** The same, at the moment when a gauge is set. */
    fillWhen: (gauge: string, isReached: (value: number) => boolean, bytes: number) =>
      new Promise((resolve) => {
        onGauge = (name, value) => {
          if (name !== gauge || !isReached(value)) return
          onGauge = undefined
          resolve(parts.fill(bytes))
        }
      }),
    async free() {
      disk.free(process.pid)
      await untilFull(false)
    },
  }
  return parts
}

onSmallDisk(
  'a store that has filled its disk reads, opens again, and makes room with a purge',
  async (t, parts) => {
    let hundreds = 0
    while (parts.gauges.get('store_disk_full') !== 1) {
      const outcome = await parts.write().then(() => 'written', errorCode)
      if (outcome === 'written') hundreds += 1
      else t.equal(outcome, full.code)
    }
    t.equal(await parts.count(), 100 * hundreds)
    await parts.reopen()
    t.equal(await parts.count(), 100 * hundreds)
    await t.rejects(parts.store.purge(), {
      code: 'STORE_PURGE_INCOMPLETE',
      message: /MiB of free disk space/,
    })
    await parts.erase('most')
    await parts.store.purge()
    await parts.untilFull(false)
    await parts.write()
    t.equal(await parts.count(), hundreds + 100)
  },
)

onSmallDisk(
  'on a disk that another program has filled, a store reads, refuses every write, and resumes',
  async (t, parts) => {
    await parts.write()
    await parts.fill(lastBytes)
    // The index would have been flushed by now.
    await sleep(2_000)
    t.equal(await parts.count(), 100)
    await t.rejects(parts.write(), { ...full, message: /Enlarge the disk/ })
    await t.rejects(parts.erase('few'), { ...full, message: /Enlarge the disk or delete other files$/ })
    await t.rejects(parts.store.purge(), full)
    await parts.free()
    await parts.write()
    await parts.reopen()
    t.equal(await parts.count(), 200)
    t.same(parts.errors, [])
  },
)

// Just above what a purge must leave, and below what the log must. An import that is in flight still has to fit.
for (const leftBytes of [34 * mebibyte, 12 * mebibyte])
  onSmallDisk(
    `a purge waits when ${leftBytes / mebibyte} MiB are left in its middle, and resumes`,
    async (t, parts) => {
      for (let count = 0; count < 60; count++) await parts.write()
      await parts.erase('few')
      const purging = t.rejects(parts.store.purge(), { code: 'STORE_PURGE_INCOMPLETE' })
      await parts.fillWhen(
        'store_rewrite_remaining',
        (remaining) => remaining > 0 && remaining < 5_900,
        leftBytes,
      )
      await purging
      t.ok(parts.freeBytes() >= leftBytes - 10 * mebibyte)
      await t.rejects(parts.store.purge(), { code: 'STORE_PURGE_INCOMPLETE' })
      await t.rejects(parts.write(), full)
      t.equal(await parts.count(), 5_940)
      await parts.free()
      await parts.store.purge()
      await parts.write()
      await parts.reopen()
      t.equal(await parts.count(), 6_040)
    },
  )
