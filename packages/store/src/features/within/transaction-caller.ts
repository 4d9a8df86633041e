import { backoffMs, type Clock, type Logger, type Random, sleep } from '@quorate/base'
import { isInstance, raceSignal } from '@quorate/base/internal'
import { firstCountedId, randomBatchId } from '../../protocol/ancestry.ts'
import { schemaUpdate, withAnnouncements } from '../../protocol/announcements.ts'
import { appendBytes } from '../../protocol/frame-limit.ts'
import { finalBatch, writeBatch } from '../../protocol/batch-codec.ts'
import type { BatchHistory } from '../../protocol/history/batch-history.ts'
import type { Call } from '../../protocol/history/call-options.ts'
import { TagWriter } from '../../protocol/history/stored-tags.ts'
import type { Decision } from '../../state-machine/commands/run.ts'
import type { Request } from '../../state-machine/engine.ts'
import { EntityPending } from '../../state-machine/entities/entity-reads.ts'
import type { Taggers } from '../../state-machine/events/taggers.ts'
import type { LogTime } from '../../node/leader/log-time.ts'
import { assertKeepable, type CallHashes, receiptsOf } from '../../node/leader/receipts.ts'
import { StoreError } from '../../errors.ts'
import type { Machine } from '../../state-machine/machine.ts'
import type { Ordering, OrderingTransaction } from '../../protocol/ordering.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import type { TransactionHistory } from './transaction-history.ts'
import { type Committed, TransactionView, viewAfter, type Viewed, viewOf } from './transaction-view.ts'

/** Dependencies of a {@link TransactionCaller}. */
export interface TransactionCallerOptions {
  readonly engine: Machine
  readonly ordering: Pick<Ordering, 'confirm'>
  /** The caller's transaction, as the log backend sees it. */
  readonly transaction: OrderingTransaction
  /** This node's committed state. */
  readonly folded: () => Committed
  readonly restoredAt: () => number
  /** Whether the log keeps spans, or should begin to. */
  readonly wantsSpans: () => boolean
  readonly logger: Logger
  readonly taggers: Taggers
  readonly history: TransactionHistory
  readonly clock: Clock
  readonly random: Random
  readonly time: LogTime
  /** Milliseconds within which each command settles. */
  readonly timeoutMs: number
}

const retry = { minMs: 1, maxMs: 50 }
/** No attempt starts in this last share of the timeout, so that the deadline rarely leaves an outcome unknown. */
const reserve = 0.1

/** Executes commands on this node, whether or not it is the leader, inside a caller's transaction. */
export class TransactionCaller {
  readonly #options: TransactionCallerOptions
  readonly #bytes = new ByteWriter()
  readonly #records = new ByteWriter()
  readonly #view: TransactionView
  /** For a backend that cannot read through the transaction: the state after this handle's last write. */
  #remembered: Viewed | undefined
  /** Commands run one at a time. */
  #last: Promise<unknown> = Promise.resolve()

  constructor(options: TransactionCallerOptions) {
    this.#options = options
    this.#view = new TransactionView(options.engine)
  }

  /** Whether a later `within` may use this caller again: it reads the transaction before every command. */
  get isReusable(): boolean {
    return this.#options.transaction.read !== undefined
  }

