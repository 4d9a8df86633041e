import { errorCode, type SnapshotId } from '@quorate/base'
import type { Effect } from '../../core/effects.ts'
import type { FetchSnapshotResponse, RaftRefusal } from '../../messages.ts'
import type { NodeOptions } from '../../options.ts'
import type { HandOver } from '../calls/hand-over.ts'
import type { CoreLoop } from '../core-loop.ts'
import type { IncomingRequests } from '../peers/incoming-requests.ts'
import { findSnapshot } from './stored-snapshots.ts'

type ReplyChunk = Effect & { readonly type: 'reply-chunk' }

/** Maps the log's errors for a missing range to protocol errors. */
const refusals: Readonly<Record<string, RaftRefusal>> = {
  LOG_SNAPSHOT_NOT_FOUND: 'SNAPSHOT_NOT_FOUND',
  LOG_POSITION_OUT_OF_RANGE: 'POSITION_OUT_OF_RANGE',
}

/** Serves snapshot chunks, and tracks which snapshots are being fetched. */
export class SnapshotAnswers {
  readonly #options: NodeOptions
  readonly #loop: CoreLoop
  readonly #requests: IncomingRequests
  readonly #handOver: HandOver
  /** When a chunk of each snapshot was last requested, by end offset. Of different epochs the last counts. */
  readonly #askedMs = new Map<number, number>()

  constructor(options: NodeOptions, loop: CoreLoop, requests: IncomingRequests, handOver: HandOver) {
    this.#handOver = handOver
    this.#options = options
    this.#loop = loop
    this.#requests = requests
  }

  /** Whether a follower may still request the next chunk. The snapshot and the log after it must then be retained. */
  isInUse({ endOffset }: SnapshotId): boolean {
    const { clock, fetchTimeoutMs } = this.#options
    // The follower requests chunks at least this often: see `chunkBytes` in core/follower/snapshot-pull.ts.
    const holdMs = 2 * fetchTimeoutMs
    for (const [offset, ms] of this.#askedMs) if (clock.now() - ms > holdMs) this.#askedMs.delete(offset)
    return this.#askedMs.has(endOffset)
  }

  add({ requestId, response, part }: ReplyChunk): void {
    const { snapshots, clock } = this.#options
    const info = snapshots === undefined ? undefined : findSnapshot(snapshots, part.snapshotId)
    if (snapshots === undefined || info === undefined)
      return this.#requests.answer(requestId, { ...response, error: 'SNAPSHOT_NOT_FOUND' })
    this.#askedMs.set(info.endOffset, clock.now())
    const { position } = part
    const maxBytes = Math.min(part.maxBytes, this.#options.maxPayloadBytes)
    const { timestampMs, bytes: totalBytes, checksum } = info
    snapshots.read(info, { position, maxBytes }).then(
      (bytes) => {
        const whole = { timestampMs, totalBytes, checksum }
        this.#answer(requestId, {
          ...response,
          chunk: { snapshotId: part.snapshotId, position, bytes, ...whole },
        })
      },
      (error: unknown) => {
        const refusal = refusals[errorCode(error) ?? '']
        if (refusal === undefined) {
          const isOld = info.endOffset < (this.#loop.core.latestSnapshot?.endOffset ?? 0)
          if (!isOld) return this.#loop.fail(error as Error)
          this.#handOver.unreadable(error, info.endOffset)
        }
        this.#answer(requestId, { ...response, error: refusal ?? 'SNAPSHOT_NOT_FOUND' })
      },
    )
  }

  #answer(requestId: number, decided: FetchSnapshotResponse): void {
    const { core } = this.#loop
    // As with batches, a node that lost its epoch meanwhile responds with that epoch, which is durable.
    const stillLeads = core.role === 'leader' && core.epoch === decided.epoch
    const { type, epoch } = decided
    this.#requests.answer(requestId, stillLeads ? decided : { type, epoch, error: 'NOT_LEADER' })
  }
}
