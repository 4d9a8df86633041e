import { errorCode, limitRepeats, type Logger, raceSignal, sleep } from '@quorate/base'
import { StoreError } from '../../errors.ts'
import { Indexer } from '../../event-index/indexer.ts'
import { assertRetainsHistory } from '../../protocol/history/history-state.ts'
import {
  decodePageRequest,
  encodePage,
  historyCommand,
  type Page,
  type PageRequest,
} from '../../protocol/history/pages.ts'
import { encodeRejection } from '../../protocol/history/rejection.ts'
import type { OrderedBatch, Position } from '../../protocol/ordering.ts'
import { type CommandRequest, failure, type Reply } from '../../protocol/reply.ts'
import { CallChecks } from '../leader/call-checks.ts'
import type { CommandExecutor } from '../leader/command-executor.ts'
import type { StoreMeter } from '../metrics/store-meter.ts'
import { noLeaderError } from '../node-errors.ts'
import type { StoreNodeOptions } from '../node-options.ts'
import type { Replica } from '../replica/replica.ts'
import type { Caller } from '../rpc/caller.ts'
import type { Milestones } from '../watch/milestones.ts'
import { EventReader } from './event-reader.ts'
import { HistorySwitch } from './history-switch.ts'
import { localPage, noProgress } from './local-pages.ts'
import { remotePage } from './remote-pages.ts'

/** Dependencies of an {@link EventHistory}. */
export interface EventHistoryOptions extends StoreNodeOptions<any> {
  readonly replica: Replica
  readonly milestones: Milestones
  readonly caller: Pick<Caller, 'call'>
  readonly meter: StoreMeter | undefined
  readonly barrier: (signal: AbortSignal | undefined) => Promise<unknown>
  /** Why the store has ended, if it has. */
  readonly ended: () => StoreError | undefined
}

/** Milliseconds between two requests to switch the history on, while the leader refuses. */
const requestIntervalMs = 2_000
const pollMs = 10

/** The permanent history on one node: it requests and switches it on, keeps the index, and serves its events. */
export class EventHistory {
  readonly reader: EventReader
  /** Absent on a node without a disk, which reads from the leader. */
  readonly indexer: Indexer | undefined
  readonly #options: EventHistoryOptions
  readonly #logger: Logger
  readonly #closed = new AbortController()
  /** This node has the option, or as the leader it was asked by one that has. */
  #isWanted: boolean
  #leaderId: number | undefined
  #switch: HistorySwitch | undefined
  #asking: Promise<void> | undefined

