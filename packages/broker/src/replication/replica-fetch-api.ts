import {
  type Decoded,
  type Encodable,
  type Field,
  int8,
  int32,
  int64,
  records,
  string,
  struct,
  structs,
} from '@quorate/kafka-protocol/codec'
import { type Api, type BodyCodec, defineApi, frameByteLength } from '@quorate/transport'
import { producerFields } from '../partition/checkpoint.ts'

/** What a follower must do with the answer for one partition. */
export const AnswerKind = {
  /** Append `records`, which may be empty, and adopt the leader's offsets. */
  records: 0,
  /** Truncate by `divergingEpoch` and `divergingEndOffset`. */
  truncate: 1,
  /** Discard the log, and continue at `logStartOffset` with `producers` and `transactions`. */
  reset: 2,
  /** The leader cannot read its log. Ask again later. */
  retry: 3,
} as const

const subscription = { topicId: string, partitionId: int32, leaderEpoch: int32, fetchOffset: int64 }

/** -1 from a broker that speaks only version 0. */
const cleanupOffset = int64.since(1).default(-1)

const request = struct({
  brokerId: int32,
  brokerEpoch: int64,
  sessionId: int32,
  sequence: int64,
  maxWaitMs: int32,
  positions: structs({
    ...subscription,
    lastFetchedEpoch: int32,
    logStartOffset: int64,
    highWatermark: int64,
    replicatedOffset: cleanupOffset,
    compactedOffset: cleanupOffset,
    cleanOffset: cleanupOffset,
  }),
})

const response = struct({
  answers: structs({
    ...subscription,
    kind: int8,
    highWatermark: int64,
    logStartOffset: int64,
    replicatedOffset: cleanupOffset,
    compactedOffset: cleanupOffset,
    divergingEpoch: int32,
    divergingEndOffset: int64,
    ...producerFields(1),
    records,
  }),
})

export type ReplicaFetchRequest = Decoded<typeof request>
/** Where a follower's log ends. The leader answers each position once, when it has something new for it. */
export type Position = ReplicaFetchRequest['positions'][number]
export type Answer = Decoded<typeof response>['answers'][number]
export type NewAnswer = NonNullable<Encodable<typeof response>['answers']>[number]

/** The limit for the positions of a request and for the answers of a response. */
export const maxPartitionsPerMessage = 5_000

/** Record batches stay separate pieces, so a response never copies them. */
function codecOf<Format extends Field>(format: Format, version: number): BodyCodec<Encodable<Format>> {
  const dialect = { version, isFlexible: false }
  const encoded = new WeakMap<object, Uint8Array[]>()
  const pieces = (body: Encodable<Format>): Uint8Array[] => {
    const known = encoded.get(body as object) ?? format.encodePieces(body, dialect)
    encoded.set(body as object, known)
    return known
  }
  return {
    pieces,
    byteLength: (body) => frameByteLength(pieces(body)),
    write: (body, into, at) => into.set(Buffer.concat(pieces(body)), at),
    read: (bytes) => format.decode(bytes, dialect),
  }
}

/** The request with which a follower replicates all partitions of one leader. A received response has every field. */
export const replicaFetchApi: Api<ReplicaFetchRequest, { readonly answers: readonly NewAnswer[] }> =
  defineApi({
    key: 1_030,
    name: 'replica-fetch',
    versions: [0, 1].map((version) => ({
      request: codecOf(request, version) as BodyCodec<ReplicaFetchRequest>,
      response: codecOf(response, version) as BodyCodec<{ readonly answers: readonly NewAnswer[] }>,
    })),
  })
