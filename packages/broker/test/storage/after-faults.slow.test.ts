import { cpSync, existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { openPartitionStorage, salvagePartitionStorage } from '../../src/index.ts'
import { decodeCheckpoint, encodeCheckpoint } from '../../src/records/partition/checkpoint.ts'
import { type Disk, systemDisk } from '../../src/records/storage/files/disk.ts'
import { FileStorage } from '../../src/records/storage/files/file-storage.ts'
import {
  append,
  batchAt,
  bytesIn,
  filesOf,
  flipBit,
  readAll,
  storageOptions,
  witnessed,
} from '../support/file-storage.ts'

const first = '00000000000000000000'
const small = { chunkBytes: 300, flushBytes: 1_000, minSegmentBytes: 4_000 }
const all = (length: number) => Array.from({ length }, (_, offset) => batchAt(offset))
const coded = (code: string) => Object.assign(new Error(code), { code })
const contentsOf = (path: string) => filesOf(path).map((file) => [file, readFileSync(file, 'base64')])
const soon = { timeoutMs: 10_000 }

/** The disk of this machine, but `fault` can fail the opening of a segment file. */
function failingToOpen(fault: (mode: string) => string | undefined): Disk {
  return {
    ...systemDisk,
    async open(path, mode) {
      const code = /\.(log|side)$/.test(path) ? fault(mode) : undefined
      if (code !== undefined) throw coded(code)
      return systemDisk.open(path, mode)
    },
  }
}

/** A killed storage whose log `t-0` has 40 batches. The catalog has the first `closedAt`, and the journal the others. */
async function killed(t: Test, { closedAt = 5, isFlushed = true, checkpoint = Uint8Array.of() } = {}) {
  const [source, path] = [join(t.testdir({ source: {} }), 'source'), join(t.testdirName, 'copy')]
  const options = storageOptions(source)
  {
    await using storage = await FileStorage.open(options)
    await append(await storage.open('t-0'), closedAt)
  }
  await using storage = await FileStorage.open(options)
  const log = await storage.open('t-0')
  while (log.endOffset < 40) await append(log, 1)
  if (checkpoint.length > 0) await log.write({ checkpoint })
  if (isFlushed) await storage.stored('t-0').flush()
  await witnessed()
  cpSync(source, path, { recursive: true })
  return path
}

/** Zeroes the journal from inside the batch `from` up to inside the batch `to`, or to the end. */
function zero(path: string, from: number, to?: number): void {
  const bytes = readFileSync(join(path, 'journal-0'))
  bytes.fill(0, bytes.indexOf(`<${from}>`), to === undefined ? undefined : bytes.indexOf(`<${to}>`) + 1)
  writeFileSync(join(path, 'journal-0'), bytes)
}

async function batchesIn(path: string, name = 't-0') {
  await using storage = await openPartitionStorage({ path })
  return await readAll(await storage.open(name))
}

for (const call of ['sync', Symbol.asyncDispose] as const)
  t.test(
    `the journal is kept after ENOSPC from ${String(call)}, which drops the unsynced bytes`,
    async (t) => {
      let hasFailed = false
      const syncedBytes = new Map<string, number>()
      const disk: Disk = {
        ...systemDisk,
        async open(path, mode) {
          const file = await systemDisk.open(path, mode)
          const fail = async () => {
            const fails = !hasFailed && path.endsWith('.log')
            hasFailed ||= fails
            const from = syncedBytes.get(path) ?? 0
            if (fails && mode !== 'read') await file.write(from, [Buffer.alloc((await file.size()) - from)])
            await file[call]()
            if (fails) throw coded('ENOSPC')
          }
          const sync = async () => {
            syncedBytes.set(path, await file.size())
            await file.sync()
          }
          return { ...file, sync, [call]: fail }
        },
      }
      const tuning = { ...small, journalStepBytes: 8_192, maxJournalFileBytes: 8_192, maxOpenFiles: 2 }
      const path = t.testdir()
      let endOffset = 0
      {
        await using storage = await FileStorage.open(storageOptions(path, tuning, { disk }))
        const log = await storage.open('t-0')
        const write = async () => {
          for (; endOffset < 300; endOffset++) await append(log, 1)
        }
        await t.rejects(write(), { code: 'LOG_FAILED' })
      }
      await using storage = await FileStorage.open(storageOptions(path, tuning))
      t.same(await readAll(await storage.open('t-0')), all(endOffset))
    },
  )

t.test('batches that vanish while their file is closed are copied from the journal', async (t) => {
  const path = t.testdir()
  {
    await using storage = await FileStorage.open(storageOptions(path, { maxOpenFiles: 1 }))
    await append(await storage.open('t-0'), 10)
    await storage.stored('t-0').flush()
    flipBit(join(path, 't-0', `${first}.log`), '<7>')
  }
  t.match(await salvagePartitionStorage({ path }), [{ isDamaged: true, lost: { length: 0 } }])
  t.same(await batchesIn(path), all(10))
})

t.test('a lost end of the journal is damage, if the witness or a segment shows it', async (t) => {
  for (const evidence of ['witness', 'segment'])
    for (const damage of [
      (path: string) => zero(path, 30),
      (path: string) => flipBit(join(path, 'journal-0'), '<39>'),
    ])
      await t.test(evidence, async (t) => {
        const path = await killed(t, { isFlushed: evidence === 'segment' })
        if (evidence === 'segment') rmSync(join(path, 'journal+end'), { force: true })
        damage(path)
        await t.rejects(batchesIn(path), { code: 'LOG_DAMAGED' })
      })
})

t.test('a discarded last write leaves a doubt until the broker clears it', async (t) => {
  const path = await killed(t, { isFlushed: false })
  rmSync(join(path, 'journal+end'), { force: true })
  flipBit(join(path, 'journal-0'), '<39>')
  t.same(await batchesIn(path), all(39))
  for (const isInDoubt of [true, false]) {
    await using storage = await openPartitionStorage({ path })
    t.equal(storage.doubt !== undefined, isInDoubt)
    await storage.doubt?.clear()
  }
})

for (const [what, closedAt, damage] of [
  ['deleted', 5, (path: string) => ['journal-0', 'journal-1'].map((name) => rmSync(join(path, name)))],
  ['zeroed in the middle', 5, (path: string) => zero(path, 20, 24)],
  ['changed in one bit', 0, (path: string) => flipBit(join(path, 'journal-0'), '<20>')],
] as const)
  t.test(`a salvage takes from the segment what is lost from a journal that was ${what}`, async (t) => {
    const path = await killed(t, { closedAt })
    damage(path)
    const [before, segment] = [contentsOf(path), contentsOf(join(path, 't-0'))]
    const report = [
      { name: 't-0', startOffset: 0, endOffset: 40, isDamaged: true, lost: [], mayHaveLostMore: true },
    ]
    t.strictSame(await salvagePartitionStorage({ path, dryRun: true }), report)
    t.ok(String(contentsOf(path)) === String(before), 'a dry run writes nothing')
    await t.rejects(batchesIn(path), { code: 'LOG_DAMAGED' })
    t.same(
      contentsOf(join(path, 't-0')).filter(([file]) => file!.includes(`${first}.log`)),
      segment.slice(0, 1),
      'a start keeps the segment',
    )
    t.strictSame(await salvagePartitionStorage({ path }), report)
    t.same(await batchesIn(path), all(40))
  })

t.test('a salvage names the offsets that only a checkpoint shows, and they are not reused', async (t) => {
  const checkpoint = Uint8Array.from(
    encodeCheckpoint({ ...decodeCheckpoint(undefined), offset: 40, highWatermark: 40 }),
  )
  const path = await killed(t, { isFlushed: false, checkpoint })
  zero(path, 37, 39)
  t.match(await salvagePartitionStorage({ path }), [{ endOffset: 40, lost: [{ from: 37, to: 40 }] }])
})

t.test('a log can be salvaged again while it has the mark of an earlier salvage', async (t) => {
  const path = await killed(t)
  for (const round of [1, 2]) {
    rmSync(join(path, 'journal-0'))
    // Without the mark of a clean close, as after a crash.
    for (const name of ['catalog-0', 'catalog-1'])
      writeFileSync(
        join(path, name),
        readFileSync(join(path, name)).subarray(0, round === 2 ? -1 : undefined),
      )
    t.match(await salvagePartitionStorage({ path }), [
      { name: 't-0', isDamaged: true, endOffset: 40 },
      ...(round === 2 ? [{ name: 't-0.salvaged-1', endOffset: 0 }] : []),
    ])
  }
})

t.test('a permission error is reported with its remedy, and leaves no mark', async (t) => {
  const path = await killed(t)
  {
    const disk = failingToOpen((mode) => (mode === 'read' ? undefined : 'EACCES'))
    await using storage = await FileStorage.open(storageOptions(path, {}, { disk }))
    await t.rejects(storage.open('t-0'), { code: 'LOG_NOT_WRITABLE', message: /ownership/ })
  }
  t.same(await batchesIn(path), all(40))
})

t.test('a rewrite that lacks file descriptors is tried again', async (t) => {
  const path = await killed(t)
  await batchesIn(path)
  let failures = 0
  const disk = failingToOpen(() => (failures > 0 && failures-- ? 'EMFILE' : undefined))
  const options = storageOptions(path, { trimMs: 0, maxOpenFiles: 1 }, { disk })
  await using storage = await FileStorage.open(options)
  const log = await storage.open('t-0')
  await log.setStartOffset(3)
  failures = 3
  await until(
    () => options.clock.advance(1_000).then(() => !existsSync(join(path, 't-0', `${first}.log`))),
    soon,
  )
  await append(log, 1)
  t.same(await readAll(log), all(41).slice(3))
})

t.test('the batches that were written to a removed directory are copied from the journal', async (t) => {
  const path = await killed(t)
  await batchesIn(path)
  {
    await using storage = await openPartitionStorage({ path })
    const log = await storage.open('t-0')
    await append(log, 5)
    await until(() => readFileSync(join(path, 't-0', `${first}.log`)).includes('<44>'), soon)
    rmSync(join(path, 't-0'), { recursive: true })
    await append(log, 5)
  }
  t.match(await salvagePartitionStorage({ path }), [{ endOffset: 50, lost: [{ from: 0, to: 40 }] }])
  t.same((await batchesIn(path)).slice(-10), all(50).slice(40))
})

t.test('a storage whose journal and catalog are removed saves their contents, and stops', async (t) => {
  const options = storageOptions(t.testdir())
  {
    await using storage = await FileStorage.open(options)
    const log = await storage.open('t-0')
    await append(log, 5)
    for (const name of ['journal-0', 'catalog-0', 'catalog-1']) rmSync(join(options.path, name))
    await options.clock.advance(1_000)
    await until(() => existsSync(join(options.path, 'catalog-1')), soon)
    await t.rejects(append(log, 1), { code: 'LOG_FAILED', message: /journal has been removed/ })
  }
  t.same(await batchesIn(options.path), all(5))
})

t.test('a deletion keeps the files that the storage did not create', async (t) => {
  const path = await killed(t)
  writeFileSync(join(path, 't-0', 'notes.txt'), '')
  await using storage = await openPartitionStorage({ path })
  await storage.delete('t-0')
  t.same(readdirSync(join(path, 't-0+deleted-1')), ['notes.txt'])
})

t.test('inodes have a reserve, and a rewrite must fit beyond that of the bytes', async (t) => {
  const room = { freeBytes: 1e9, inodes: { free: 100, total: 120 } }
  const options = storageOptions(
    t.testdir(),
    {},
    { minFreeBytes: 1e6, disk: { ...systemDisk, space: async () => structuredClone(room) } },
  )
  await using storage = await FileStorage.open(options)
  const log = await storage.open('t-0')
  await append(log, 10, 10_000)
  await options.clock.advance(1_000)
  await until(() => existsSync(join(options.path, 't-0')) && bytesIn(join(options.path, 't-0')) > 1e5, soon)
  room.freeBytes = 1e6 + 50_000
  await until(async () => !(await storage.space()).isFull, soon)
  await t.rejects(log.replace([batchAt(0)]), { code: 'LOG_DISK_FULL' })
  await append(log, 1)
  room.inodes.free = 30
  await options.clock.advance(1_000)
  await t.rejects(append(log, 1), { code: 'LOG_DISK_FULL', message: /inodes/ })
})

t.test('every name that version 1 accepted opens', async (t) => {
  const path = t.testdir()
  const names = ['', '注文'.repeat(15), `${'注文'.repeat(15)}2`, 'journal+end']
  {
    await using storage = await openPartitionStorage({ path })
    for (const [index, name] of names.entries()) await append(await storage.open(name), index + 1)
  }
  for (const [index, name] of names.entries()) t.same(await batchesIn(path, name), all(index + 1))
})

t.test(
  'a witness that release 0.4 did not advance during a rollback causes no doubt, and catches up',
  async (t) => {
    const path = await killed(t, { isFlushed: false })
    const witness = join(path, 'journal+end')
    const stale = readFileSync(witness)
    const [rolledBack, upgraded] = [`${path}-1`, `${path}-2`]
    for (const [from, to, endOffset] of [
      [path, rolledBack, 50],
      [rolledBack, upgraded, 60],
    ] as const) {
      await using storage = await FileStorage.open(storageOptions(from))
      t.equal(storage.doubt, undefined)
      const log = await storage.open('t-0')
      while (log.endOffset < endOffset) await append(log, 1)
      t.same(await readAll(log), all(endOffset))
      await setTimeout(50)
      cpSync(from, to, { recursive: true })
      if (to === rolledBack) writeFileSync(join(to, 'journal+end'), stale)
    }
    zero(upgraded, 55)
    await t.rejects(batchesIn(upgraded), { code: 'LOG_DAMAGED' })
  },
)

t.test('the witness keeps its bytes', async (t) => {
  const found = readFileSync(join(await killed(t), 'journal+end'), 'hex')
  const fixture = new URL('../fixtures/1/witness.hex', import.meta.url)
  if (process.env['REWRITE'] === '1') writeFileSync(fixture, `${found}\n`)
  t.equal(found, readFileSync(fixture, 'utf8').trim())
})

t.test('files that an earlier process removed do not come back after a checkpoint', async (t) => {
  const path = await killed(t)
  const [directory, restarted, cut] = [join(path, 't-0'), `${path}-restarted`, `${path}-cut`]
  {
    await using storage = await FileStorage.open(storageOptions(path))
    const log = await storage.open('t-0')
    await storage.stored('t-0').settle()
    cpSync(directory, join(cut, 't-0'), { recursive: true })
    await log.reset(7, Uint8Array.of())
    cpSync(path, restarted, { recursive: true })
  }
  const disk: Disk = {
    ...systemDisk,
    async syncDirectory(synced) {
      // Until now, a power cut brings the removed files back.
      if (synced.endsWith('t-0')) rmSync(join(cut, 't-0'), { recursive: true, force: true })
    },
  }
  await (await FileStorage.open(storageOptions(restarted, {}, { disk }))).close()
  await using _running = await FileStorage.open(storageOptions(restarted, {}, { disk }))
  cpSync(restarted, cut, { recursive: true })
  t.match(await salvagePartitionStorage({ path: cut }), [{ endOffset: 7, isDamaged: false }])
})

t.test('without the side file, a wrong offset or epoch costs only its own batch', async (t) => {
  const source = await killed(t)
  await batchesIn(source)
  const [offsetByte, epochByte] = [7, 15]
  for (const [offset, position, bit] of [
    [3, offsetByte - 1, 16],
    [0, offsetByte, 1],
    [1, offsetByte, 1],
    [2, offsetByte, 1],
    [33, offsetByte, 32],
    [38, offsetByte, 1],
    [3, epochByte, 1],
    [38, epochByte, 1],
  ] as const) {
    const path = `${source}-${offset}-${position}`
    await witnessed()
    cpSync(source, path, { recursive: true })
    rmSync(join(path, 't-0', `${first}.side`))
    const bytes = readFileSync(join(path, 't-0', `${first}.log`))
    bytes[bytes.indexOf(batchAt(offset).payload) + position]! ^= bit
    writeFileSync(join(path, 't-0', `${first}.log`), bytes)
    t.same((await salvagePartitionStorage({ path }))[0]!.lost, [{ from: offset, to: offset + 1 }])
    t.same((await batchesIn(path)).toSpliced(offset, 1), all(40).toSpliced(offset, 1))
  }
})

for (const [what, flushedAt, startsFirst] of [
  ['follow the segment', 5, false],
  ['overlap the segment', 7, false],
  ['a start has found', 5, true],
] as const)
  t.test(
    `without the catalogs, journaled batches that ${what} are kept, and their offsets are not reused`,
    async (t) => {
      const [source, path] = [join(t.testdir({ source: {} }), 'source'), join(t.testdirName, 'copy')]
      {
        await using storage = await FileStorage.open(storageOptions(source))
        await append(await storage.open('t-0'), 5)
        await append(await storage.open('idle-0'), 4, 30)
      }
      await using storage = await FileStorage.open(storageOptions(source))
      const log = await storage.open('t-0')
      if (flushedAt > 5) await append(log, flushedAt - 5)
      await storage.stored('t-0').flush()
      await append(log, 10 - flushedAt)
      await append(await storage.open('new-0'), 3)
      await witnessed()
      cpSync(source, path, { recursive: true })
      for (const name of ['catalog-0', 'catalog-1']) rmSync(join(path, name))
      if (startsFirst) await t.rejects(batchesIn(path), { code: 'LOG_DAMAGED' })
      const dryRun = await salvagePartitionStorage({ path, dryRun: true })
      const reports = await salvagePartitionStorage({ path })
      t.strictSame(reports, dryRun)
      t.same(
        reports.map(({ name, endOffset, lost }) => [name.replace(/\.\d+$/, ''), endOffset, lost]),
        [
          ['t-0', 10, [{ from: flushedAt, to: 10 }]],
          ['new-0', 3, []],
          ['idle-0', 4, []],
          ['unnamed', 10, []],
        ],
      )
      t.same(
        [await batchesIn(path, 'new-0'), await batchesIn(path, reports[3]!.name)],
        [all(3), all(10).slice(5)],
      )
    },
  )

for (const [where, isListed] of [
  ['inside a segment', false],
  ['across the end of a listed segment', true],
] as const)
  t.test(`a salvage keeps the batches after a lost truncation ${where}`, async (t) => {
    const [source, path] = [join(t.testdir({ source: {} }), 'source'), join(t.testdirName, 'copy')]
    const options = storageOptions(source, isListed ? { maxSideBytes: 1 } : {})
    await using storage = await FileStorage.open(options)
    const log = await storage.open('t-0')
    for (const count of [3, 1, 3]) {
      await append(log, count)
      if (isListed) await storage.repair(() => storage.stored('t-0').settle())
    }
    const journal = readFileSync(join(source, 'journal-0'))
    const added = [batchAt(3, { count: 2, epoch: 1 }), batchAt(5, { count: 2, epoch: 1 })]
    await log.write({ truncateTo: 3, batches: added })
    await storage.stored('t-0').flush()
    await witnessed()
    cpSync(source, path, { recursive: true })
    writeFileSync(join(path, 'journal-0'), journal)
    t.same((await salvagePartitionStorage({ path }))[0]!.lost, [])
    t.same(await batchesIn(path), [...all(3), ...added])
  })
