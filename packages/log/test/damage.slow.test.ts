import { MemoryLevel } from 'memory-level'
import t from 'tap'
import { createLog, openLog } from '../src/index.ts'
import type { Batch } from '@quorate/base'
import type { Log, LogError } from '../src/index.ts'
import { crc32c } from '../src/format/checksum.ts'
import { Keys } from '../src/format/keys.ts'
import { FaultyDatabase } from './faulty-database.ts'

const keys = new Keys('log')

/** Three chunks: offsets 0-2, 3 and 4-5. */
async function threeChunks(): Promise<{ database: FaultyDatabase; batches: readonly Batch[] }> {
  const database = new FaultyDatabase()
  await createLog({ database })
  const log = await openLog({ database })
  await log.append(['a', 'b', 'c'].map((text) => ({ payload: Buffer.from(text), timestampMs: 1 })))
  await log.append([{ payload: Buffer.from('d'), epoch: 2, timestampMs: 2 }])
  await log.write({ hardState: { epoch: 7, vote: { id: 1, directoryId: 'x' } } })
  await log.append(['e', 'f'].map((text) => ({ payload: Buffer.from(text), timestampMs: 3 })))
  const batches = await log.read(0)
  await log.close()
  return { database, batches }
}

/** Opens and reads everything, from every offset. What comes back must be what was written. */
async function served(
  database: FaultyDatabase,
): Promise<{ log: Log; reads: unknown[] } | { error: LogError }> {
  try {
    const log = await openLog({ database })
    const reads: unknown[] = []
    for (let offset = 0; offset < log.endOffset; offset += 1)
      reads.push(await log.read(offset).catch((error: unknown) => error))
    return { log, reads }
  } catch (error) {
    return { error: error as LogError }
  }
}

t.test('no flipped byte of any chunk is ever served', async (t) => {
  const { database, batches } = await threeChunks()
  let positions = 0
  for (const endOffset of [3, 4, 6]) {
    const key = await database.chunkKey(endOffset)
    let size = 1
    for (let position = 0; position < size; position += 1) {
      positions += 1
      await database.change(key, (value) => {
        size = value.length
        value[position]! ^= 0x40
        return value
      })
      const result = await served(database)
      if ('error' in result) t.equal(result.error.code, 'LOG_DAMAGED')
      else {
        t.equal(result.log.endOffset, 6)
        t.equal(result.log.hardState?.epoch, 7)
        for (const [offset, read] of result.reads.entries())
          if (Array.isArray(read)) t.strictSame(read, batches.slice(offset))
          else t.equal((read as LogError).code, 'LOG_CORRUPT')
      }
      await database.change(key, (value) => {
        value[position]! ^= 0x40
        return value
      })
    }
  }
  t.ok(positions > 240)
})

t.test('no flipped byte of the other records opens as another log', async (t) => {
  const { database } = await threeChunks()
  for (const key of [keys.format, ...(await database.summaryKeys())]) {
    let size = 1
    for (let position = 0; position < size; position += 1) {
      const flip = (value: Uint8Array): Uint8Array => {
        size = value.length
        value[position]! ^= 1
        return value
      }
      await database.change(key, flip)
      await t.rejects(openLog({ database }), { code: 'LOG_DAMAGED' }, `byte ${position}`)
      await database.change(key, flip)
    }
  }
  await (await openLog({ database })).close()
})

t.test('a missing chunk is found, at the ends on opening, elsewhere when it is read', async (t) => {
  for (const [baseOffset, endOffset] of [
    [0, 3],
    [4, 6],
  ] as const) {
    const { database } = await threeChunks()
    await database.change(await database.chunkKey(endOffset), () => undefined)
    await t.rejects(openLog({ database }), { code: 'LOG_DAMAGED', details: { offset: baseOffset } })
  }
  const { database } = await threeChunks()
  const longer = await openLog({ database })
  await longer.append([{ payload: Buffer.from('g') }])
  await longer.append([{ payload: Buffer.from('h') }])
  await longer.close()
  await database.change(await database.chunkKey(4), () => undefined)
  const log = await openLog({ database })
  await t.rejects(log.read(0), { code: 'LOG_CORRUPT', details: { offset: 3 } })
  await t.rejects(log.read(3), { code: 'LOG_CORRUPT', details: { offset: 3 } })
  t.equal((await log.read(4)).length, 4)
  t.equal((await log.read(0, { maxBytes: 2 })).length, 2)
})

