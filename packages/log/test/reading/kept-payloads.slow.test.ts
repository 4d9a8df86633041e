import { crc32 } from 'node:zlib'
import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import type { Batch } from '@quorate/base'
import { createLog, openLog } from '../../src/index.ts'
import { KnownEnds } from '../../src/volume/known-ends.ts'
import type { Extent } from '../../src/storage/extent.ts'
import { FaultyDatabase } from '../faulty-database.ts'

/** Returns the same buffer for each read of a key, as a cache in front of a database does. */
class CachingDatabase extends FaultyDatabase {
  readonly cache = new Map<string, Uint8Array>()
  listings = 0

  override async get(...args: Parameters<FaultyDatabase['get']>) {
    const [name, value] = [args[0].join(), await super.get(...args)]
    if (value === undefined || value.length < 8_192) return value
    if (!this.cache.has(name)) this.cache.set(name, new Uint8Array(value))
    return this.cache.get(name)
  }

  override keys(...args: Parameters<FaultyDatabase['keys']>) {
    this.listings += 1
    return super.keys(...args)
  }
}

for (const kind of ['its own LevelDB', "a caller's database"])
  t.test(`payloads never change while a log on ${kind} is read, truncated and compacted`, async (t) => {
    const directory = t.testdir()
    for (const seed of [1, 2, 3]) {
      const random = seededRandom(seed)
      const below = (limit: number) => Math.floor(random() * limit)
      const place =
        kind === 'its own LevelDB' ? { path: `${directory}/${seed}` } : { database: new CachingDatabase() }
      await createLog(place)
      await using log = await openLog(place)
      const checksums: number[] = []
      const kept: (readonly [Batch, number])[] = []
      const keep = (batches: readonly Batch[]) =>
        kept.push(...batches.map((batch) => [batch, checksums[batch.baseOffset]!] as const))
      const append = async () => {
        const payloads = Array.from({ length: 50 + below(400) }, () =>
          Buffer.alloc(1 + below(400), `${random()}`),
        )
        checksums.push(...payloads.map((payload) => crc32(payload)))
        await log.append(payloads.map((payload) => ({ payload })))
      }
      const anyOffset = () => log.startOffset + below(log.endOffset - log.startOffset)
      const firstOfTail = async (from: number) => {
        for await (const batch of log.tail({ from })) return [batch]
        return []
      }
      for (let step = 0; step < 40; step++) {
        await append()
        await append()
        const [from, sizes] = [anyOffset(), [0, 0, 0, 2_000, 200_000]]
        const reads = Array.from({ length: 20 }, (_, index) =>
          log.read(index < 5 ? from : anyOffset(), { maxBytes: sizes[index % 5]! }),
        )
        for (const batches of await Promise.all([...reads, firstOfTail(from), firstOfTail(from)]))
          keep(batches.slice(0, 20))
        if (below(3) === 0)
          await log.truncate((checksums.length = Math.max(anyOffset(), log.endOffset - 700)))
        if (below(8) === 0) await log.setStartOffset(Math.min(anyOffset(), log.endOffset))
        if (below(8) === 0) await log.compact({ everything: true })
      }
      t.ok(kept.length > 1_000)
      t.same(
        kept.filter(([{ payload }, checksum]) => payload.length === 0 || crc32(payload) !== checksum),
        [],
        `seed ${seed}`,
      )
    }
  })

t.test('a repeated small read lists no keys', async (t) => {
  const database = new CachingDatabase()
  await createLog({ database })
  await using log = await openLog({ database })
  for (let write = 0; write < 4; write++)
    await log.append(Array.from({ length: 100 }, () => ({ payload: Buffer.alloc(200) })))
  const read = async (offset: number) =>
    t.equal((await log.read(offset, { maxBytes: 0 }))[0]!.baseOffset, offset)
  for (const offset of [10, 110, 210]) await read(offset)
  database.listings = 0
  for (const offset of [98, 110, 10, 250]) await read(offset)
  t.equal(database.listings, 0)
})

t.test('a chunk that a read has missed is found once the database has it again', async (t) => {
  const database = new FaultyDatabase()
  await createLog({ database })
  await using log = await openLog({ database })
  for (let write = 0; write < 4; write++)
    await log.append(Array.from({ length: 100 }, () => ({ payload: Buffer.alloc(200) })))
  const key = await database.chunkKey(200)
  let removed: Uint8Array | undefined
  await database.change(key, (value) => void (removed = value))
  await t.rejects(log.read(150, { maxBytes: 0 }), { code: 'LOG_CORRUPT' })

  await database.stored.put(key, removed!, { keyEncoding: 'view', valueEncoding: 'view' })

  for (const offset of [50, 150]) t.equal((await log.read(offset, { maxBytes: 0 }))[0]!.baseOffset, offset)
})

t.test('the remembered keys have a limit, and belong to one log, segment and run', async (t) => {
  const known = new KnownEnds()
  const extent = { segment: 0, run: 0, storedFrom: 0, storedTo: 1e6, chunks: 1e5 } as Extent
  for (let offset = 0; offset < 1e6; offset += 10) known.add(1, extent, offset, offset + 10)
  t.ok(known.size <= 65_536)
  const others = [
    [1, extent],
    [2, extent],
    [1, { ...extent, run: 1 }],
    [1, { ...extent, segment: 1 }],
  ] as const
  t.strictSame(
    others.map(([log, each]) => known.find(log, each, 999_995)),
    [1e6, undefined, undefined, undefined],
  )
})
