import { backoffMs, type Clock, raceSignal, type Random, sleep } from '@quorate/base'
import { schemaUpdate, withAnnouncements } from '../../protocol/announcements.ts'
import { finalBatch, writeBatch } from '../../protocol/batch-codec.ts'
import { TagWriter } from '../../protocol/history/stored-tags.ts'
import type { Taggers } from '../../state-machine/events/taggers.ts'
import type { LogTime } from '../leader/log-time.ts'
import { StoreError } from '../../errors.ts'
import type { Machine } from '../../state-machine/machine.ts'
import type { Ordering, OrderingTransaction } from '../../protocol/ordering.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { type Committed, TransactionView, type Viewed, viewOf } from './transaction-view.ts'

/** Dependencies of a {@link TransactionCaller}. */
export interface TransactionCallerOptions {
  readonly engine: Machine
  readonly ordering: Pick<Ordering, 'confirm'>
  /** The caller's transaction, as the log backend sees it. */
  readonly transaction: OrderingTransaction
  /** This node's committed state. */
  readonly folded: () => Committed
  readonly taggers: Taggers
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
    options?: object,
  ): Promise<Answer> {
    if (options !== undefined) {
      const message = `${command}: within() does not support unchanged, idempotencyKey, metadata or erase; the command was not executed`
      throw new StoreError('STORE_TRANSACTION_UNSUPPORTED', message, { command })
    }
    const { clock, timeoutMs } = this.#options
    const deadline = new AbortController()
    const cancel = clock.setTimer(timeoutMs, () => deadline.abort(timedOut(command, timeoutMs)))
    const lastAttemptMs = clock.now() + timeoutMs * (1 - reserve)
    const call = this.#last
      .catch(() => undefined)
      .then(async () => take(await this.#call(command, input, lastAttemptMs, deadline.signal)))
      .finally(cancel)
    this.#last = call
    return call
  }

  async #call(
    command: string,
    input: Uint8Array,
    lastAttemptMs: number,
    signal: AbortSignal,
  ): Promise<Uint8Array> {
    const { clock, random } = this.#options
    const remainingMs = (): number => lastAttemptMs - clock.now()
    let [attempt, triedAfter] = [0, NaN]
    while (remainingMs() > 0) {
      const before = await this.#current(remainingMs, signal)
      if (before.last.id === finalBatch)
        throw new StoreError('STORE_MOVED', 'the store has moved to another backend; open it there')
      const { after, answer } = this.#execute(before, command, input)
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

  /** Leaves the batch in `#bytes`, if the command writes. @throws what the command throws */
  #execute(
    before: Viewed,
    command: string,
    input: Uint8Array,
  ): { readonly after: Viewed; readonly answer: Uint8Array } {
    const { engine, time, random } = this.#options
    const now = time.next(before.last.now)
    const leading = { now, up: () => 0, random, memories: new Map(), others: [] }
    this.#records.length = 0
    let decision = engine.decide(before.state, { command, input }, leading, this.#records)
    while (decision.again)
      decision = engine.decide(decision.state, { command, input }, leading, this.#records)
    const { state, answer } = decision
    if (this.#records.length === 0) return { after: before, answer }
    const last = { id: 1 + Math.floor(random() * 2 ** 52), now }
    const update = schemaUpdate(engine, before.memberSchemas, state)
    const announced = update === undefined ? [] : [update]
    this.#bytes.length = 0
    const header = { ...last, previous: before.last.id, continues: false, isContinued: false }
    const [records, { storesTags }] = [this.#records.written(), before]
    const tags = new TagWriter(engine.events, this.#options.taggers)
    if (storesTags) tags.add(engine.events.written(records, before.state.offset), state.offset)
    const history = tags.length === 0 ? undefined : { metadata: [], receipts: [], tags: tags.take() }
    writeBatch(this.#bytes, { ...header, records, answered: [], announced, history })
    return {
      after: { state, last, storesTags, memberSchemas: withAnnouncements(before.memberSchemas, announced) },
      answer,
    }
  }
}

function timedOut(command: string, timeoutMs: number): StoreError {
  const message = `${command}: cannot read the log within ${timeoutMs} ms; the command was not executed`
  return new StoreError('STORE_LOG_UNAVAILABLE', message, { command })
}