t.test('a chunk in the place of another is found', async (t) => {
  const { database } = await threeChunks()
  let first: Uint8Array | undefined
  await database.change(await database.chunkKey(3), (value) => (first = value))
  await database.change(await database.chunkKey(6), () => first)
  t.match(await served(database), { error: { code: 'LOG_DAMAGED' } })
})

t.test('a chunk of another history is found, although every checksum in it is right', async (t) => {
  const [one, other] = [await threeChunks(), new FaultyDatabase()]
  await createLog({ database: other })
  const log = await openLog({ database: other })
  await log.append(['A', 'B', 'C'].map((text) => ({ payload: Buffer.from(text) })))
  await log.append([{ payload: Buffer.from('D'), epoch: 2 }])
  await log.append(['E', 'F'].map((text) => ({ payload: Buffer.from(text) })))
  await log.close()
  let foreign: Uint8Array | undefined
  await other.change(await other.chunkKey(6), (value) => (foreign = value))
  await one.database.change(await other.chunkKey(6), () => foreign)
  await t.rejects(openLog({ database: one.database }), { code: 'LOG_DAMAGED', details: { offset: 4 } })
})

t.test('a missing summary or format record is damage, and the name is not free', async (t) => {
  for (const pick of [
    (summaries: Uint8Array[]) => summaries[0]!,
    (summaries: Uint8Array[]) => summaries[1]!,
    () => keys.format,
  ]) {
    const { database, batches } = await threeChunks()
    const later = await openLog({ database })
    await later.write({ hardState: { epoch: 8 } })
    await later.close()
    await database.change(pick(await database.summaryKeys()), () => undefined)
    await t.rejects(openLog({ database }), { code: 'LOG_DAMAGED', message: /is missing/ })
    await t.rejects(createLog({ database }), { code: 'LOG_EXISTS' })
    await using damaged = await openLog({ database, allowDamaged: true })
    t.strictSame(await damaged.read(0), batches, 'the records of the segment take the place of its summary')
    t.strictSame(damaged.hardState, { epoch: 8 })
  }
})

t.test('a summary from another history breaks the chain', async (t) => {
  const [{ database }, other] = [await threeChunks(), new FaultyDatabase()]
  await createLog({ database: other })
  for (const target of [database, other, other]) {
    await using log = await openLog({ database: target })
    await log.append([{ payload: Buffer.from('x') }])
  }
  const [, key] = await other.summaryKeys()
  let foreign: Uint8Array | undefined
  await other.change(key!, (value) => (foreign = value))
  await database.change(key!, () => foreign)
  await t.rejects(openLog({ database }), { code: 'LOG_DAMAGED', message: /summaries before/ })
})

t.test('a log of a later format is refused', async (t) => {
  const { database } = await threeChunks()
  await database.change(keys.format, (value) => {
    value[4] = 3
    new DataView(value.buffer).setUint32(0, crc32c(value.subarray(4)))
    return value
  })
  await t.rejects(openLog({ database }), {
    code: 'LOG_DAMAGED',
    message: /version 3, which needs a newer release/,
  })
})

t.test('a damaged log ends before a batch that a lost truncation had removed', async (t) => {
  const encodings = { keyEncoding: 'hex', valueEncoding: 'hex' }
  const database = new MemoryLevel(encodings)
  const contents = async () => new Map(await database.iterator().all())
  await createLog({ database })
  await using log = await openLog({ database })
  const payload = Buffer.from('x')
  await log.append([{ payload }, { payload, count: 5 }])
  const surviving = await contents()
  await log.write({ truncateTo: 1 })
  await log.append([{ payload }])
  const lost = await contents()
  await log.append([{ payload, count: 10 }])
  for (const [key, value] of await contents()) if (lost.get(key) !== value) surviving.set(key, value)

  const damaged = new MemoryLevel(encodings)
  for (const [key, value] of surviving) await damaged.put(key, value)
  await using opened = await openLog({ database: damaged, allowDamaged: true })
  t.same([opened.endOffset, (await opened.read(0)).length], [1, 1])
})
