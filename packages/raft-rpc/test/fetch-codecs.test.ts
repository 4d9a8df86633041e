import assert from 'node:assert/strict'
import type { FetchRequest, FetchResponse } from '@quorate/raft'
import type { BodyCodec } from '@quorate/transport'
import t from 'tap'
import {
  fetchRequestCodec as requestCodec,
  fetchResponseCodec as responseCodec,
} from '../src/fetch-codecs.ts'

const plain: FetchRequest = {
  type: 'fetch',
  clusterId: 'c',
  epoch: 3,
  replicaId: 2,
  replicaDirectoryId: 'd',
  fetchOffset: 9,
  lastFetchedEpoch: 3,
  highWatermark: 8,
  maxWaitMs: 500,
  readRound: 1,
  incarnation: 7,
}
const sized: FetchRequest = { ...plain, maxBytes: 16_384, batchPosition: 5 }
const empty: FetchResponse = { type: 'fetch', epoch: 3, highWatermark: 9, batches: [] }

function withPart(payload: Uint8Array): FetchResponse {
  const batch = { baseOffset: 9, count: 2, epoch: 3, timestampMs: 1_000, attributes: 2, payload }
  return { ...empty, heldMs: 1.5, batchPart: { batch, position: 5, totalBytes: 100_000 } }
}

function encode<Body>(codec: BodyCodec<Body>, body: Body): Uint8Array {
  const bytes = new Uint8Array(codec.byteLength(body))
  codec.write(body, bytes, 0)
  return bytes
}

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex')
const bytesOf = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, 'hex'))

t.test('version 5 keeps its bytes outside a stream', async (t) => {
  const request =
    'a0fc1f020000000000000007000000000000000004000040000000000500000003000000020000000000000009000000030000000000000008407f400000000000000000000000000100000000000000000001000100006364'
  const response =
    '87c1567c000000550000000000000000000000003fc0000000000005000186a00000000000000003000000000000000000000009000000000000000000000000000000000000000000000000000000000000000000b26be892510100020000000000000002000000000000000900000000000003e80000000300000003010203'
  const part = withPart(Uint8Array.of(1, 2, 3))
  t.equal(hex(encode(requestCodec, sized)), request)
  t.equal(hex(encode(responseCodec, part)), response)
  t.strictSame(requestCodec.read(bytesOf(request)), sized)
  t.same(responseCodec.read(bytesOf(response)), part)
})

t.test('an applied offset, a position or a time of 0 differs from none', async (t) => {
  for (const request of [plain, { ...plain, appliedOffset: 0 }, { ...sized, batchPosition: 0 }])
    t.strictSame(requestCodec.read(encode(requestCodec, request)), request)
  for (const response of [empty, { ...empty, heldMs: 0 }])
    t.strictSame(responseCodec.read(encode(responseCodec, response)), response)
})

t.test('a large part has the same bytes when it is sent in pieces', async (t) => {
  const response = withPart(new Uint8Array(20_000).fill(7))
  t.equal(hex(Buffer.concat(responseCodec.pieces!(response)!)), hex(encode(responseCodec, response)))
})

t.test('version 5 keeps its bytes in a stream', async (t) => {
  const request =
    '8f5d8148000000000000000700000000000000000c0000400000000005000000000000000600000003000000020000000000000009000000030000000000000008407f400000000000000000000000000100000000000000000001000100006364'
  const response =
    '3bcc2819800000650000000000000000000000003fc0000000000005000186a0000000000000000600000000000000090000000000000003000000000000000000000009000000000000000000000000000000000000000000000000000000000000000000b26be892510100020000000000000002000000000000000900000000000003e80000000300000003010203'
  const part = { ...withPart(Uint8Array.of(1, 2, 3)), stream: 6, streamOffset: 9 }
  t.equal(hex(encode(requestCodec, { ...sized, stream: 6 })), request)
  t.equal(hex(encode(responseCodec, part)), response)
  t.strictSame(requestCodec.read(bytesOf(request)), { ...sized, stream: 6 })
  t.same(responseCodec.read(bytesOf(response)), part)
  const large = { ...part, ...withPart(new Uint8Array(20_000).fill(7)) }
  t.equal(hex(Buffer.concat(responseCodec.pieces!(large)!)), hex(encode(responseCodec, large)))
})

t.test("version 5 keeps the bytes of the sender's fitness and of the latest snapshot", async (t) => {
  const request = { ...plain, appliedOffset: 5, isUnfit: true } as const
  const response = { ...empty, latestSnapshot: { endOffset: 9, epoch: 6 } }
  const [sent, answered] = [encode(requestCodec, request), encode(responseCodec, response)]
  t.equal(hex(sent.subarray(4, 21)), '0000000000000007000000000000000503')
  t.equal(hex(answered.subarray(4, 20)), '00000055000000060000000000000009')
  t.strictSame([requestCodec.read(sent), responseCodec.read(answered)], [request, response])
})

t.test('every flipped bit outside the batches is detected', async () => {
  for (const [codec, bytes] of [
    [requestCodec, encode(requestCodec, { ...sized, stream: 6 })],
    [responseCodec, encode(responseCodec, empty)],
  ] as const) {
    for (let bit = 0; bit < bytes.length * 8; bit += 1)
      assert.throws(() => codec.read(bytes.with(bit >> 3, bytes[bit >> 3]! ^ (1 << (bit & 7)))))
  }
})