  /** See `Store.within`. */
  call<Answer>(
    command: string,
    input: Uint8Array,
    take: (answer: Uint8Array) => Answer,
    options?: Call,
  ): Promise<Answer> {
    if (options?.erase !== undefined) {
      const message = `${command}: within() does not support erase; the command was not executed`
      throw new StoreError('STORE_TRANSACTION_UNSUPPORTED', message, { command })
    }
    const { clock, timeoutMs } = this.#options
    const deadline = new AbortController()
    const cancel = clock.setTimer(timeoutMs, () => deadline.abort(timedOut(command, timeoutMs)))
    const lastAttemptMs = clock.now() + timeoutMs * (1 - reserve)
    const call = this.#last
      .catch(() => undefined)
      .then(async () => take(await this.#call({ command, input }, options, lastAttemptMs, deadline.signal)))
      .finally(cancel)
    this.#last = call
    return call
  }

  async #call(
    request: Request,
    call: Call | undefined,
    lastAttemptMs: number,
    signal: AbortSignal,
  ): Promise<Uint8Array> {
    const { engine, history, time, clock, random } = this.#options
    const { command, input } = request
    const hashes = call && history.hashesOf(command, input, call)
    if (call !== undefined || engine.usesEntities(command)) await history.untilOn(signal)
    const remainingMs = (): number => lastAttemptMs - clock.now()
    let attempt = 0
    let triedAfter = NaN
    while (remainingMs() > 0) {
      const before = await this.#current(remainingMs, signal)
      if (before.last.id === finalBatch)
        throw new StoreError('STORE_MOVED', 'the store has moved to another backend; open it there')
      const now = time.next(before.last.now)
      const first = hashes && (await history.firstResult(before, hashes, now, signal))
      if (first !== undefined) return first
      if (call?.condition !== undefined) await history.check(before, call.condition, signal)
      const decision = await this.#decide(before, request, call, now, signal)
      const after = this.#write(before, decision, call, hashes, now)
      const { answer } = decision
      if (after === before) return answer
      const isAppended = await this.#append(command, signal)
      this.#remembered = isAppended && !this.isReusable ? after : undefined
      if (isAppended) return answer
      // Back off while one transaction holds the log. A busy leader pauses only briefly, so retry at once when the log moves.
      attempt = before.last.id === triedAfter ? attempt + 1 : 0
      triedAfter = before.last.id
      await sleep(clock, Math.max(0, Math.min(backoffMs(attempt, random, retry), remainingMs())))
    }
    const message = `${command}: other writers held the log until commandTimeoutMs passed; the command was not executed`
    throw new StoreError('STORE_OVERLOADED', message, { command })
  }

  /** The state that the transaction sees. */
  async #current(remainingMs: () => number, signal: AbortSignal): Promise<Viewed> {
    const { ordering, transaction, folded } = this.#options
    if (transaction.read === undefined) {
      if (this.#remembered !== undefined) return this.#remembered
      await raceSignal(ordering.confirm({ signal }), signal)
      return viewOf(folded())
    }
    const view = this.#view
    await transaction.read({
      reset: () => view.reset(folded()),
      apply: (batch) => view.apply(batch),
      remainingMs,
      signal,
    })
    return view.folded
  }

  async #append(command: string, signal: AbortSignal): Promise<boolean> {
    try {
      return await raceSignal(this.#options.transaction.append(this.#bytes.written()), signal)
    } catch (error) {
      if (error !== signal.reason) throw error
      const message = `${command}: the database did not respond to the write within commandTimeoutMs; roll the transaction back`
      throw new StoreError('STORE_OUTCOME_UNKNOWN', message, { command })
    }
  }

  /** Runs every step of the command, and leaves its records in `#records`. @throws what the command throws */
  async #decide(
    before: Viewed,
    request: Request,
    call: Call | undefined,
    now: number,
    signal: AbortSignal,
  ): Promise<Decision> {
    const { engine, history, random, restoredAt } = this.#options
    const leading = { now, up: () => 0, restoredAt, random, memories: new Map(), others: [] }
    let view = before
    let entities = history.entitiesOf(before, call, signal)
    for (this.#records.length = 0; ;) {
      const start = this.#records.length
      try {
        const decision = engine.decide(view.state, request, { ...leading, entities }, this.#records)
        assertKeepable(request.command, call, decision)
        if (!decision.again) return decision
        const step = { ...before.last, now, history: metadataOf(view, decision, call) }
        view = viewAfter(view, [step], Buffer.from(this.#records.written(start)), decision.state)
        entities = history.entitiesOf(view, call, signal)
      } catch (error) {
        if (!isInstance(error, EntityPending)) throw error
        await error.loaded
      }
    }
  }

  /** Leaves the batch in `#bytes`. @returns `before` if there is nothing to write */
  #write(
    before: Viewed,
    decision: Decision,
    call: Call | undefined,
    hashes: readonly CallHashes[] | undefined,
    now: number,
  ): Viewed {
    const { engine, random, taggers, wantsSpans, ordering, logger } = this.#options
    const { state, answer } = decision
    const records = Buffer.from(this.#records.written())
    if (records.length === 0 && hashes === undefined) return before
    // An eighth of the entry is left for the tags, the metadata and the receipts.
    const fits = (bytes: number): boolean => bytes + records.length <= (7 / 8) * appendBytes(ordering)
    const update = schemaUpdate(engine, before.memberSchemas, state, false, { room: { fits, logger } })
    const announced = update === undefined ? [] : [update]
    const tags = new TagWriter(engine.events, taggers)
    if (before.storesTags) tags.add(engine.events.written(records, before.state.offset), state.offset)
    const { metadata } = metadataOf(before, decision, call)
    const receipts = receiptsOf(hashes ?? [], answer)
    const hasHistory = tags.length + metadata.length + receipts.length > 0
    const history = hasHistory
      ? { metadata, receipts, ...(tags.length > 0 && { tags: tags.take() }) }
      : undefined
    const header = { previous: before.last.id, now }
    // A random id would begin no spans, and a copy with the same seed would use it too.
    const id = wantsSpans() ? firstCountedId(random, header, records) : randomBatchId(random)
    const batch = { id, ...header, history }
    this.#bytes.length = 0
    writeBatch(this.#bytes, {
      ...batch,
      continues: false,
      isContinued: false,
      records,
      answered: [],
      announced,
    })
    return {
      ...viewAfter(before, [batch], records, state),
      memberSchemas: withAnnouncements(before.memberSchemas, announced),
    }
  }
}

function metadataOf(
  { state: { offset: after } }: Viewed,
  { state: { offset: until } }: Decision,
  call: Call | undefined,
): BatchHistory {
  return {
    metadata: call?.metadata.length && until > after ? [{ after, until, bytes: call.metadata }] : [],
    receipts: [],
  }
}

function timedOut(command: string, timeoutMs: number): StoreError {
  const message = `${command}: cannot read the log within ${timeoutMs} ms; the command was not executed`
  return new StoreError('STORE_LOG_UNAVAILABLE', message, { command })
}
