import { randomBytes } from 'node:crypto'
import { readdirSync, readFileSync } from 'node:fs'
import { silentLogger } from '@quorate/base'
import { createLogSet, openLogSet } from '@quorate/log'
import t from 'tap'
import { openPartitionStorage, type PartitionStorage, salvagePartitionStorage } from '../../src/index.ts'
import { batchAt, filesOf, flipBit, readAll } from '../support/file-storage.ts'

/** LevelDB compresses its tables, so only random bytes can be found in them. */
const batches = Array.from({ length: 9 }, (_, index) => ({
  ...batchAt(2 * index, { count: 2, epoch: index >> 2 }),
  payload: randomBytes(300_000),
}))

/** The storage as release 0.3 keeps it. */
async function writeLogSet(path: string): Promise<void> {
  await createLogSet({ path })
  await using set = await openLogSet({ path })
  for (const name of ['t-0', 'emptied']) await set.create(name)
  const log = await set.open('t-0')
  for (const batch of batches) await log.write({ batches: [batch], checkpoint: Uint8Array.of(5) })
  await log.setStartOffset(1)
  await (await set.open('emptied')).reset(70, 0, { force: true })
}

async function contentsOf(storage: PartitionStorage): Promise<unknown[]> {
  const [log, emptied] = [await storage.open('t-0'), await storage.open('emptied')]
  const isEqual = (await readAll(log)).map((batch, index) => batches[index]!.payload.equals(batch.payload))
  return [
    log.startOffset,
    log.epochs.map(({ epoch }) => epoch),
    [...log.checkpoint!],
    isEqual,
    emptied.endOffset,
  ]
}

const expected = [1, [0, 1, 2], [5], batches.map(() => true), 70]

t.test('without room the partitions stay in LevelDB, and a later start migrates them', async (t) => {
  const path = t.testdir()
  await writeLogSet(path)
  const warnings: string[] = []
  const logger = { ...silentLogger, warn: (_: object, message: string) => void warnings.push(message) }
  {
    await using storage = await openPartitionStorage({
      path,
      logger,
      diskSpace: { freeBytes: async () => 68 * 2 ** 20 },
    })
    t.match(warnings, [/stay in LevelDB until a later start: the migration needs 71 MiB .* 3 MiB more/])
    t.same(await contentsOf(storage), expected)
  }
  {
    await using storage = await openPartitionStorage({ path, logger })
    t.same(await contentsOf(storage), expected)
  }
  t.equal(warnings.length, 1)
  t.same(readdirSync(path).toSorted(), [
    'catalog-0',
    'catalog-1',
    'journal+end',
    'journal-0',
    'journal-1',
    'leveldb',
    'lock',
    't-0',
  ])
  await t.rejects(
    openLogSet({ path }),
    { code: 'LOG_IO' },
    'an earlier release does not find an empty storage',
  )
})

t.test('a damaged LevelDB is migrated only by a salvage', async (t) => {
  const path = t.testdir()
  await writeLogSet(path)
  // Opening moves the batches from LevelDB's write-ahead log to a table.
  await (await openLogSet({ path })).close()
  const bytes = batches[5]!.payload.subarray(1_000, 1_016)
  flipBit(
    filesOf(path).find((file) => file.endsWith('.ldb') && readFileSync(file).includes(bytes))!,
    bytes,
  )
  await t.rejects(openPartitionStorage({ path }), { code: 'LOG_DAMAGED' })
  await t.rejects(salvagePartitionStorage({ path, dryRun: true }), { code: 'LOG_READ_ONLY' })
  const [damaged, other] = await salvagePartitionStorage({ path, names: ['t-0', 'emptied'] })
  // The block of the table also holds the batch before.
  t.match([damaged, other], [{ name: 't-0', lost: [{ from: 8, to: 12 }] }, { isDamaged: false }])
  await using storage = await openPartitionStorage({ path })
  t.ok((await storage.names()).includes('t-0.salvaged-1'))
  const kept = (await readAll(await storage.open('t-0'))).filter(({ payload }) => payload.length > 61)
  t.same(
    kept.map(({ baseOffset }) => baseOffset),
    [0, 2, 4, 6, 12, 14, 16],
  )
})
