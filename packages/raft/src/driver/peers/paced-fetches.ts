import { encodedBytes } from '@quorate/base'
import { TransferPace } from '@quorate/base/internal'
import type { Core } from '../../core/core.ts'
import type {
  FetchRequest,
  FetchResponse,
  FetchSnapshotRequest,
  FetchSnapshotResponse,
  RaftResponse,
} from '../../messages.ts'
import type { NodeOptions } from '../../options.ts'
import { DeliveryError } from '../../ports.ts'
import { BatchAssembly } from './batch-assembly.ts'
import type { TimedResponse } from './fetch-window.ts'

type Send<Request> = (request: Request) => Promise<RaftResponse>

/** The most that a fetch asks for. The leader's `fetchMaxBytes` is usually lower. */
const maxFetchBytes = 16_777_216

/** The first size of a node that starts, as a whole fleet may at the same time. */
const startBytes = 4_096

/** The size after a quiet time. Most commits fit it, and so take one round trip. */
const restartBytes = 16_384

/**
 * Sizes this node's fetches and snapshot chunks to its link, and joins the parts of large batches.
 *
 * Only sizes adapt, and no timeout does: a piece takes a fraction of the request timeout, so the leader and this node keep hearing
 * from each other on a slow link, and a dead leader is detected as soon as on a fast one.
 */
export class PacedFetches {
  readonly #options: NodeOptions
  readonly #core: Core
  readonly #assembly = new BatchAssembly()
  readonly #pace: TransferPace
  /** When a response last used a fair share of the size. */
  #busyMs = -Infinity
  #hadData = false
  #catchUpBytes: number | undefined
  /** The furthest that any attempt has got in the snapshot that was requested last. */
  #furthest = { endOffset: -1, position: 0 }

  constructor(options: NodeOptions, core: Core) {
    this.#options = options
    this.#core = core
    const { maxPayloadBytes, requestTimeoutMs, fetchTimeoutMs } = options
    this.#pace = new TransferPace({
      firstBytes: startBytes,
      fleetSamples: 32,
      maxBytes: Math.min(maxPayloadBytes, maxFetchBytes),
      timeoutMs: Math.min(requestTimeoutMs, fetchTimeoutMs / 2),
    })
  }

  /** See `RaftStatus.catchUpBytes`. */
  get catchUpBytes(): number | undefined {
    return this.#catchUpBytes
  }

  /**
   * Adds a size to `request` and sends it. Resolves with a response that has whole batches or none.
   *
   * @param check - throws if a batch that was joined is malformed
   */
  fetch(
    request: FetchRequest,
    send: Send<FetchRequest>,
    check: (joined: RaftResponse) => RaftResponse,
  ): Promise<RaftResponse> {
    const { clock, transport } = this.#options
    const sentMs = clock.now()
    const sized: { -readonly [Key in keyof FetchRequest]: FetchRequest[Key] } = request
    sized.maxBytes = this.#sizeAt(sentMs)
    if (transport.carriesBatchParts === true) sized.batchPosition = this.#assembly.positionFor(request)
    return send(sized).then((response) => {
      const isServed = response.type === 'fetch' && response.error === undefined
      if (!isServed) return response
      const joined = this.#onFetched(request, response, sentMs)
      return joined === response ? response : check(joined)
    }, this.#onFailure)
  }

  /** Requests a chunk that is no larger than `request` says. */
  fetchChunk(request: FetchSnapshotRequest, send: Send<FetchSnapshotRequest>): Promise<RaftResponse> {
    const sentMs = this.#options.clock.now()
    this.#catchUpBytes ??= 0
    return send({ ...request, maxBytes: Math.min(request.maxBytes, this.#sizeAt(sentMs)) }).then(
      (response) => {
        if (response.type === 'fetch-snapshot') this.#onChunk(request, response, sentMs)
        return response
      },
      this.#onFailure,
    )
  }

  readonly #onFailure = (error: unknown): never => {
    if (error instanceof DeliveryError && error.reason === 'timeout') this.#pace.timedOut()
    throw error
  }

  #onFetched(request: FetchRequest, response: TimedResponse, sentMs: number): FetchResponse {
    const { batches, batchPart, snapshotId } = response
    const bytes = batchPart?.batch.payload.byteLength ?? encodedBytes(batches)
    // A transport may drop `heldMs`. The leader does not hold the fetch of a node that has a backlog.
    const hasBacklog = request.fetchOffset < response.highWatermark || (this.#hadData && bytes > 0)
    const heldMs = response.heldMs ?? (request.maxWaitMs === 0 || hasBacklog ? 0 : undefined)
    this.#hadData = bytes > 0
    const { transitMs, mayHaveQueued } = response
    if (transitMs !== undefined) this.#measure(bytes, this.#options.clock.now() - transitMs, mayHaveQueued)
    else if (heldMs !== undefined) this.#measure(bytes, sentMs + heldMs)
    if (batchPart !== undefined) {
      const joined = this.#assembly.add(request, response, batchPart)
      if (joined.batchPart !== undefined) this.#advance(bytes)
      return joined
    }
    if (snapshotId !== undefined) this.#advance(0)
    // A node that skips ahead has yet to fetch its snapshot.
    else if (this.#core.isSkipping) this.#advance(bytes)
    else this.#catchUpBytes = undefined
    return response
  }

  #onChunk(
    { snapshotId: { endOffset }, position }: FetchSnapshotRequest,
    { chunk }: FetchSnapshotResponse,
    sentMs: number,
  ): void {
    if (!(chunk?.bytes instanceof Uint8Array)) return
    this.#measure(chunk.bytes.byteLength, sentMs)
    if (this.#furthest.endOffset !== endOffset) this.#furthest = { endOffset, position: 0 }
    // A snapshot that fails its checksum is fetched again and again, which is not progress.
    const newBytes = Math.max(0, position + chunk.bytes.byteLength - this.#furthest.position)
    this.#furthest.position += newBytes
    this.#advance(newBytes)
  }

  #advance(bytes: number): void {
    this.#catchUpBytes = (this.#catchUpBytes ?? 0) + bytes
  }

  #measure(bytes: number, sinceMs: number, mayHaveQueued = false): void {
    const nowMs = this.#options.clock.now()
    if (bytes >= this.#pace.maxBytes / 16) this.#busyMs = nowMs
    this.#pace.received(bytes, Math.max(0, nowMs - sinceMs), this.#core.isVoter, mayHaveQueued)
  }

  /**
   * A size that was reached long ago is forgotten. One large write would make a whole fleet ask for it at once. If the link has become
   * slow meanwhile, a piece of that size would also silence the leader for longer than the fetch timeout, and cause an election.
   */
  #sizeAt(nowMs: number): number {
    const isStale = nowMs - this.#busyMs > this.#options.fetchTimeoutMs
    if (isStale) this.#pace.restart(restartBytes)
    return this.#pace.maxBytes
  }
}
