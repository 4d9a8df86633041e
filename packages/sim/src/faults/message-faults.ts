import type { SeededRandom } from '@quorate/base/testing'
import type { FetchSnapshotResponse } from '@quorate/raft'
import type { MessageFaults } from '../machine/network.ts'

/** The fault rates of a network. An omitted fault does not occur. */
export interface MessageFaultRates {
  readonly minDelayMs: number
  readonly maxDelayMs: number
  /** Share of messages that take up to `stragglerDelayMs`. */
  readonly stragglerRate?: number
  readonly stragglerDelayMs?: number
  /** Share of messages lost, each way. */
  readonly lossRate?: number
  /** Share of requests delivered twice. */
  readonly duplicationRate?: number
  /** Share of snapshot chunks with a flipped bit. */
  readonly corruptionRate?: number
}

/** Delays, drops, duplicates and corrupts messages at these rates. */
export function messageFaults({
  minDelayMs,
  maxDelayMs,
  stragglerRate = 0,
  stragglerDelayMs = 0,
  lossRate = 0,
  duplicationRate = 0,
  corruptionRate = 0,
}: MessageFaultRates): MessageFaults {
  return {
    minDelayMs,
    maxDelayMs,
    longestDelayMs: Math.max(maxDelayMs, stragglerRate > 0 ? stragglerDelayMs : 0),
    delayMs: (random) => {
      if (random.chance(lossRate)) return undefined
      const slowestMs = random.chance(stragglerRate) ? stragglerDelayMs : maxDelayMs
      return random.between(minDelayMs, slowestMs)
    },
    isDuplicated: (random) => random.chance(duplicationRate),
    received: (response, random) =>
      isChunk(response) && random.chance(corruptionRate) ? withWrongBit(response, random) : response,
  }
}

/** A response that carries a part of a snapshot. */
type ChunkResponse = FetchSnapshotResponse & Required<Pick<FetchSnapshotResponse, 'chunk'>>

function isChunk(response: unknown): response is ChunkResponse {
  const { type, chunk } = response as Partial<FetchSnapshotResponse>
  return type === 'fetch-snapshot' && chunk !== undefined
}

function withWrongBit<Response extends ChunkResponse>(response: Response, random: SeededRandom): Response {
  const bytes = Uint8Array.from(response.chunk.bytes)
  const position = random.upTo(bytes.length)
  bytes[position] = (bytes[position] ?? 0) ^ (1 << random.upTo(8))
  return { ...response, chunk: { ...response.chunk, bytes } }
}
