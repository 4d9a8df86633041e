import assert from 'node:assert/strict'
import * as fc from 'fast-check'
import { isDeepStrictEqual } from 'node:util'
import { encodeBatches } from '@quorate/log'
import type { BodyCodec } from '@quorate/transport'
import t from 'tap'
import type { FetchRequest, FetchResponse } from '@quorate/raft'
import { fetchRequestBody } from '../src/fetch-request-body.ts'
import { fetchResponseBody } from '../src/fetch-response-body.ts'
import { refusals } from '../src/refusals.ts'

/** Bytes before and behind the body, which are not its own. */
const margin = 5

function encode<Body>(codec: BodyCodec<Body>, body: Body): Uint8Array {
  const frame = Buffer.alloc(codec.byteLength(body) + 2 * margin, 0xee)
  codec.write(body, frame, margin)
  assert(frame.subarray(0, margin).every((byte) => byte === 0xee))
  assert(frame.subarray(-margin).every((byte) => byte === 0xee))
  return new Uint8Array(frame.subarray(margin, -margin))
}

const epoch = fc.nat({ max: 2 ** 32 - 1 })
const offset = fc.maxSafeNat()
const name = fc.string({ unit: 'binary', minLength: 1, maxLength: 64 }).filter((text) => text.length <= 64)

const requests: fc.Arbitrary<FetchRequest> = fc.record(
  {
    type: fc.constant('fetch' as const),
    clusterId: name,
    epoch,
    replicaId: fc.integer({ min: -1, max: 2 ** 31 - 1 }),
    replicaDirectoryId: name,
    fetchOffset: offset,
    lastFetchedEpoch: epoch,
    highWatermark: offset,
    maxWaitMs: fc.double({ min: 0, max: 60_000, noNaN: true }).map((ms) => ms + 0),
    readRound: offset,
    leaseMs: fc.double({ min: 0.5, max: 3_600_000, noNaN: true }),
    quorumId: name,
    attachment: fc.uint8Array({ maxLength: 300, size: 'max' }),
  },
  {
    noNullPrototype: true,
    requiredKeys: [
      'type',
      'clusterId',
      'epoch',
      'replicaId',
      'replicaDirectoryId',
      'fetchOffset',
      'lastFetchedEpoch',
      'highWatermark',
      'maxWaitMs',
      'readRound',
    ],
  },
)

const batch = { baseOffset: 7, count: 2, epoch: 3, timestampMs: 1_000, attributes: 2 }
const responses: fc.Arbitrary<FetchResponse> = fc.record(
  {
    type: fc.constant('fetch' as const),
    error: fc.constantFrom(...refusals),
    epoch,
    leaderId: fc.nat({ max: 2 ** 31 - 1 }),
    leaderEndpoints: fc.constant({ quorum: 'host:1', admin: 'höst:2' }),
    quorumId: name,
    highWatermark: offset,
    readRound: offset,
    divergingEpoch: fc.record({ epoch, endOffset: offset }, { noNullPrototype: true }),
    snapshotId: fc.record({ epoch, endOffset: offset }, { noNullPrototype: true }),
    attachment: fc.uint8Array({ maxLength: 300, size: 'max' }),
    batches: fc.uint8Array({ maxLength: 100 }).map((payload) => [
      { ...batch, payload },
      { ...batch, baseOffset: 9, epoch: 4, payload: new Uint8Array(3) },
    ]),
  },
  { noNullPrototype: true, requiredKeys: ['type', 'epoch', 'highWatermark', 'batches'] },
)

t.test('a request comes back as it went', async () => {
  await fc.assert(
    fc.property(requests, (request) =>
      isDeepStrictEqual(fetchRequestBody.read(encode(fetchRequestBody, request)), request),
    ),
    { seed: 1 },
  )
})

t.test('a response comes back as it went, and its batches with it', async () => {
  await fc.assert(
    fc.property(responses, (response) =>
      isDeepStrictEqual(fetchResponseBody.read(encode(fetchResponseBody, response)), response),
    ),
    { seed: 1 },
  )
})

const request: FetchRequest = {
  type: 'fetch',
  clusterId: 'cluster',
  epoch: 1,
  replicaId: 2,
  replicaDirectoryId: 'directory',
  fetchOffset: 3,
  lastFetchedEpoch: 1,
  highWatermark: 3,
  maxWaitMs: 500,
  readRound: 0,
}
const response: FetchResponse = {
  type: 'fetch',
  epoch: 1,
  highWatermark: 3,
  batches: [{ ...batch, payload: new Uint8Array(10) }],
}

