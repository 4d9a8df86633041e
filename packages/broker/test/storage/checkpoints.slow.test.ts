import { cpSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import t, { type Test } from 'tap'
import type { Disk } from '../../src/records/storage/files/disk.ts'
import { FileStorage } from '../../src/records/storage/files/file-storage.ts'
import type { Tuning } from '../../src/records/storage/files/tuning.ts'
import { append, batchAt, flipBit, readAll } from '../support/file-storage.ts'
import { onSlowDisk } from '../support/slow-disk.ts'

const names = Array.from({ length: 30 }, (_, index) => `t-${index}`)
const smallJournal = { journalStepBytes: 4_096, maxJournalFileBytes: 65_536 }
const journalsOf = (path: string) => ['journal-0', 'journal-1'].map((name) => readFileSync(join(path, name)))

/** A storage with one batch in each log. A checkpoint of all takes 30 times `syncMs`. */
async function opened(t: Test, syncMs: number, tuning: Partial<Tuning> = {}) {
  const path = join(t.testdir({ storage: {} }), 'storage')
  const slow = onSlowDisk(path, syncMs, tuning)
  const storage = await FileStorage.open(slow.options)
  const logs = await Promise.all(names.map((name) => storage.open(name)))
  await Promise.all(logs.map((log) => append(log, 1)))
  return { ...slow, path, storage, logs }
}

/** The number of batches in each log, and whether a start has any doubt. */
async function contentsOf(path: string) {
  const { options, timed } = onSlowDisk(path, 1)
  const opening = FileStorage.open(options)
  await timed(opening)
  const storage = await opening
  try {
    const counts = new Set<number>()
    for (const name of names) counts.add((await readAll(await storage.open(name))).length)
    return { counts: [...counts], isInDoubt: storage.doubt !== undefined }
  } finally {
    await timed(storage.close())
  }
}

t.test('writes that outrun a checkpoint each wait for a small part of it', async (t) => {
  const { path, storage, logs, timed } = await opened(t, 100, smallJournal)
  const waits: number[] = []
  for (let round = 0; round < 9; round++)
    for (const log of logs) waits.push(await timed(append(log, 1, 1_000)))
  t.equal(Math.max(...waits), 200, 'the longest wait, of a checkpoint of 3,000 ms')
  t.equal(
    storage.writeWaitMs,
    waits.reduce((sum, ms) => sum + ms),
  )
  t.ok(journalsOf(path).every(({ length }) => length <= 2 * smallJournal.maxJournalFileBytes))
  await timed(storage.close())
  t.same(await contentsOf(path), { counts: [10], isInDoubt: false })
})

t.test('no write waits for a wipe, also if the checkpoint of the last one is still running', async (t) => {
  const { path, storage, logs, timed, pass } = await opened(t, 1_000, { journalWipeMs: 10_000 })
  const waits = new Set<number>()
  for (let round = 0; round < 3; round++) {
    await pass(10_000)
    waits.add(await timed(Promise.all(logs.map((log) => append(log, 1)))))
  }
  t.same([...waits], [0])
  await pass(90_000)
  t.notOk(journalsOf(path).some((bytes) => bytes.includes('<')))
  await timed(storage.close())
})

t.test('a wipe reaches the file that is not current, if only writes switch to it', async (t) => {
  const tuning = { ...smallJournal, journalWipeMs: 10_000, tickMs: 10_000 }
  const { path, storage, logs, timed, pass, options } = await opened(t, 10, tuning)
  const write = async (count: number, bytes: number): Promise<void> => {
    await timed(append(logs[0]!, count, bytes))
    await pass(300)
  }
  // This makes a file longer than its later uses.
  await write(1, 70_000)
  await write(100, 1_000)
  await write(1, 1_000)
  t.ok(journalsOf(path).some((bytes) => bytes.includes('<101>')))
  await options.clock.advance(10_000)
  await pass(300)
  for (let writes = 0; writes < 2; writes++) await write(1, 40_000)
  t.notOk(journalsOf(path).some((bytes) => bytes.includes('<101>')))
  await timed(storage.close())
})

t.test('a close abandons its checkpoint after ten seconds, and loses nothing', async (t) => {
  const { path, storage, logs, timed } = await opened(t, 1_000)
  for (const log of logs) await append(log, 1)
  t.equal(await timed(storage.close()), 10_000)
  const copy = (name: string): string => (cpSync(path, path + name, { recursive: true }), path + name)
  const [withoutWitness, damaged, cut] = [copy('-1'), copy('-2'), copy('-3')]
  for (const one of [withoutWitness, damaged]) rmSync(join(one, 'journal+end'))
  t.same(await contentsOf(path), { counts: [2], isInDoubt: false })
  t.same(await contentsOf(withoutWitness), { counts: [2], isInDoubt: false })

  const [journal] = journalsOf(path + '-2')
  const last = journal!.lastIndexOf(batchAt(1).payload)
  flipBit(join(damaged, 'journal-0'), journal!.subarray(last, last + 4_096))
  await t.rejects(
    contentsOf(damaged),
    { code: 'LOG_DAMAGED' },
    'the seal shows that the last write was whole',
  )
  writeFileSync(join(cut, 'journal-0'), journal!.fill(0, last))
  await t.rejects(contentsOf(cut), { code: 'LOG_DAMAGED' }, 'the witness shows it too')
})

t.test('a close abandons a running checkpoint too, and the next start wipes the journal', async (t) => {
  const { path, storage, timed, pass } = await opened(t, 1_000, { journalWipeMs: 2_000 })
  await pass(2_000)
  t.equal(await timed(storage.close()), 10_000)
  t.ok(journalsOf(path)[0]!.includes('<0>'))
  const next = onSlowDisk(path, 100, { journalWipeMs: 10_000 })
  const restarted = await FileStorage.open(next.options)
  await next.pass(8_000)
  t.notOk(journalsOf(path).some((bytes) => bytes.includes('<0>')))
  await next.timed(restarted.close())
  t.same(await contentsOf(path), { counts: [1], isInDoubt: false })
})

t.test('a close completes its checkpoint if the journal has been removed', async (t) => {
  const { path, storage, timed } = await opened(t, 1_000)
  rmSync(join(path, 'journal-0'))
  t.equal(await timed(storage.close()), 30_000)
  t.same(await contentsOf(path), { counts: [1], isInDoubt: false })
})

for (const fails of [false, true])
  t.test(`one sync names the directories of many logs${fails ? ', and is not repeated' : ''}`, async (t) => {
    const path = t.testdir()
    const { options, timed, pass } = onSlowDisk(path, 100)
    const calls: string[] = []
    let isCounting = false
    const disk: Disk = {
      ...options.disk,
      open: (name, mode) => (
        isCounting && /catalog/.test(name) && calls.push('commit'),
        options.disk.open(name, mode)
      ),
      async syncDirectory(name) {
        if (isCounting && name === path && calls.push('sync') && fails) throw new Error('EIO')
      },
    }
    const storage = await FileStorage.open({ ...options, disk })
    for (const name of names) await append(await storage.open(name), 1)
    await pass(1_000)
    isCounting = true
    await timed(storage.close())
    t.same(calls, fails ? ['sync'] : ['sync', 'commit', 'commit'])
    t.same(await contentsOf(path), { counts: [1], isInDoubt: false })
  })

t.test('thousands of logs wait for their checkpoint, which leaves a thread to the journal', async (t) => {
  const path = t.testdir()
  const { options, timed, pass } = onSlowDisk(path, 1_000)
  let [syncs, mostSyncs] = [0, 0]
  const disk: Disk = {
    ...options.disk,
    async open(name, mode) {
      const file = await options.disk.open(name, mode)
      const sync = (): Promise<void> => {
        mostSyncs = Math.max(mostSyncs, ++syncs)
        return file.sync().finally(() => syncs--)
      }
      return /\.(log|side)$/.test(name) ? { ...file, sync } : file
    },
  }
  const storage = await FileStorage.open({ ...options, disk })
  await Promise.all(Array.from({ length: 2_001 }, async (_, at) => append(await storage.open(`t-${at}`), 1)))
  await pass(3_000)
  t.notOk(readdirSync(path).some((name) => name.startsWith('t-')))
  await timed(storage.close())
  t.equal(mostSyncs, 3)
})

t.test('the first batches after a start resume an abandoned checkpoint', async (t) => {
  const tuning = { ...smallJournal, journalBytesPerLog: 0, closeMs: 100 }
  const { path, storage, logs, timed } = await opened(t, 100, tuning)
  for (let round = 0; round < 2; round++) for (const log of logs) await timed(append(log, 1, 1_000))
  await timed(storage.close())
  const next = onSlowDisk(path, 100, tuning)
  const restarted = await FileStorage.open(next.options)
  const reopened = await Promise.all(names.map((name) => restarted.open(name)))
  const waits: number[] = []
  for (let round = 0; round < 3; round++)
    for (const log of reopened) waits.push(await next.timed(append(log, 1, 1_000)))
  t.equal(Math.max(...waits), 400, 'the longest wait, of a checkpoint of 3,000 ms')
  await next.timed(restarted.close())
})
