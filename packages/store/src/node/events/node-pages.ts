import type { Logger } from '@quorate/base'
import type { Indexer } from '../../event-index/indexer.ts'
import type { Page, PageRequest } from '../../protocol/history/pages.ts'
import type { Ordering } from '../../protocol/ordering.ts'
import { noLeaderError } from '../../client/calls/node-errors.ts'
import { localPage, localPageNow, type LocalPagesSource, noProgress } from './local-pages.ts'
import { ReadPace } from './read-pace.ts'
import { Renewals } from './renewals.ts'
import { remotePage } from '../../client/events/remote-pages.ts'
import { SubscriptionChannel } from '../../client/events/subscriptions/subscription-channel.ts'
import { assertNodeRunning } from '../../protocol/assert-served.ts'
import { assertFitted } from '../../protocol/frame-limit.ts'
import { Transfer, type TransferOptions } from '../../client/events/transfer.ts'
import { healthOf } from '../../problems/backend-health.ts'
import { isAccessRefusal } from '../../protocol/assert-authorized.ts'
import type { ReturnPath } from '../../protocol/return-path.ts'

/** Dependencies of {@link NodePages}. */
export interface NodePagesOptions extends Omit<LocalPagesSource, 'indexer'> {
  readonly indexer: Indexer | undefined
  readonly ordering: Pick<Ordering, 'ask'>
  readonly commandTimeoutMs: number
  readonly logger: Logger
  readonly leaderId: () => number | undefined
  readonly isOn: () => boolean
  /** Waits briefly for the history to be switched on. @returns whether it is */
  readonly becomesOn: (signal: AbortSignal | undefined) => Promise<boolean>
}

/** The pages of a node: from its index, or from the leader if it has none. */
export class NodePages {
  readonly #options: NodePagesOptions
  readonly #local: LocalPagesSource | undefined
  /** Reads do not queue behind subscriptions. */
  readonly #reads: ReadPace
  readonly #subscriptions: ReadPace
  readonly #transfer: Transfer
  readonly #channel: SubscriptionChannel

  constructor(options: NodePagesOptions) {
    const { indexer, clock, logger, commandTimeoutMs: timeoutMs } = options
    this.#options = options
    this.#local = indexer && { ...options, indexer }
    this.#reads = new ReadPace(clock)
    this.#subscriptions = new ReadPace(new Renewals(clock))
    this.#transfer = new Transfer({ ask: this.#askLeader, clock, logger, timeoutMs })
    this.#channel = new SubscriptionChannel(this.#transfer.once, clock)
  }

  /** A `PageSource`. @param pace - that of the request's session, if it has one */
  page(
    request: PageRequest,
    signal: AbortSignal | undefined,
    pace?: ReadPace,
    path?: ReturnPath,
  ): Promise<Page> {
    if (this.#local === undefined || !this.#options.isOn())
      return this.#pageLater(request, signal, pace, path)
    const own = request.isOfSubscription === true ? this.#subscriptions : this.#reads
    return localPage(this.#local, request, signal, pace ?? own, path)
  }

  /** See {@link localPageNow}. The history must be on. */
  pageNow(request: PageRequest): Page | undefined {
    return this.#local && localPageNow(this.#local, request)
  }

  async #pageLater(
    given: PageRequest,
    signal: AbortSignal | undefined,
    pace: ReadPace | undefined,
    path: ReturnPath | undefined,
  ): Promise<Page> {
    const { assertOpen, isOn, becomesOn, leaderId, barrier } = this.#options
    assertOpen()
    if (!isOn() && !(await becomesOn(signal))) {
      // This node may lag indefinitely. Only an error makes a client try another.
      if (given.isLinearizable === true) await barrier(signal)
      return noProgress(given, Infinity)
    }
    if (this.#local !== undefined) return this.page(given, signal, pace, path)
    if (leaderId() === undefined) await barrier(signal)
    const request = { ...given, isFromNode: true }
    return given.isOfSubscription === true
      ? this.#channel.page(request, signal)
      : remotePage(this.#transfer.read, request, signal)
  }

  readonly #askLeader: TransferOptions['ask'] = async (message, timeoutMs) => {
    const { ordering, leaderId, assertOpen } = this.#options
    try {
      const response = await ordering.ask(leaderId() ?? -1, message, { timeoutMs })
      assertNodeRunning(response)
      return response
    } catch (cause) {
      assertOpen()
      assertFitted(cause)
      throw noLeaderError(cause, isAccessRefusal(cause) ? cause.message : healthOf(ordering)?.whyNoLeader?.())
    }
  }
}
