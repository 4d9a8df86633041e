import { readFileSync } from 'node:fs'
import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { encodeHead, readStart } from '../../src/node/replica/snapshot.ts'
import {
  type BatchSpan,
  extend,
  firstCountedId,
  holds,
  isCounted,
  lastSharedOffset,
  maxSpans,
  movedId,
  nextWriteMs,
  randomBatchId,
} from '../../src/protocol/ancestry.ts'
import { finalBatch } from '../../src/protocol/batch-codec.ts'
import { engineOf } from '../../src/state-machine/engine.ts'
import { people } from '../support/people.ts'

/** A log that begins at offset 10, and whose batches have one record each. */
function spansOf(...ids: number[]) {
  const spans: BatchSpan[] = []
  for (const [index, id] of ids.entries()) extend(spans, { id, now: 1_000 * index }, 10 + index)
  return spans
}

t.test('spans hold their batches, deny later ones, and cannot tell of earlier ones', async (t) => {
  const spans = spansOf(1, 2, 3, 5)
  t.equal(spans.length, 2)
  t.equal(holds(spans, { id: 3, offset: 13 }), true)
  t.equal(holds(spans, { id: 4, offset: 14 }), false, 'a void batch')
  t.equal(holds(spans, { id: 9, offset: 11 }), false)
  t.equal(holds(spans, { id: 9, offset: 10 }), undefined)
  t.equal(holds([], { id: 9, offset: 11 }), undefined)
  t.same(
    [9, 12, 13].map((offset) => nextWriteMs(spans, offset)),
    [0, 0, 3_000],
  )
})

t.test('a log forgets its oldest span at the limit, and then does not deny that batch', async (t) => {
  const spans = spansOf(...Array.from({ length: maxSpans + 1 }, (_, index) => 2 * index + 1))
  t.equal(spans.length, maxSpans)
  t.equal(holds(spans, { id: 1, offset: 11 }), undefined)
  t.equal(holds(spans, { id: 3, offset: 12 }), true)
})

t.test('two logs part where the shorter of their last common spans ends', async (t) => {
  for (const [one, other, offset] of [
    [[1, 2, 3, 4], [1, 2, 7], 12],
    [[1, 2, 5, 6], [1, 2, 7], 12],
    [[1, 2, 5, 6, 20], [1, 2, 5, 9], 13],
    [[1, 2], [1, 2, 3, 7], Infinity],
    [[1, 2], [1, 2, 7], Infinity],
    [[1, 2], [7, 8], undefined],
  ] as const) {
    t.equal(lastSharedOffset(spansOf(...one), spansOf(...other)), offset)
    t.equal(lastSharedOffset(spansOf(...other), spansOf(...one)), offset)
  }
})

t.test(
  'leaders with the same seed count from different ids, unless their first batches are equal',
  async (t) => {
    const idOf = (previous: number, now: number, record: number, seed = 1) =>
      firstCountedId(seededRandom(seed), { previous, now }, Uint8Array.of(record))
    const ids = [idOf(1, 1, 1), idOf(2, 1, 1), idOf(1, 2, 1), idOf(1, 1, 2), idOf(1, 1, 1, 2)]
    t.equal(new Set(ids).size, ids.length)
    t.ok(ids.every(isCounted))
    t.notOk([randomBatchId(() => 1 - 2 ** -53), finalBatch].some(isCounted))
  },
)

t.test('the ids of a move stay consecutive, and stand for those of its source', async (t) => {
  for (const id of [1, 2 ** 52, 2 ** 52 + 1, 2 ** 52 + 2 ** 51 + 5]) {
    const spans = spansOf(movedId(id), movedId(id + 1))
    t.ok(isCounted(movedId(id)) && Number.isSafeInteger(movedId(id)) && movedId(id) !== id)
    t.equal(spans.length, 1)
    t.equal(holds(spans, { id: id + 1, offset: 12 }), true)
  }
})

t.test(
  'spans of version 1 end the head of a snapshot, and those of a later version count as absent',
  async (t) => {
    const bytes = readFileSync(new URL('../fixtures/spans-1/snapshot-start', import.meta.url))
    const { replicated } = readStart(engineOf(people), bytes)!
    t.match(replicated.spans, { length: 2, 0: { offset: 1 }, 1: { offset: 2 } })
    const head = Buffer.from(encodeHead(replicated))
    t.same(head, bytes.subarray(0, head.length))
    const without = Buffer.from(encodeHead({ ...replicated, spans: [] }))
    t.same(without.subarray(4), head.subarray(4, without.length))
    bytes[without.length] = 2
    t.same(readStart(engineOf(people), bytes)!.replicated.spans, [])
  },
)