  constructor(options: EventHistoryOptions) {
    const { engine, replica, meter, indexPlace: place, clock, random, commandTimeoutMs, ended } = options
    const logger = (this.#logger = limitRepeats(options.logger, clock))
    const catalog = engine.events
    this.#options = options
    this.#isWanted = options.wantsHistory === true
    this.indexer =
      place &&
      new Indexer({
        ...options,
        place,
        catalog,
        logger,
        applied: () => ({
          history: replica.history,
          id: replica.folded.last.id,
          offset: replica.folded.state.offset,
        }),
        onIndexed: (offset) => meter?.set('store_indexed_offset', Math.max(0, offset)),
        onRebuild: () => meter?.add('store_index_rebuilds', 1),
      })
    this.reader = new EventReader({
      catalog,
      clock,
      random,
      logger,
      isRemote: place === undefined,
      waitMs: commandTimeoutMs / 2,
      source: (request, signal) => this.#page(request, signal),
      isClosed: () => ended()?.code === 'STORE_CLOSED',
    })
  }

  get isOn(): boolean {
    return this.#options.replica.history?.phase === 'complete'
  }

  /** Call it once the log can be read. */
  start(): void {
    this.indexer?.start()
    if (this.#isWanted && !this.isOn) void this.#keepAsking()
  }

  applied(batches: readonly OrderedBatch[]): void {
    this.indexer?.applied(batches)
  }

  /** See `Follower.retainFrom`. Until the history is on, everything is retained, so that it can start as early as possible. */
  retainFrom(): Position | undefined {
    const { history } = this.#options.replica
    if (this.indexer === undefined || (history === undefined && !this.#isWanted)) return undefined
    return history === undefined || history.phase === 'importing' ? 0 : history.position
  }

  /** The checks for a new term of this node. */
  newChecks(): CallChecks | undefined {
    const { engine, replica, clock, commandTimeoutMs, authorization } = this.#options
    const { indexer } = this
    const [history, committed] = [() => replica.history, () => replica.folded.state.offset]
    const [waitMs, hasAuthorization] = [commandTimeoutMs / 2, authorization !== undefined]
    return (
      indexer &&
      new CallChecks({ catalog: engine.events, indexer, history, committed, clock, waitMs, hasAuthorization })
    )
  }

  /** `executor` is given if this node leads. */
  leadership(leaderId: number | undefined, executor: CommandExecutor | undefined): void {
    const options = this.#options
    this.#leaderId = leaderId
    this.#switch?.end()
    this.#switch =
      executor &&
      this.indexer &&
      new HistorySwitch({ ...options, catalog: options.engine.events, executor, logger: this.#logger })
    // An earlier leader may have left it unfinished.
    if (this.#isWanted || options.replica.history?.phase === 'importing') void this.#switch?.run()
  }

  /** Lets the leader know that this node wants the history, before it gets a call that needs it. */
  beforeSending({ options }: CommandRequest): Promise<unknown> | undefined {
    if (options === undefined || this.isOn || !this.#isWanted) return undefined
    // The calls share one request, so that they stay in order. The leader gives each of them the request's error.
    return (this.#asking ??= this.#ask()
      .catch(() => undefined)
      .finally(() => (this.#asking = undefined)))
  }

  /**
   * On the leader, handles the request for the history, and holds back a call that needs it.
   *
   * @returns undefined if the command may run now; otherwise its reply, from `resume` if the history is on in time
   */
  hold(
    { command, input, options }: CommandRequest,
    resume: () => Promise<Reply>,
  ): Promise<Reply> | undefined {
    if (command !== historyCommand && (options === undefined || (this.isOn && this.indexer))) return undefined
    if (command === historyCommand && input[0] === 1) this.#isWanted = true
    return this.#switchOn().then((refusal) => {
      if (refusal !== undefined) return refusal
      const { offset } = this.#options.replica.folded.state
      return command === historyCommand ? { kind: 'answered', answer: new Uint8Array(), offset } : resume()
    })
  }

  /** Responds to another process's request for a page. */
  async serve(input: Uint8Array): Promise<Reply> {
    const answer = await this.#page(decodePageRequest(input), undefined).then(
      encodePage,
      (error: unknown) => {
        if (error instanceof StoreError) return encodeRejection(error)
        throw error
      },
    )
    return { kind: 'answered', answer, offset: 0 }
  }

  /** @throws STORE_HISTORY_DISABLED, STORE_HISTORY_UNSUPPORTED, STORE_UPGRADE_PENDING, STORE_NO_LEADER */
  async untilOn(signal?: AbortSignal): Promise<void> {
    while (!(await this.#becomesOn(signal)));
  }

  /** Resolves when the index has caught up with the image, or has failed. */
  async untilIndexed(): Promise<void> {
    const { indexer } = this
    await indexer?.until(() => indexer.isCurrent || !this.isOn, this.#closed.signal)
  }

  async close(): Promise<void> {
    this.#closed.abort()
    this.#switch?.end()
    await this.indexer?.close()
  }

  async #page(request: PageRequest, signal: AbortSignal | undefined): Promise<Page> {
    const { ordering, replica, clock, barrier } = this.#options
    const { indexer } = this
    const assertOpen = (): void => this.#assertOpen()
    assertOpen()
    if (!this.isOn && !(await this.#becomesOn(signal))) return noProgress(request, Infinity)
    if (indexer !== undefined)
      return localPage({ indexer, replica, clock, barrier, assertOpen }, request, signal)
    if (this.#leaderId === undefined) await barrier(signal)
    const ask = (message: Uint8Array): Promise<Uint8Array> =>
      ordering.ask(this.#leaderId ?? -1, message).catch((cause: unknown) => {
        assertOpen()
        throw noLeaderError(cause)
      })
    return remotePage(ask, { ...request, isFromNode: true }, signal)
  }

  /** @returns false if it is being switched on, or this node has yet to apply that */
  async #becomesOn(signal: AbortSignal | undefined): Promise<boolean> {
    if (this.isOn) return true
    try {
      await raceSignal(this.#ask(), signal)
    } catch (error) {
      this.#assertOpen()
      if (errorCode(error) === 'STORE_OUTCOME_UNKNOWN') throw noLeaderError(error)
      if (errorCode(error) !== 'STORE_INDEX_PENDING') throw error
    }
    if (!this.isOn) await sleep(this.#options.clock, pollMs, signal)
    return this.isOn
  }

  #ask(): Promise<void> {
    const input = Uint8Array.of(Number(this.#isWanted))
    return this.#options.caller.call(historyCommand, input, () => undefined)
  }

  async #keepAsking(): Promise<void> {
    const { signal } = this.#closed
    while (!this.isOn && !signal.aborted) {
      try {
        await this.#ask()
      } catch (err) {
        if (errorCode(err) === 'STORE_MOVED') return
        if (!signal.aborted) this.#logger.info({ err }, 'permanent history is not on yet; retrying')
      }
      if (!this.isOn) await sleep(this.#options.clock, requestIntervalMs, signal).catch(() => undefined)
    }
  }

  /** @returns undefined if the history is on; otherwise the reply to a call that needs it */
  async #switchOn(): Promise<Reply | undefined> {
    const { replica, clock, commandTimeoutMs } = this.#options
    try {
      if (replica.history === undefined && !this.#isWanted) throw disabled()
      if (this.#switch === undefined)
        assertRetainsHistory({ retainsHistory: 'its leader has no place for an index' })
    } catch (error) {
      return failure(historyCommand, error)
    }
    const late = Promise.withResolvers<Reply>()
    const cancel = clock.setTimer(commandTimeoutMs / 2, () =>
      late.resolve(failure(historyCommand, importing())),
    )
    return Promise.race([this.#switch!.run(), late.promise]).finally(cancel)
  }

  #assertOpen(): void {
    const ended = this.#options.ended()
    if (ended !== undefined) throw ended
  }
}

function disabled(): StoreError {
  const message = "the store has no permanent history; open it with history: 'permanent'"
  return new StoreError('STORE_HISTORY_DISABLED', message)
}

function importing(): StoreError {
  const message =
    'the leader is still switching on permanent history; the command was not executed. Retry later'
  return new StoreError('STORE_INDEX_PENDING', message)
}
