import { maxPayloadBytes } from '@quorate/base/internal'
import type { Transport } from '@quorate/transport'

const mebibyte = 1_048_576
/** What a version needs beside its changes. */
const versionHeaderBytes = 1_024

/** The sizes that bound a server's memory and messages. */
export interface Limits {
  /** One serialized change or query. */
  readonly inputBytes: number
  readonly resultBytes: number
  /** A group of several changes. */
  readonly groupBytes: number
  /** The groups or the piece of a snapshot in one message. */
  readonly pieceBytes: number
  /** The recent groups of all replicas that are not being copied. */
  readonly recentBytes: number
  /** The recent groups of all replicas that are. */
  readonly pinnedBytes: number
  /** The waiting requests and their results. One shard may use a quarter. An eighth more is a reserve for shards that use little. */
  readonly waitingBytes: number
  /** The waiting requests of subscribers. */
  readonly subscriberBytes: number
  /** The open snapshots that repair or move replicas. */
  readonly copies: number
  /** The exports and imports that a server leads. */
  readonly backups: number
  /** The imports that other servers lead. */
  readonly followedImports: number
}

/** Fits the messages to the frames of `transport`. */
export function limitsOf({ maxFrameBytes }: Pick<Transport, 'maxFrameBytes'>): Limits {
  const payloadBytes = Math.min(maxPayloadBytes(maxFrameBytes), 8 * mebibyte)
  const inputBytes = Math.min(payloadBytes, mebibyte) - versionHeaderBytes
  return {
    inputBytes,
    resultBytes: payloadBytes,
    groupBytes: Math.min(inputBytes, mebibyte / 4),
    pieceBytes: Math.min(inputBytes, mebibyte / 2),
    recentBytes: 64 * mebibyte,
    pinnedBytes: 128 * mebibyte,
    waitingBytes: 64 * mebibyte,
    subscriberBytes: 16 * mebibyte,
    copies: 256,
    backups: 16,
    followedImports: 256,
  }
}
