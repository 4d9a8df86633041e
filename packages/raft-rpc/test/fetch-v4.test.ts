import type { FetchRequest, FetchResponse } from '@quorate/raft'
import type { BodyCodec } from '@quorate/transport'
import t from 'tap'
import {
  fetchRequestCodecV3,
  fetchRequestCodecV4,
  fetchRequestCodecV5,
  prefixedResponseCodec,
} from '../src/fetch-v1-codecs.ts'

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
const responseCodec = prefixedResponseCodec(4)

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

t.test('version 4 keeps its bytes', async (t) => {
  const request =
    'a0fc1f020000000000000007000000000000000004000040000000000500000003000000020000000000000009000000030000000000000008407f400000000000000000000000000100000000000000000001000100006364'
  const response =
    '87c1567c000000550000000000000000000000003fc0000000000005000186a00000000000000003000000000000000000000009000000000000000000000000000000000000000000000000000000000000000000b26be892510100020000000000000002000000000000000900000000000003e80000000300000003010203'
  const part = withPart(Uint8Array.of(1, 2, 3))
  t.equal(hex(encode(fetchRequestCodecV4, sized)), request)
  t.equal(hex(encode(responseCodec, part)), response)
  t.strictSame(fetchRequestCodecV4.read(bytesOf(request)), sized)
  t.same(responseCodec.read(bytesOf(response)), part)
})

t.test('a position or a time of 0 differs from none, and earlier versions carry neither', async (t) => {
  for (const request of [plain, { ...sized, batchPosition: 0 }])
    t.strictSame(fetchRequestCodecV4.read(encode(fetchRequestCodecV4, request)), request)
  for (const response of [empty, { ...empty, heldMs: 0 }])
    t.strictSame(responseCodec.read(encode(responseCodec, response)), response)
  t.strictSame(fetchRequestCodecV3.read(encode(fetchRequestCodecV3, sized)), plain)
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
  const codec = prefixedResponseCodec(5)
  const part = { ...withPart(Uint8Array.of(1, 2, 3)), stream: 6, streamOffset: 9 }
  t.equal(hex(encode(fetchRequestCodecV5, { ...sized, stream: 6 })), request)
  t.equal(hex(encode(codec, part)), response)
  t.strictSame(fetchRequestCodecV5.read(bytesOf(request)), { ...sized, stream: 6 })
  t.same(codec.read(bytesOf(response)), part)
  const large = { ...part, ...withPart(new Uint8Array(20_000).fill(7)) }
  t.equal(hex(Buffer.concat(codec.pieces!(large)!)), hex(encode(codec, large)))
})

t.test('outside a stream, version 5 has the bytes of version 4, which drops the stream', async (t) => {
  t.same(encode(fetchRequestCodecV5, sized), encode(fetchRequestCodecV4, { ...sized, stream: 6 }))
  t.same(
    encode(prefixedResponseCodec(5), empty),
    encode(responseCodec, { ...empty, stream: 6, streamOffset: 9 }),
  )
})
