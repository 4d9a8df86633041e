import { type Batch, type Cancel, errorCode } from '@quorate/base'
import { isInstance } from '@quorate/base/internal'
import type { Effect } from '../../core/effects.ts'
import { refusal } from '../../core/refusals.ts'
import type { FetchRequest, FetchResponse, RaftRequest, RaftResponse } from '../../messages.ts'
import type { NodeOptions } from '../../options.ts'
import type { RaftStatus } from '../../status.ts'
import type { HandOver } from '../calls/hand-over.ts'
import type { CoreLoop } from '../core-loop.ts'
import type { LogStorage } from '../storage/log-storage.ts'
import type { WarningLog } from '../warning-log.ts'
import { FittedBatches } from './fitted-batches.ts'
import { malformedRequest } from './message-shape.ts'

type ReplyBatches = Effect & { readonly type: 'reply-batches' }

interface Pending {
  readonly request: RaftRequest
  readonly receivedMs: number
  readonly resolve: (response: RaftResponse) => void
  cancelTimer?: Cancel
}

/** Passes requests from other nodes to the core, and sends its responses. */
export class IncomingRequests {
  readonly #options: NodeOptions
  readonly #fitted: FittedBatches
  readonly #loop: CoreLoop
  readonly #storage: LogStorage
  readonly #warnings: WarningLog
  readonly #handOver: HandOver
  readonly #pending = new Map<number, Pending>()
  #nextId = 1
  /** Fetches that are completed at the end of the tick, so that they include every batch appended until then. */
  #fetches: ReplyBatches[] = []

  constructor(
    options: NodeOptions,
    loop: CoreLoop,
    storage: LogStorage,
    warnings: WarningLog,
    handOver: HandOver,
  ) {
    this.#options = options
    this.#fitted = new FittedBatches(options)
    this.#handOver = handOver
    this.#warnings = warnings
    this.#loop = loop
    this.#storage = storage
  }

  /** Whether {@link sendBatches} has work. */
  get hasFetches(): boolean {
    return this.#fetches.length > 0
  }

  get oversizedBatch(): RaftStatus['oversizedBatch'] {
    return this.#fitted.oversized
  }

