import type { SeededRandom } from '@quorate/base/testing'
import { type BackpressureLimits, backpressureLimits } from '@quorate/store/internal'
import { gateLimits } from '@quorate/transport/internal'
import type { QueueOptions } from '../../machine/response-queues.ts'

const kibibyte = 1_024
export const maxResultBytes = 16_000

/** What a seed decides for all of its bursts. */
export interface Plan {
  readonly limits: BackpressureLimits
  readonly queues: QueueOptions
  readonly latencyMs: number
  readonly downBytesPerMs: number
  readonly upBytesPerMs: number
  /** The requests in flight on a connection between two nodes. */
  readonly relayLimit: number
}

/** Draws limits of a few KiB, in the proportions that the product's can have. */
export function drawPlan(random: SeededRandom): Plan {
  const sessionBytes = random.pick([8, 16, 48]) * kibibyte
  const limits = {
    ...backpressureLimits,
    sessionBytes,
    totalBytes: random.pick([1, 4, 4, 64]) * sessionBytes,
    ownBytes: sessionBytes / 4,
    sentBytes: random.pick([sessionBytes, backpressureLimits.sentBytes]),
    endedBytes: sessionBytes / 4,
    inputBytesPerMs: random.pick([64, 4_096]),
  }
  const kind = random.pick(['socket', 'socket', 'socket', 'channel', 'channel', 'stale'] as const)
  const queues = {
    kind,
    limits: {
      ...gateLimits,
      bytesPerTurn: random.pick([4, 16]) * kibibyte,
      ownBytes: kibibyte,
      smallResultBytes: 6 * kibibyte,
    },
    // A channel's queue takes four responses with all the results of a session, as it takes four frames by default.
    maxWriteQueueBytes:
      kind === 'socket' ? 32 * random.pick([2, 8, 64]) * kibibyte : 4 * (sessionBytes + maxResultBytes),
    maxBufferedBytes: random.pick([1, 8]) * 512 * kibibyte,
  }
  return {
    limits,
    queues,
    latencyMs: random.pick([0.2, 5, 20]),
    downBytesPerMs: random.pick([300, 2_000, 20_000]),
    upBytesPerMs: random.pick([5_000, 50_000]),
    relayLimit: drawRequestLimit(random),
  }
}

export function drawRequestLimit(random: SeededRandom): number {
  return random.chance(0.5) ? Infinity : 1 + random.upTo(8)
}
