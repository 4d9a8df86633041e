import { join } from 'node:path'
import t, { type Test } from 'tap'
import { memoryPartitionStorage, openPartitionStorage, type PartitionStorage } from '../../src/index.ts'
import { append, batchAt, readAll } from '../support/file-storage.ts'

/** Each gives a function that returns the storage as a restarted broker finds it. */
const kinds: Record<string, (t: Test) => () => Promise<PartitionStorage>> = {
  memory() {
    const storage = memoryPartitionStorage()
    return async () => storage
  },
  files(t) {
    const path = join(t.testdir(), 'partitions')
    let storage: PartitionStorage | undefined
    t.teardown(() => storage?.close())
    return async () => {
      await storage?.close()
      return (storage = await openPartitionStorage({ path, cacheBytes: 0 }))
    }
  },
}

for (const [kind, prepare] of Object.entries(kinds)) {
  t.test(`${kind}: a read starts at the batch that holds its offset, and returns at least one`, async (t) => {
    const restart = prepare(t)
    const batches = [
      batchAt(0, { count: 3 }),
      batchAt(3, { count: 2, epoch: 4 }),
      batchAt(5, { epoch: 4, bytes: 50_000 }),
    ]
    await (await (await restart()).open('t-0')).write({ batches, checkpoint: Uint8Array.of(7) })
    const log = await (await restart()).open('t-0')
    t.same(await log.read(4, 1), [batches[1]])
    t.same(await log.read(1, 1_000), batches.slice(0, 2))
    t.same(await log.read(6, 1_000), [])
    t.same(log.epochs, [
      { epoch: 0, startOffset: 0 },
      { epoch: 4, startOffset: 3 },
    ])
    t.same([...log.checkpoint!], [7])
    t.same(await Promise.all([0, 1, 5, 6].map((timeMs) => log.offsetForTimestamp(timeMs))), [
      0,
      3,
      5,
      undefined,
    ])
    await log.setStartOffset(1)
    t.equal(await log.offsetForTimestamp(0), 1)
  })

  t.test(`${kind}: a truncation, a new start offset and a replacement last`, async (t) => {
    const restart = prepare(t)
    const batches = await append(await (await restart()).open('t-0'), 10)
    const [merged, added] = [batchAt(3, { count: 3 }), batchAt(8, { epoch: 1 })]
    const before = await (await restart()).open('t-0')
    await before.write({ truncateTo: 8, batches: [added] })
    await before.setStartOffset(2)
    await before.replace([merged])
    const expected = [batches[2], merged, batches[6], batches[7], added]
    t.same(await readAll(before), expected)
    const log = await (await restart()).open('t-0')
    t.same([log.startOffset, log.endOffset, await readAll(log)], [2, 9, expected])
  })

  t.test(`${kind}: a small batch or checkpoint keeps no slab of the buffer pool alive`, async (t) => {
    const log = await (await prepare(t)()).open('t-0')
    await log.write({
      batches: [{ ...batchAt(0), payload: Buffer.from('pooled') }],
      checkpoint: Buffer.from('pooled'),
    })
    t.equal(log.checkpoint!.buffer.byteLength, 6)
    // The files keep no batch outside their caches, which count whole buffers.
    if (kind === 'memory') t.equal((await log.read(0, 1))[0]!.payload.buffer.byteLength, 6)
  })

  t.test(`${kind}: a reset continues at any offset, with any epoch`, async (t) => {
    const restart = prepare(t)
    const before = await (await restart()).open('t-0')
    await before.write({ batches: [batchAt(0, { count: 50, epoch: 9 })] })
    await before.reset(20, Uint8Array.of(1))
    await append(before, 1)
    const log = await (await restart()).open('t-0')
    t.same(
      [log.startOffset, log.epochs, await readAll(log)],
      [20, [{ epoch: 0, startOffset: 20 }], [batchAt(20)]],
    )
  })

  t.test(
    `${kind}: logs of any name are renamed and deleted, and their names can be used again`,
    async (t) => {
      const restart = prepare(t)
      const names = ['..', 'catalog-0', 'leveldb', 'a/b', 'größer *', 't-0']
      let storage = await restart()
      for (const [index, name] of names.entries()) await append(await storage.open(name), index + 1)
      storage = await restart()
      await storage.rename!('t-0', 't-0.damaged')
      await storage.delete('a/b')
      await append(await storage.open('t-0'), 9)
      await storage.open('a/b')
      storage = await restart()
      const ends: Record<string, number> = {}
      for (const name of await storage.names()) ends[name] = (await readAll(await storage.open(name))).length
      t.strictSame(ends, {
        '..': 1,
        'catalog-0': 2,
        leveldb: 3,
        'a/b': 0,
        'größer *': 5,
        't-0': 9,
        't-0.damaged': 6,
      })
    },
  )

  t.test(`${kind}: the offset for a size leaves that much, and less than 4 MiB more`, async (t) => {
    const restart = prepare(t)
    await append(await (await restart()).open('t-0'), 100, 100_000)
    const log = await (await restart()).open('t-0')
    await log.setStartOffset(log.offsetForSize(3_000_000))
    t.ok(log.sizeBytes >= 3_000_000 && log.sizeBytes < 3_000_000 + 4 * 2 ** 20, `${log.sizeBytes}`)
    t.ok((await readAll(log)).length >= 30)
  })
}
