import { type Cancel, encodedBytes } from '@quorate/base'
import { errorText, within } from '@quorate/base/internal'
import { type AttachmentHandler, type Attachments, maxAttachmentBytes } from '../../attachments.ts'
import { retryWaitMs } from '../../core/follower/fetch-request.ts'
import { RaftError } from '../../errors.ts'
import type { FetchRequest, FetchResponse, NodeId, RaftResponse } from '../../messages.ts'
import type { NodeOptions } from '../../options.ts'
import type { RaftRequestHandler, Sender } from '../../ports.ts'

/** Attachments that may wait for a fetch; each takes one. */
const maxWaiting = 64

/** An attachment of this size fits the part of a frame that is left for headers. */
const headroomBytes = 4_096

type Options = Pick<NodeOptions, 'clock' | 'fetchMaxWaitMs' | 'fetchTimeoutMs' | 'logger' | 'maxPayloadBytes'>

interface Waiting {
  readonly to: NodeId
  readonly bytes: Uint8Array
  readonly resolve: (answer: Uint8Array) => void
  readonly reject: (error: Error) => void
  readonly cancelTimer: Cancel
}

/** A fetch of the core, which gets one response however often it is sent. */
interface Fetch {
  readonly to: NodeId
  readonly request: FetchRequest
  readonly send: (request: FetchRequest) => Promise<RaftResponse>
  readonly resolve: (response: RaftResponse) => void
  readonly reject: (error: unknown) => void
  carried: Waiting | undefined
}

/** Adds attachments to fetches and their responses. To the core this looks like a network that duplicates and delays messages. */
export class FetchAttachments implements Attachments {
  readonly #options: Options
  readonly #waiting = new Set<Waiting>()
  /** The latest fetch, until its response arrives. */
  #open: Fetch | undefined
  #handler: AttachmentHandler | undefined
  #stopError: Error | undefined

  constructor(options: Options) {
    this.#options = options
  }

  async send(to: NodeId, attachment: Uint8Array): Promise<Uint8Array> {
    if (this.#stopError !== undefined) throw this.#stopError
    if (attachment.length > maxAttachmentBytes)
      throw new RaftError('RAFT_BATCH_TOO_LARGE', `an attachment may have ${maxAttachmentBytes} bytes`)
    if (this.#waiting.size >= maxWaiting)
      throw new RaftError('RAFT_OVERLOADED', `${maxWaiting} attachments wait for a fetch; retry later`)
    const { clock, fetchTimeoutMs } = this.#options
    const { promise, resolve, reject } = Promise.withResolvers<Uint8Array>()
    const cancelTimer = clock.setTimer(fetchTimeoutMs, () =>
      this.#take(waiting).reject(unanswered(to, 'this node does not fetch from it')),
    )
    const waiting: Waiting = { to, bytes: new Uint8Array(attachment), resolve, reject, cancelTimer }
    this.#waiting.add(waiting)
    // The leader may be holding that fetch, and releases it when it is sent again.
    const open = this.#open
    if (open?.to === to && open.carried === undefined && this.#mayCarry(open)) this.#transmit(open)
    return promise
  }

  serve(handler: AttachmentHandler): void {
    this.#handler = handler
  }

  /** Sends a fetch with `send`, adding an attachment that is waiting or arrives meanwhile. */
  fetch(to: NodeId, request: FetchRequest, send: Fetch['send']): Promise<RaftResponse> {
    return new Promise((resolve, reject) => {
      this.#open = { to, request, send, resolve, reject, carried: undefined }
      this.#transmit(this.#open)
    })
  }

  /**
   * Handles a fetch that has an attachment. The core goes first: it checks that this node leads and that the sender belongs to
   * the quorum.
   */
  async answer(
    request: FetchRequest,
    sender: Sender | undefined,
    core: RaftRequestHandler,
  ): Promise<RaftResponse> {
    const { attachment } = request
    const response = await core(request)
    if (response.type !== 'fetch' || response.error !== undefined || attachment === undefined) return response
    const { clock, logger } = this.#options
    try {
      // The sender may already have waited for this fetch once, and must not time out on the leader.
      const answer = await within(clock, request.maxWaitMs / 2, this.#handler?.(attachment, sender))
      return answer === undefined || answer.length > maxAttachmentBytes
        ? response
        : { ...this.#withRoomFor(answer, request, response), attachment: answer }
    } catch (err) {
      logger.debug({ err, replicaId: request.replicaId }, 'it does not accept attachments')
      return response
    }
  }

  stop(error: Error): void {
    this.#stopError = error
    this.#open?.carried?.reject(error)
    for (const waiting of this.#waiting) this.#take(waiting).reject(error)
  }

  /** If a large attachment and the batches do not fit one frame, the batches wait for the next fetch. */
  #withRoomFor(answer: Uint8Array, { fetchOffset }: FetchRequest, response: FetchResponse): FetchResponse {
    const { batchPart, ...rest } = response
    const bytes = encodedBytes(batchPart === undefined ? response.batches : [batchPart.batch])
    if (answer.length <= headroomBytes || bytes + answer.length <= this.#options.maxPayloadBytes)
      return response
    return { ...rest, batches: [], highWatermark: Math.min(response.highWatermark, fetchOffset) }
  }

  #transmit(fetch: Fetch): void {
    const { to, request } = fetch
    const carried = (fetch.carried = this.#mayCarry(fetch) ? this.#takeFor(to) : undefined)
    fetch.send(carried === undefined ? request : { ...request, attachment: carried.bytes }).then(
      (response) => {
        if (!this.#ends(fetch, carried)) return
        fetch.resolve(response)
        if (response.type === 'fetch' && response.attachment !== undefined)
          carried?.resolve(response.attachment)
        else carried?.reject(unanswered(to, response.error ?? 'the request timed out'))
      },
      (error: unknown) => {
        if (!this.#ends(fetch, carried)) return
        fetch.reject(error)
        carried?.reject(unanswered(to, errorText(error)))
      },
    )
  }

  /** The handler gets half of the hold, which for a voter's retry is too short. The next fetch follows at once. */
  #mayCarry({ request: { maxWaitMs } }: Fetch): boolean {
    return maxWaitMs !== retryWaitMs || maxWaitMs === this.#options.fetchMaxWaitMs
  }

  /** Of a fetch that was sent again, only the second outcome counts. */
  #ends(fetch: Fetch, carried: Waiting | undefined): boolean {
    if (fetch.carried !== carried) return false
    if (this.#open === fetch) this.#open = undefined
    return true
  }

  #takeFor(to: NodeId): Waiting | undefined {
    for (const waiting of this.#waiting) if (waiting.to === to) return this.#take(waiting)
    return undefined
  }

  #take(waiting: Waiting): Waiting {
    this.#waiting.delete(waiting)
    waiting.cancelTimer()
    return waiting
  }
}

function unanswered(to: NodeId, why: string): RaftError {
  return new RaftError('RAFT_LEADER_UNREACHABLE', `node ${to} did not answer an attachment: ${why}`, {
    leaderId: to,
  })
}
