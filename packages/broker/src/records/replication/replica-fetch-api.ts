import type { Decoded, Encodable, Field } from '@quorate/kafka-protocol/codec'
import { array, int8, int32, int64, records, string, struct, structs } from '@quorate/kafka-protocol/internal'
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
  /** The leader cannot read its log, or does not lead in this epoch. Ask again later. */
  retry: 3,
  /** The answer has `oversizedBytes`, which no frame can carry. Report that, and ask again later. */
  oversized: 4,
} as const

const subscription = { topicId: string, partitionId: int32, leaderEpoch: int32, fetchOffset: int64 }

const request = struct({
  brokerId: int32,
  brokerEpoch: int64,
  sessionId: int32,
  sequence: int64,
  maxWaitMs: int32,
  maxBytes: int32,
  positions: structs({
    ...subscription,
    lastFetchedEpoch: int32,
    logStartOffset: int64,
    highWatermark: int64,
    replicatedOffset: int64,
    compactedOffset: int64,
    cleanOffset: int64,
  }),
})

const answer = struct({
  ...subscription,
  kind: int8,
  highWatermark: int64,
  logStartOffset: int64,
  replicatedOffset: int64.default(-1),
  compactedOffset: int64.default(-1),
  divergingEpoch: int32,
  divergingEndOffset: int64,
  oversizedBytes: int32,
  ...producerFields(1),
  records,
})

const response = struct({
  answers: array(answer),
  pieces: structs({ answerId: int64, totalBytes: int32, start: int32, bytes: records }),
  heldMs: int32,
})

export type ReplicaFetchRequest = Decoded<typeof request>
export type ReplicaFetchResponse = Decoded<typeof response>
/** Where a follower's log ends. The leader answers each position once, when it has something new for it. */
export type Position = ReplicaFetchRequest['positions'][number]
export type Answer = Decoded<typeof response>['answers'][number]
export type NewAnswer = NonNullable<Encodable<typeof response>['answers']>[number]
/** A part of an encoded answer that is too large for one response. */
export type Piece = ReplicaFetchResponse['pieces'][number]

/** A response as the leader writes it. */
export interface NewResponse {
  readonly answers: readonly NewAnswer[]
  readonly pieces: readonly Piece[]
  /** Milliseconds between the request's arrival and the response. */
  readonly heldMs: number
}

/** The limit for the positions of a request and for the answers of a response. */
export const maxPartitionsPerMessage = 5_000
/** Bytes of a response on a fast link, which its last answer may exceed by one batch. With the largest batch it fits a frame of 16 MiB. */
export const responseBytes = 4 * 1024 * 1024
/** An upper bound for a position, and for an answer without its records, producers and transactions. */
export const partitionBytes = 128

const dialect = { version: 2, isFlexible: false }

/** The bytes that the pieces of an answer add up to. */
export function encodeAnswer(whole: NewAnswer): Uint8Array {
  return answer.encode(whole, dialect)
}

export function decodeAnswer(bytes: Uint8Array): Answer {
  return answer.decode(bytes, dialect)
}

/** Record batches stay separate pieces, so a response never copies them. */
function codecOf<Format extends Field>(format: Format): BodyCodec<Encodable<Format>> {
  const encoded = new WeakMap<object, Uint8Array[]>()
  const pieces = (body: Encodable<Format>): Uint8Array[] => {
    return encoded.getOrInsertComputed(body as object, () => format.encodePieces(body, dialect))
  }
  return {
    pieces,
    byteLength: (body) => frameByteLength(pieces(body)),
    write: (body, into, at) => into.set(Buffer.concat(pieces(body)), at),
    read: (bytes) => format.decode(bytes, dialect),
  }
}

/** The request with which a follower replicates all partitions of one leader. A received response has every field. */
export const replicaFetchApi: Api<ReplicaFetchRequest, NewResponse> = defineApi({
  key: 1_030,
  name: 'replica-fetch',
  minVersion: dialect.version,
  versions: [
    {
      request: codecOf(request) as BodyCodec<ReplicaFetchRequest>,
      response: codecOf(response) as BodyCodec<NewResponse>,
    },
  ],
})
