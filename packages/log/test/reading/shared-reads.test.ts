import type { Batch } from '@quorate/base'
import t, { type Test } from 'tap'
import { createLog, openLog, type TailOptions } from '../../src/index.ts'
import { WatchedDatabase } from '../watched-database.ts'

const batchesOf = (...bytes: number[]) => bytes.map((byte) => ({ payload: Buffer.alloc(100, byte) }))

async function open(t: Test) {
  const database = new WatchedDatabase()
  await createLog({ database })
  const log = await openLog({ database })
  t.teardown(() => log.close())
  const take = async (count: number, options?: TailOptions): Promise<Batch[]> => {
    const batches: Batch[] = []
    for await (const batch of log.tail(options)) if (batches.push(batch) === count) break
    return batches
  }
  return { database, log, take }
}

for (const bytes of [[1], [1, 2, 3]])
  t.test(`tails share the read of ${bytes.length} batches, but not their memory`, async (t) => {
    const { database, log, take } = await open(t)
    const tails = [1000, 2000, 1000, 2000, 1000].map((maxBytes) => take(bytes.length, { maxBytes }))
    database.reads = 0
    await log.append(batchesOf(...bytes))
    const results = await Promise.all(tails)
    t.equal(database.reads, 2, 'one for each limit')
    const expected = await log.read(0)
    for (const batches of results) {
      t.strictSame(batches, expected)
      const { payload } = batches[0]!
      t.equal(payload.constructor, Uint8Array)
      structuredClone(payload.fill(0), { transfer: [payload.buffer as ArrayBuffer] })
    }
  })

t.test('a tail does not join a read from before the last write', async (t) => {
  const { database, log, take } = await open(t)
  await log.append(batchesOf(1))
  const held = database.holdNextRead()
  const early = take(1)
  const release = await held
  await log.truncate(0)
  await log.append(batchesOf(2))
  t.equal((await take(1))[0]!.payload[0], 2)
  release()
  t.equal((await early)[0]!.payload[0], 2)
})

t.test('the abort of the tail that reads does not end the others', async (t) => {
  const { log, take } = await open(t)
  await log.append(batchesOf(1))
  const stop = new AbortController()
  const tails = [take(1, { signal: stop.signal }), take(1)]
  stop.abort()
  t.strictSame(await Promise.all(tails), [[], await log.read(0)])
})

t.test('every tail gets the error of a shared read, and a later tail reads again', async (t) => {
  const { database, log, take } = await open(t)
  await log.append(batchesOf(1))
  const key = await database.chunkKey(1)
  await database.change(key, (value) => value.toReversed())
  await Promise.all([take(1), take(1)].map((tail) => t.rejects(tail, { code: 'LOG_CORRUPT' })))
  await database.change(key, (value) => value.toReversed())
  t.strictSame(await take(1), await log.read(0))
})
