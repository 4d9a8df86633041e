import { randomBytes } from 'node:crypto'
import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { errorCode } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import { until } from '@quorate/testkit'
import t from 'tap'
import { createLogSet, type OpenLogSetOptions, openLogSet } from '../../src/index.ts'

const mebibyte = 2 ** 20
const [small, large] = [randomBytes(96 * 1024), randomBytes(512 * 1024)]

function sizeOf(path: string): number {
  const files = readdirSync(path, { recursive: true, encoding: 'utf8' })
  return files.reduce(
    (sum, file) => sum + (statSync(join(path, file), { throwIfNoEntry: false })?.size ?? 0),
    0,
  )
}

/** Two logs that share every storage segment. */
async function twoLogs(path: string, options: OpenLogSetOptions = {}) {
  await createLogSet({ path })
  const clock = manualClock()
  const errors: unknown[] = []
  const set = await openLogSet({
    path,
    clock,
    segmentBytes: 4 * mebibyte,
    onError: (error) => errors.push(error),
    ...options,
  })
  for (const name of ['kept', 'bulk']) await set.create(name)
  const [kept, bulk] = [await set.open('kept'), await set.open('bulk')]
  const write = () =>
    set.append([
      { log: kept, batches: [{ payload: small }] },
      { log: bulk, batches: [{ payload: large }] },
    ])
  const isIntact = async (): Promise<boolean> => {
    for (let offset = 0; offset < kept.endOffset; offset++)
      if (!small.equals((await kept.read(offset, { maxBytes: 1 }))[0]!.payload)) return false
    return true
  }
  return { set, clock, errors, kept, bulk, write, isIntact }
}

t.test('deleting a log frees a full disk, although every segment holds some of another log', async (t) => {
  const path = t.testdir()
  const diskSpace = { freeBytes: async () => 160 * mebibyte - sizeOf(path) }
  const { set, clock, errors, kept, bulk, write, isIntact } = await twoLogs(path, { diskSpace })
  const append = (): Promise<unknown> => kept.append([{ payload: small }]).then(() => 'written', errorCode)
  while ((await write().then(() => 'written', errorCode)) === 'written');
  // Another program takes half of the reserve.
  const capacity = sizeOf(path) + 32 * mebibyte
  diskSpace.freeBytes = async () => capacity - sizeOf(path)
  await until(async () => (await append()) === 'LOG_DISK_FULL')

  await bulk.close()
  await set.delete('bulk')
  await until(async () => (await clock.advance(1000), sizeOf(path) < 40 * mebibyte), { timeoutMs: 60_000 })
  await until(async () => (await append()) === 'written')
  t.ok(await isIntact())
  await set.close()
  t.same(errors, [])
})

t.test('under load, the directory stays near the size of the live data without housekeeping', async (t) => {
  const path = t.testdir()
  const { set, clock, errors, kept, bulk, write, isIntact } = await twoLogs(path, {
    housekeepingIntervalMs: 86_400_000,
  })
  for (let count = 10; count <= 600; count += 10) {
    await Promise.all(Array.from({ length: 10 }, write))
    await bulk.deleteBefore(Math.max(0, count - 20))
  }
  const live = kept.endOffset * small.length + (bulk.endOffset - bulk.startOffset) * large.length
  const bound = 1.5 * live + 192 * mebibyte
  await until(async () => (await clock.advance(1000), sizeOf(path) < bound), { timeoutMs: 60_000 })
  t.ok(await isIntact())
  await set.close()
  t.same(errors, [])
})
