import { type Cancel, type Clock, errorCode, type Logger } from '@quorate/base'
import { errorMessage } from '@quorate/base/internal'
import { type Api, isOutcomeUnknown, RpcError } from '@quorate/transport'
import {
  type BatchedCall,
  type BatchName,
  type BatchRequest,
  type BatchResponse,
  collectApi,
  dropApi,
} from '../protocol/batch-apis.ts'
import type { Connections } from '../protocol/connections.ts'
import { patienceMs, replaced, type Route, type Routes } from './routes.ts'

export interface BatchPorts {
  readonly shards: number
  /** Counts the calls of all batches that have not ended. */
  readonly inFlight: { calls: number }
  readonly connections: Connections
  readonly routes: Routes
  readonly clock: Clock
  readonly logger: Logger
}

/** A call that has not ended. */
interface Pending {
  readonly route: Route
  readonly signal: AbortSignal | undefined
  readonly onAbort: (() => void) | undefined
  readonly resolve: (response: Uint8Array | undefined) => void
  readonly reject: (error: unknown) => void
}

/** A batch is sent with one collection for each such part of the link's round trip, up to a limit. */
const earlyIntervalMs = 2
const maxEarly = 8

/** The calls of one request to a leader, until each has ended. See rules 7 to 9 of decision 107. */
export class Batch {
  /** Of its first call. */
  readonly route: Route
  readonly deadlineMs: number
  bytes = 0
  readonly #name: BatchName
  readonly #ports: BatchPorts
  /** The request is encoded once its connection is open, so a call that ends before that is never sent. */
  readonly #calls: (BatchedCall | null)[] = []
  readonly #pending = new Map<number, Pending>()
  /** The abandoned calls that the leader has not been told of. */
  #dropped: number[] = []
  #cancelWatch: Cancel | undefined
  #isSent = false

  constructor(name: BatchName, route: Route, deadlineMs: number, ports: BatchPorts) {
    this.route = route
    this.deadlineMs = deadlineMs
    this.#name = name
    this.#ports = ports
  }

  get size(): number {
    return this.#calls.length
  }

  add(route: Route, call: BatchedCall, signal: AbortSignal | undefined): Promise<Uint8Array | undefined> {
    const index = this.#calls.push(call) - 1
    this.#ports.inFlight.calls += 1
    const onAbort = signal && (() => this.#giveUp(index, signal.reason))
    signal?.addEventListener('abort', onAbort!)
    return new Promise(
      (resolve, reject) => void this.#pending.set(index, { route, signal, onAbort, resolve, reject }),
    )
  }

  /**
   * Resolves when its first request has ended, and never rejects.
   *
   * @param isAwaited - the next batch will wait for this one, so a single call does not go alone
   * @returns the time for which that request has been at the leader, if it has succeeded
   */
  async send(
    api: Api<BatchRequest, BatchResponse>,
    roundTripMs: number,
    isAwaited: boolean,
  ): Promise<number | undefined> {
    if (this.#pending.size < (isAwaited ? 1 : 2)) return void this.#sendAlone()
    const { topicName, topicId } = this.route.shard
    const { clientId, batch } = this.#name
    const request = { clientId, batch, topicName, topicId, shards: this.#ports.shards, calls: this.#calls }
    this.#isSent = true
    this.#watch()
    try {
      const first = this.#request(api, request)
      const early = this.#collectEarly(
        Math.min(maxEarly, this.#pending.size - 1, roundTripMs / earlyIntervalMs),
      )
      const response = await first
      this.#settle(response)
      if (this.#pending.size > 0) void this.#collect(early)
      return response[1]
    } catch (cause) {
      this.#isSent = isOutcomeUnknown(cause)
      // A leader of release 0.13 has received nothing.
      if (errorCode(cause) === 'RPC_UNKNOWN_API') this.#sendAlone()
      else this.#fail(cause)
      return undefined
    }
  }

  /** On a distant link, each later result would otherwise take a second round trip. If one fails, a later collection shows its loss. */
  #collectEarly(count: number): Promise<unknown>[] {
    const onError = (err: unknown): void =>
      this.#ports.logger.debug({ err }, 'an early collection has failed')
    return Array.from({ length: count }, () =>
      this.#request(collectApi, this.#name).then((response) => this.#settle(response), onError),
    )
  }

  async #collect(early: readonly Promise<unknown>[]): Promise<void> {
    if (early.length > 0) await Promise.all(early)
    try {
      while (this.#pending.size > 0) {
        const response = await this.#request(collectApi, this.#name)
        if (response[0].length === 0) throw new Error('the leader no longer has the call')
        this.#settle(response)
      }
    } catch (cause) {
      // The calls have arrived, even if this request was never sent.
      const isUnknown = errorCode(cause) === 'SHARD_OUTCOME_UNKNOWN'
      this.#fail(isUnknown ? cause : new Error(errorMessage(cause), { cause }))
    }
  }

  #request<Request, Response>(api: Api<Request, Response>, body: Request): Promise<Response> {
    const { connections, clock } = this.#ports
    const timeoutMs = Math.max(1, Math.ceil(this.deadlineMs - clock.now()))
    return connections.to(this.route.address).request(api, body, { timeoutMs })
  }

  #settle([results]: BatchResponse): void {
    for (const [index, body, message] of results) {
      const call = this.#take(index)
      if (body instanceof Uint8Array) call?.resolve(body)
      else call?.reject(new RpcError(body, message!))
    }
  }

  #sendAlone(): void {
    for (const index of this.#pending.keys()) this.#take(index)!.resolve(undefined)
  }

  #fail(error: unknown): void {
    for (const index of this.#pending.keys()) this.#giveUp(index, error)
  }

  /** The leader would otherwise run the call, or keep its result for a collection. */
  #giveUp(index: number, error: unknown): void {
    this.#take(index)!.reject(error)
    if (this.#isSent && this.#dropped.push(index) === 1) void this.#drop()
  }

  /** Its timeout also makes the connection prove that it is not silent, as an aborted request of its own does. */
  async #drop(): Promise<void> {
    const { connections, logger } = this.#ports
    // Many calls may share the signal.
    await Promise.resolve()
    const request = { ...this.#name, indexes: this.#dropped.splice(0) }
    try {
      await connections.to(this.route.address).request(dropApi, request, { timeoutMs: patienceMs })
    } catch (err) {
      logger.debug({ err }, 'cannot tell a leader of abandoned calls')
    }
  }

  /** Gives up each call whose leader has been deposed, and has not responded since. */
  #watch(): void {
    const { clock, routes } = this.#ports
    this.#cancelWatch = clock.setTimer(patienceMs, () => {
      this.#watch()
      for (const [index, { route }] of this.#pending)
        if (route.hasMoved) this.#giveUp(index, replaced())
        else routes.check(route)
    })
  }

  #take(index: number): Pending | undefined {
    const call = this.#pending.get(index)
    if (call === undefined) return undefined
    this.#pending.delete(index)
    this.#calls[index] = null
    this.#ports.inFlight.calls -= 1
    call.signal?.removeEventListener('abort', call.onAbort!)
    if (this.#pending.size === 0) this.#cancelWatch?.()
    return call
  }
}
