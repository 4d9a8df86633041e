import { KafkaProtocolError } from '@quorate/kafka-protocol'
import type { Decoded, Field } from '@quorate/kafka-protocol/codec'
import {
  array,
  bool,
  int8,
  int16,
  int32,
  int64,
  string,
  struct,
  structs,
} from '@quorate/kafka-protocol/internal'

const producer = { producerId: int64, producerEpoch: int16 }

/** The requests between brokers. A result is the number of a Kafka error code. */
const peerMessages = {
  /** A partition leader asks whether partitions are in the open transaction, or with `shouldAdd` (KIP-890) adds them. */
  verify: {
    type: 0,
    request: struct({
      transactionalId: string,
      ...producer,
      shouldAdd: bool,
      partitions: structs({ topicId: string, partitionId: int32 }),
    }),
    response: struct({ coordinatorEpoch: int32, results: array(int16) }),
  },
  /** A coordinator sends one transaction's markers to the leader of some of its partitions. */
  markers: {
    type: 1,
    request: struct({
      brokerId: int32,
      brokerEpoch: int64,
      sequence: int64,
      ...producer,
      coordinatorEpoch: int32,
      isCommit: bool,
      version: int8,
      partitions: structs({ topicId: string, partitionId: int32, currentLeaderEpoch: int32 }),
    }),
    response: struct({ results: array(int16) }),
  },
} as const

export type PeerType = keyof typeof peerMessages
export type PeerRequest<Type extends PeerType> = Decoded<(typeof peerMessages)[Type]['request']>
export type PeerResponse<Type extends PeerType> = Decoded<(typeof peerMessages)[Type]['response']>

const dialect = { version: 0, isFlexible: true }
const maxPartitions = 100_000

/** A request starts with its type and its version, one byte each. */
export function encodePeerRequest<Type extends PeerType>(name: Type, body: PeerRequest<Type>): Uint8Array {
  const { type, request } = peerMessages[name]
  return Buffer.concat([
    Uint8Array.of(type, dialect.version),
    ...(request as Field).encodePieces(body, dialect),
  ])
}

/** @throws KafkaProtocolError for an unknown type or version, or a malformed body */
export function decodePeerRequest(bytes: Uint8Array): { readonly name: PeerType; readonly body: unknown } {
  const name = (['verify', 'markers'] as const).find((each) => peerMessages[each].type === bytes[0])
  if (name === undefined || bytes[1] !== dialect.version)
    throw new KafkaProtocolError('UNSUPPORTED_VERSION', `unknown request ${bytes[0]}, version ${bytes[1]}`)
  return { name, body: peerMessages[name].request.decode(bytes.subarray(2), dialect, maxPartitions) }
}

export function encodePeerResponse(name: PeerType, body: unknown): Uint8Array {
  return (peerMessages[name].response as Field).encode(body, dialect)
}

export function decodePeerResponse<Type extends PeerType>(name: Type, bytes: Uint8Array): PeerResponse<Type> {
  return peerMessages[name].response.decode(bytes, dialect, maxPartitions) as PeerResponse<Type>
}
