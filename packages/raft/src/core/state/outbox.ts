import type { Offset } from '@quorate/base'
import type {
  FetchResponse,
  FetchSnapshotResponse,
  NodeId,
  RaftRequest,
  RaftResponse,
} from '../../messages.ts'
import type { CoreConfig } from '../config.ts'
import type { Effect, SnapshotPart, WriteId } from '../effects.ts'

/** A sent request, kept until its response arrives. */
export interface SentRequest {
  readonly to: NodeId
  readonly request: RaftRequest
  /** An incoming request that is handled again once this one has a response, or has failed. */
  readonly held?: HeldRequest
}

/** An incoming request that waits while this node checks it with the claimed sender. */
export interface HeldRequest {
  readonly requestId: number
  readonly request: RaftRequest
  readonly receivedMs: number
  /** For a fetch: the incarnation that the leader knew for the voter when it asked. */
  readonly incarnation?: number | undefined
}

/** The result of that check. */
export interface Confirmation extends Pick<HeldRequest, 'incarnation' | 'receivedMs'> {
  /** `undefined` if no valid response came. */
  readonly response: RaftResponse | undefined
}

/** Incoming requests that can be held at once. */
const maxHeld = 128

/** The effects of the current step, in order, and the requests that await a response. */
export class Outbox {
  /** The write of this node's current epoch and vote. No message is sent before it is durable. */
  hardStateWrite: WriteId = 0
  readonly #config: CoreConfig
  #effects: Effect[] = []
  #nextCorrelationId = 1
  readonly #sent = new Map<number, SentRequest>()

  constructor(config: CoreConfig) {
    this.#config = config
  }

  emit(effect: Effect): void {
    this.#effects.push(effect)
  }

  /** Sends a request. @returns its correlation id */
  send(to: NodeId, request: RaftRequest, timeoutMs = this.#config.requestTimeoutMs): number {
    const correlationId = this.#nextCorrelationId
    this.#nextCorrelationId += 1
    this.#sent.set(correlationId, { to, request })
    this.#effects.push({
      type: 'request',
      correlationId,
      to,
      request,
      timeoutMs,
      after: this.hardStateWrite,
    })
    return correlationId
  }

  /** Holds an incoming request and sends `question` to check it. @returns false if too many are held already */
  hold(held: HeldRequest, to: NodeId, question: RaftRequest): boolean {
    if ([...this.#sent.values()].filter((sent) => sent.held !== undefined).length >= maxHeld) return false
    // Half the timeout, so that the sender of the held request still gets its response.
    const correlationId = this.send(to, question, this.#config.requestTimeoutMs / 2)
    this.#sent.set(correlationId, { to, request: question, held })
    return true
  }

  /** Whether a request of `type` is held. */
  holds(type: RaftRequest['type']): boolean {
    return [...this.#sent.values()].some(({ held }) => held?.request.type === type)
  }

  /** Removes and returns the held requests of `type`. The questions about them stay in flight. */
  takeHeld(type: RaftRequest['type']): HeldRequest[] {
    const taken: HeldRequest[] = []
    for (const [correlationId, { to, request, held }] of this.#sent) {
      if (held?.request.type !== type) continue
      this.#sent.set(correlationId, { to, request })
      taken.push(held)
    }
    return taken
  }

  reply(requestId: number, response: RaftResponse): void {
    this.#effects.push({ type: 'reply', requestId, response, after: this.hardStateWrite })
  }

  /** Responds to a fetch with the batches from offset `from`. */
  replyBatches(requestId: number, response: FetchResponse, from: Offset): void {
    this.#effects.push({ type: 'reply-batches', requestId, response, from, after: this.hardStateWrite })
  }

  /** Responds with a snapshot chunk. */
  replyChunk(requestId: number, response: FetchSnapshotResponse, part: SnapshotPart): void {
    this.#effects.push({ type: 'reply-chunk', requestId, response, part, after: this.hardStateWrite })
  }

  /** Removes and returns the request that a response or failure belongs to. */
  takeSent(correlationId: number): SentRequest | undefined {
    const sent = this.#sent.get(correlationId)
    this.#sent.delete(correlationId)
    return sent
  }

  /** The effects since the last call. */
  takeEffects(): Effect[] {
    const effects = this.#effects
    this.#effects = []
    return effects
  }
}
