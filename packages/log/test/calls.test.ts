import { MemoryLevel } from 'memory-level'
import t from 'tap'
import { createLog, openLog } from '../src/index.ts'
import type { Batch, Log } from '../src/index.ts'
import { openMemoryLog } from '../src/memory/index.ts'

// These are not in the conformance suite, which logs written for an earlier release must still pass.

const payload = Buffer.from('payload')

function batch(baseOffset: number, count: number, text: string, epoch = 1): Batch {
  return { baseOffset, count, epoch, timestampMs: 5, attributes: 0, payload: Buffer.from(text) }
}

async function texts(log: Log): Promise<string[]> {
  return (await log.read(log.startOffset)).map((one) => Buffer.from(one.payload).toString())
}

async function onDatabase(options: object = {}): Promise<Log> {
  const database = new MemoryLevel()
  await createLog({ database })
  return openLog({ database, ...options })
}

for (const [kind, open] of [
  ['in a database', onDatabase],
  ['in memory', openMemoryLog],
] as const)
  t.test(kind, async (t) => {
    t.test('an append at an unexpected end offset is a conflict', async (t) => {
      await using log = await open()
      const outcomes = await Promise.allSettled(
        [0, 0, 1].map((expectedEndOffset) => log.append([{ payload }], { expectedEndOffset })),
      )
      t.match(outcomes, [
        { value: [0] },
        { reason: { code: 'LOG_CONFLICT', details: { expectedEndOffset: 0, endOffset: 1 } } },
        { value: [1] },
      ])
      for (const expectedEndOffset of [-1, NaN, '2' as never])
        await t.rejects(log.append([{ payload }], { expectedEndOffset }), TypeError)
    })

    t.test('the start can be inside a batch', async (t) => {
      await using log = await open()
      await log.write({ batches: [batch(0, 10, 'a'), batch(10, 10, 'b'), batch(20, 10, 'c')] })
      await log.setStartOffset(15)
      await log.setStartOffset(3)
      t.strictSame(
        [log.startOffset, log.epochs, await texts(log)],
        [15, [{ epoch: 1, startOffset: 15 }], ['b', 'c']],
      )
      await t.rejects(log.read(14), { code: 'LOG_OFFSET_OUT_OF_RANGE' })
      await t.rejects(log.setStartOffset(31), { code: 'LOG_OFFSET_OUT_OF_RANGE' })
      await log.write({ truncateTo: 15, batches: [batch(15, 1, 'd')] })
      t.strictSame(await texts(log), ['d'])
    })

    t.test('a forced reset goes below the start, and a tail sees a truncation', async (t) => {
      await using log = await open()
      await log.reset(100, 7)
      const next = log.tail()[Symbol.asyncIterator]().next()
      await t.rejects(log.reset(5, 2), { code: 'LOG_OFFSET_OUT_OF_RANGE' })
      await log.reset(5, 2, { force: true, checkpoint: payload })
      await t.rejects(next, { code: 'LOG_TRUNCATED', details: { endOffset: 5 } })
      await log.append([{ payload }])
      t.strictSame([log.epochs, log.checkpoint], [[{ epoch: 2, startOffset: 5 }], new Uint8Array(payload)])
    })

    t.test('replace swaps a range between batch boundaries, and keeps epochs', async (t) => {
      await using log = await open()
      await log.write({
        batches: [batch(0, 2, 'a'), batch(2, 2, 'b'), batch(4, 2, 'c'), batch(6, 2, 'd', 2)],
      })
      for (const wrong of [batch(1, 3, 'x'), batch(2, 3, 'x'), batch(6, 4, 'x', 2)])
        await t.rejects(log.replace([wrong]), { code: 'LOG_OFFSET_OUT_OF_RANGE' })
      await t.rejects(log.replace([batch(4, 4, 'x')]), { code: 'LOG_BATCH_INVALID' })
      await log.replace([batch(2, 3, 'x'), batch(5, 1, '')])
      t.strictSame([await texts(log), log.endOffset], [['a', 'x', '', 'd'], 8])
    })

    t.test('a checkpoint is copied, and is refused together with its batches', async (t) => {
      await using log = await open({ maxBatchBytes: 10 })
      const checkpoint = Uint8Array.of(1)
      const writing = log.write({ batches: [batch(0, 1, 'a')], checkpoint })
      checkpoint[0] = 2
      await writing
      await t.rejects(log.write({ batches: [batch(5, 1, 'b')], checkpoint }), {
        code: 'LOG_OFFSET_OUT_OF_RANGE',
      })
      await t.rejects(log.write({ checkpoint: new Uint8Array(11) }), { code: 'LOG_BATCH_TOO_LARGE' })
      await t.rejects(log.write({ checkpoint: 'text' as never }), TypeError)
      t.strictSame(log.checkpoint, Uint8Array.of(1))
    })

    t.test('reset refuses what is not an epoch, and changes nothing', async (t) => {
      await using log = await open()
      for (const epoch of [undefined, null, 2 ** 32, NaN, 1.5, '3', -1])
        await t.rejects(log.reset(10, epoch as number), { code: 'LOG_BATCH_INVALID' })
      t.strictSame(await log.append([{ payload }]), [0])
    })

    t.test('read refuses a maxBytes that is not a size', async (t) => {
      await using log = await open()
      await log.append([{ payload }, { payload }])
      for (const maxBytes of [NaN, -1, '1' as never]) await t.rejects(log.read(0, { maxBytes }), TypeError)
      t.equal((await log.read(0, { maxBytes: 0 })).length, 1)
      t.equal((await log.read(0, { maxBytes: Infinity })).length, 2)
    })

    t.test('10,000 appends on one signal share a listener and are aborted together', async (t) => {
      await using log = await open()
      const controller = new AbortController()
      const added = t.capture(
        controller.signal,
        'addEventListener',
        controller.signal.addEventListener.bind(controller.signal),
      )
      const appends = Array.from({ length: 10_000 }, () =>
        log.append([{ payload }], { signal: controller.signal }),
      )
      const other = log.append([{ payload }])
      controller.abort()
      t.equal(added().length, 1)
      t.ok((await Promise.allSettled(appends)).every(({ status }) => status === 'rejected'))
      t.strictSame(await other, [0])
    })
  })

t.test('a small read does not keep its whole chunk in memory', async (t) => {
  await using log = await onDatabase()
  await log.append(Array.from({ length: 1000 }, () => ({ payload: Buffer.alloc(200) })))
  t.equal((await log.read(500, { maxBytes: 1 }))[0]?.payload.buffer.byteLength, 200)
})