  /** Resolves with the response to `request`. Never rejects. */
  serve(request: RaftRequest): Promise<RaftResponse> {
    if (!this.#loop.isOpen) return Promise.resolve(this.#shuttingDown(request))
    const problem = malformedRequest(request)
    if (problem !== undefined) {
      this.#warnings.add({ code: 'INVALID_REQUEST', peer: -1, message: `refused a request: ${problem}` })
      // Epoch 0 tells the sender nothing: this node's own epoch may not be durable yet.
      return Promise.resolve(refusal(request.type, { error: 'INVALID_REQUEST', epoch: 0 }, 0))
    }
    const requestId = this.#nextId
    this.#nextId += 1
    const { promise, resolve } = Promise.withResolvers<RaftResponse>()
    this.#pending.set(requestId, { request, receivedMs: this.#options.clock.now(), resolve })
    this.#loop.step({ type: 'request', requestId, request })
    return promise
  }

  answer(requestId: number, response: RaftResponse): void {
    const pending = this.#pending.get(requestId)
    if (pending === undefined) return
    this.#pending.delete(requestId)
    const { request, receivedMs, resolve } = pending
    // The follower must not take the wait of a long poll for the slowness of its link.
    if (request.type === 'fetch' && request.maxBytes !== undefined && response.error === undefined)
      (response as { heldMs?: number }).heldMs = this.#options.clock.now() - receivedMs
    resolve(response)
  }

  /** Queues a fetch for the next {@link sendBatches}. */
  answerWithBatches(effect: ReplyBatches): void {
    this.#fetches.push(effect)
  }

  /** @returns the number of completed fetches */
  sendBatches(): number {
    if (this.#fetches.length === 0) return 0
    const fetches = this.#fetches
    this.#fetches = []
    for (const fetch of fetches) this.#read(fetch)
    return fetches.length
  }

  /** The node stopped: refuses all pending requests. */
  refuseAll(): void {
    for (const { request, resolve, cancelTimer } of this.#pending.values()) {
      cancelTimer?.()
      resolve(this.#shuttingDown(request))
    }
    this.#pending.clear()
  }

  #read({ requestId, response, from }: ReplyBatches): void {
    const request = this.#pending.get(requestId)?.request
    if (request?.type !== 'fetch') return
    const batches =
      this.#fitted.continued(request) ?? this.#storage.read(from, Infinity, this.#fitted.maxBytesFor(request))
    if (!isInstance(batches, Promise)) return this.#send(requestId, response, batches)
    batches.then(
      (read) => this.#send(requestId, response, read),
      (error: unknown) => {
        // The log was compacted meanwhile. After an empty response the follower fetches again and is sent the snapshot id.
        const isCut = errorCode(error) === 'LOG_OFFSET_OUT_OF_RANGE'
        if (isCut && from < this.#loop.core.startOffset) return this.#send(requestId, response, [], from)
        if (!this.#handOver.canSpare(from) || !['LOG_CORRUPT', 'LOG_IO'].includes(errorCode(error) ?? ''))
          return this.#loop.fail(error as Error)
        this.#handOver.unreadable(error, from)
        this.#send(requestId, response, [], from)
      },
    )
  }

  /** @param limit - caps the high watermark: a follower refuses an empty response that commits beyond its log */
  #send(requestId: number, decided: FetchResponse, batches: readonly Batch[], limit = Infinity): void {
    const { role, epoch } = this.#loop.core
    const highWatermark = Math.min(this.#loop.core.highWatermark, limit)
    // The node may have lost its epoch since, and with it the suffix that it read. The response then names the lost epoch,
    // which is durable; the current one may not be yet.
    const stillLeads = role === 'leader' && epoch === decided.epoch
    if (!stillLeads) {
      const lost = { error: 'NOT_LEADER', epoch: decided.epoch } as const
      return this.answer(requestId, refusal('fetch', lost, decided.highWatermark))
    }
    const pending = this.#pending.get(requestId)
    if (pending?.request.type !== 'fetch') return
    const fitted = this.#fitted.fit(pending.request, batches)
    if (fitted === undefined) return this.#withhold(requestId, pending, pending.request, decided)
    const response = { ...decided, highWatermark, batches: fitted.batches }
    this.answer(requestId, fitted.batchPart === undefined ? response : { ...response, ...fitted })
    if (response.stream !== undefined) this.#loop.step({ type: 'batches-sent', requestId, response })
  }

  /** The next batch cannot be sent. The fetch is held like one that waits for data, so the follower keeps its leader and does not spin. */
  #withhold(requestId: number, pending: Pending, request: FetchRequest, decided: FetchResponse): void {
    const { clock, transport, fetchMaxWaitMs } = this.#options
    const { replicaId: peer, fetchOffset, maxWaitMs } = request
    const what = `the batch at offset ${decided.streamOffset ?? fetchOffset} has ${this.oversizedBatch?.bytes} bytes, and does not fit the transport's maxFrameBytes, ${transport.maxFrameBytes}`
    const message = `${what}; node ${peer} cannot receive it in parts: give that node a transport with carriesBatchParts, or raise the limit`
    this.#warnings.add({ code: 'BATCH_EXCEEDS_FRAME', peer, message })
    const waitMs = Math.max(0, pending.receivedMs + Math.min(maxWaitMs, fetchMaxWaitMs) - clock.now())
    pending.cancelTimer = clock.setTimer(waitMs, () => this.#send(requestId, decided, [], fetchOffset))
  }

  #shuttingDown(request: RaftRequest): RaftResponse {
    const { epoch, highWatermark } = this.#loop.core
    return refusal(request.type, { error: 'SHUTTING_DOWN', epoch }, highWatermark)
  }
}
