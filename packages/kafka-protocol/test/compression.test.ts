import { zstdCompressSync } from 'node:zlib'
import t from 'tap'
import {
  BatchRewriter,
  compressions,
  encodeBatch,
  readRecords,
  RecordCursor,
  rewriteBatch,
} from '../src/index.ts'
import { sealBatch } from '../src/records/batch-header.ts'
import { framings } from './oracle/framings.ts'

async function countOnThreadPool(batch: Uint8Array, limits = {}) {
  const cursor = await RecordCursor.open(batch, limits)
  while (cursor.next());
  return cursor.index + 1
}

t.test("every framing that Kafka's consumers read is accepted", async (t) => {
  for (const [name, batch] of Object.entries(framings.read))
    t.same([readRecords(batch).length, await countOnThreadPool(batch)], [2, 2], name)
})

t.test("a framing that one of Kafka's consumers cannot read is refused", async (t) => {
  for (const [name, batch] of Object.entries({ ...framings.refused, ...framings.javaOnly })) {
    t.throws(() => readRecords(batch), { code: 'INVALID_RECORD' }, name)
    await t.rejects(countOnThreadPool(batch), { code: 'INVALID_RECORD' }, name)
  }
})

t.test('the limit covers all zstd frames together, and their number', async (t) => {
  const header = encodeBatch([{ value: null }], { compression: 'zstd' }).subarray(0, 61)
  for (const [count, bytes] of [
    [3, 4_000],
    [100, 0],
  ] as const) {
    const frames = Array.from({ length: count }, () => zstdCompressSync(Buffer.alloc(bytes)))
    const batch = Buffer.concat([header, ...frames])
    sealBatch(batch)
    const limits = { maxDecompressedBytes: 10_000 }
    t.throws(() => readRecords(batch, limits), { code: 'MESSAGE_TOO_LARGE' })
    await t.rejects(countOnThreadPool(batch, limits), { code: 'MESSAGE_TOO_LARGE' })
  }
})

t.test('a batch is rewritten in steps as it is at once', async (t) => {
  const records = Array.from({ length: 500 }, (_, index) => ({ value: Buffer.from(`value ${index}`) }))
  const keep = ({ offset }: { offset: number }) => offset % 7 > 2
  for (const compression of compressions) {
    const batch = encodeBatch(records, { compression })
    const rewriter = new BatchRewriter(batch)
    for (const cursor = await RecordCursor.open(batch); cursor.next();)
      if (keep(cursor)) rewriter.keep(cursor)
    const expected = readRecords(batch).filter(keep)
    t.same(
      [readRecords(await rewriter.finish()), readRecords(rewriteBatch(batch, { keep }))],
      [expected, expected],
    )
  }
})