t.test('no bytes are read as something else than what they are, or make a reader run away', async () => {
  const frames = fc.oneof(
    fc.uint8Array({ maxLength: 200 }),
    fc
      .tuple(fc.constantFrom(0, 1), fc.nat({ max: 200 }), fc.integer({ min: 0, max: 255 }))
      .map(([which, at, byte]) => {
        const bytes = which === 0 ? encode(fetchRequestBody, request) : encode(fetchResponseBody, response)
        bytes[at % bytes.length] = byte
        return bytes
      }),
  )
  await fc.assert(
    fc.property(frames, (bytes) => {
      for (const codec of [fetchRequestBody, fetchResponseBody] as readonly BodyCodec<unknown>[]) {
        try {
          codec.read(bytes)
        } catch (error) {
          if (error instanceof RangeError || error instanceof TypeError) throw error
        }
      }
      return true
    }),
    { seed: 1, numRuns: 1_000 },
  )
})

t.test('a request whose names are truncated or longer than declared is refused', async (t) => {
  const bytes = encode(fetchRequestBody, request)
  t.throws(() => fetchRequestBody.read(bytes.subarray(0, -1)), { message: /its names end at byte/ })
  t.throws(() => fetchRequestBody.read(bytes.subarray(0, 20)), {
    message: /too few for its \d+-byte header/,
  })
})

t.test('a truncated attachment is refused', async (t) => {
  const attachment = new Uint8Array(3)
  const [asked, answered] = [
    encode(fetchRequestBody, { ...request, attachment }),
    encode(fetchResponseBody, { ...response, attachment, batches: [] }),
  ]
  for (const end of [-1, -4]) {
    t.throws(() => fetchRequestBody.read(asked.subarray(0, end)), { message: /attachment is truncated/ })
    t.throws(() => fetchResponseBody.read(answered.subarray(0, end)), { message: /attachment is truncated/ })
  }
})

t.test('fields that are out of range are refused', async (t) => {
  const bad: [Partial<FetchRequest>, RegExp][] = [
    [{ replicaId: -2 }, /replicaId -2 is below -1/],
    [{ maxWaitMs: Number.NaN }, /maxWaitMs NaN/],
    [{ maxWaitMs: 60_001 }, /maxWaitMs 60001/],
    [{ leaseMs: -1 }, /leaseMs -1/],
    [{ clusterId: '' }, /clusterId has 0 characters/],
    [{ replicaDirectoryId: 'd'.repeat(65) }, /replicaDirectoryId has 65 characters/],
    [{ fetchOffset: 2 ** 53 }, /beyond 2\^53 - 1/],
  ]
  for (const [fields, message] of bad)
    t.throws(() => fetchRequestBody.read(encode(fetchRequestBody, { ...request, ...fields })), { message })
})

t.test('batches that were damaged on the way are refused', async (t) => {
  const bytes = encode(fetchResponseBody, response)
  bytes[bytes.length - 1]! ^= 1
  t.throws(() => fetchResponseBody.read(bytes), { code: 'LOG_CORRUPT' })
})

t.test('errors and endpoints that make no sense are refused', async (t) => {
  const unknownError = encode(fetchResponseBody, response)
  unknownError[1] = refusals.length + 1
  t.throws(() => fetchResponseBody.read(unknownError), { message: /unknown error code 13/ })
  const endpoints = encode(fetchResponseBody, { ...response, leaderEndpoints: { '': '' }, batches: [] })
  t.throws(() => fetchResponseBody.read(endpoints), { message: /the endpoints of the leader/ })
  const cut = encode(fetchResponseBody, response)
  cut.set([0xff, 0xff], 2)
  t.throws(() => fetchResponseBody.read(cut), { message: /truncated/ })
})

t.test('batches use the encoding of the log, after all other fields', async (t) => {
  const bytes = encode(fetchResponseBody, response)
  const batches = encodeBatches(response.batches)
  t.strictSame(Buffer.from(bytes.subarray(-batches.length)), Buffer.from(batches))
})

t.test('a response in pieces has the same bytes, and its payloads are not copied', async (t) => {
  const payloads = [20_000, 3, 0, 40_000].map((length) => new Uint8Array(length).fill(length & 0xff))
  const response: FetchResponse = {
    type: 'fetch',
    epoch: 3,
    leaderId: 1,
    highWatermark: 7,
    batches: payloads.map((payload, index) => ({ ...batch, baseOffset: 7 + 2 * index, payload })),
  }
  const pieces = fetchResponseBody.pieces?.(response) ?? []
  t.ok(Buffer.concat(pieces).equals(encode(fetchResponseBody, response)))
  for (const payload of payloads) t.ok(pieces.includes(payload))
  t.equal(fetchResponseBody.pieces?.({ ...response, batches: [] }), undefined, 'copying a little costs less')
})
