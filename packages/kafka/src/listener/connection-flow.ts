import { afterOthers } from '@quorate/base/internal'
import type { MemoryBudget } from '@quorate/broker'
import {
  type OutgoingFrame,
  type Peer,
  type RequestContext,
  type RequestHandler,
  TransportError,
} from '@quorate/transport'
import type { ControlledConnection, FlowControl } from '@quorate/transport-tcp'
import { ConnectionState } from './connection-state.ts'
import { type ConnectionAccount, RequestMemory } from './request-memory.ts'
import { type Holding, stallCheckMs, type Stalls } from './stalls.ts'

/** What the connections of one broker share. */
export interface FlowContext {
  readonly budget: () => MemoryBudget
  readonly stalls: Stalls
  /** The request that each connection has started last. */
  readonly requests: WeakMap<Peer, RequestMemory>
}

/** A connection's requests may use this much without the budget, and so may its responses. Heartbeats therefore never wait. */
const ownBytes = 64 * 1024
/** A request takes memory once this much of it has arrived, and each further such amount counts as progress. */
const stepBytes = 16 * 1024
/** Pipelined requests that start before other connections get a turn. */
const requestsPerTurn = 32
const largeRequestShare = 1 / 16
/** A sender's bytes wait in the kernel, so a second of silence is its own doing. A consumer may pause between polls. */
const patience = { sending: 1_000 / stallCheckMs, reading: 5_000 / stallCheckMs } as const

/**
 * Keeps one connection within the broker's memory budget. As in Kafka, it reads a request only when the previous one has passed
 * its turn and the responses have left, so requests behind a long poll or an unread response stay in the client's socket.
 */
export class ConnectionFlow implements FlowControl, ConnectionAccount {
  ownBytes = ownBytes
  readonly state = new ConnectionState()
  readonly stalls: Stalls
  readonly #connection: ControlledConnection
  readonly #context: FlowContext
  /** The request that is arriving, once memory has been requested for it. */
  #incoming: RequestMemory | undefined
  #waitForMemory: AbortController | undefined
  #progressBytes = 0
  /** The request that has the turn. */
  #current: RequestMemory | undefined
  /** Their memory is released once their responses are counted. */
  #answered: RequestMemory[] = []
  #responses: Holding | undefined
  #isHeld = false
  #resumes = 0
  #isEnded = false

  constructor(connection: ControlledConnection, context: FlowContext) {
    this.#connection = connection
    this.#context = context
    this.stalls = context.stalls
  }

  allowance(frameBytes: number, arrivedBytes: number): number {
    if (this.#incoming === undefined) {
      if (this.#isBusy) return this.#hold()
      if (arrivedBytes < Math.min(frameBytes, stepBytes)) return stepBytes
      this.#reserve(frameBytes)
    }
    if (this.#waitForMemory !== undefined) return this.#hold()
    if (arrivedBytes >= this.#progressBytes + stepBytes) {
      this.#progressBytes = arrivedBytes
      this.#incoming?.progressed()
    }
    return frameBytes
  }

  async handle(frame: Uint8Array, context: RequestContext, handler: RequestHandler): Promise<OutgoingFrame> {
    // An empty frame has no bytes to ask an allowance for.
    const request = this.#incoming ?? new RequestMemory(this.#context.budget(), this)
    request.unwatch()
    this.#incoming = undefined
    this.#current = request
    this.#context.requests.set(context.peer, request)
    try {
      return await handler(frame, context)
    } finally {
      this.#answered.push(request)
    }
  }

  passTurn(request: RequestMemory): void {
    if (this.#current === request) this.#current = undefined
    this.#resume()
  }

  update(): void {
    this.#countResponses()
    for (const request of this.#answered.splice(0)) {
      request.finish()
      if (this.#current === request) this.#current = undefined
    }
    this.#resume()
  }

  end(): void {
    this.#isEnded = true
    this.state.close()
    this.#waitForMemory?.abort()
    this.#incoming?.finish()
    this.#countResponses()
  }

  get #isBusy(): boolean {
    return this.#current !== undefined || this.#responses !== undefined
  }

  #hold(): number {
    this.#isHeld = true
    return 0
  }

  #resume(): void {
    const isBlocked = this.#incoming === undefined ? this.#isBusy : this.#waitForMemory !== undefined
    if (!this.#isHeld || isBlocked || this.#isEnded) return
    this.#isHeld = false
    if (++this.#resumes % requestsPerTurn > 0) this.#connection.resume()
    else void afterOthers().then(() => this.#connection.resume())
  }

  #reserve(frameBytes: number): void {
    const budget = this.#context.budget()
    const pool =
      frameBytes > budget.requests.maxBytes * largeRequestShare ? budget.largeRequests : budget.requests
    const request = (this.#incoming = new RequestMemory(budget, this))
    const watch = (): void => request.watch(patience.sending, () => this.#evict('sending its request'))
    this.#progressBytes = 0
    if (request.tryReserve(pool, frameBytes)) return watch()
    this.#waitForMemory = new AbortController()
    void request.reserve(pool, frameBytes, this.#waitForMemory.signal).then(() => {
      this.#waitForMemory = undefined
      watch()
      this.#resume()
    })
  }

  /** A response exists already when its size is known, so it is counted even beyond the limit. */
  #countResponses(): void {
    const { queuedBytes } = this.#connection
    const bytes = this.#isEnded || queuedBytes <= ownBytes ? 0 : queuedBytes
    if (bytes === 0 && this.#responses === undefined) return
    const holding = (this.#responses ??= this.#holdResponses())
    if (bytes < holding.lease.bytes) holding.idleChecks = 0
    holding.lease.resize(bytes)
    if (bytes > 0) return
    this.stalls.delete(holding)
    this.#responses = undefined
  }

  #holdResponses(): Holding {
    const pool = this.#context.budget().responses
    const evict = (): void => this.#evict('reading its responses')
    const holding = { pool, lease: pool.tryAcquire(0)!, patience: patience.reading, idleChecks: 0, evict }
    this.stalls.add(holding)
    return holding
  }

  #evict(activity: string): void {
    const message = `the client has stopped ${activity}, and other clients wait for the memory that it holds`
    this.#connection.fail(new TransportError('TRANSPORT_OVERLOADED', message))
  }
}
