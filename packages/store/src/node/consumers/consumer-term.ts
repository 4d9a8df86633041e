import { backoffMs, errorCode, sleep } from '@quorate/base'
import { StoreError } from '../../errors.ts'
import type { ArchivedEvent } from '../../protocol/history/archive.ts'
import type { Page } from '../../protocol/history/pages.ts'
import type { StoredEvent } from '../../schema/definition/events.ts'
import type { ConsumerStatus } from '../../state-machine/system/consumer-command.ts'
import type { Advance } from '../../state-machine/system/consumer-rows.ts'
import { EventDecoder } from '../events/event-decoder.ts'
import type { Pages } from '../events/event-iterator.ts'
import { askConsumer, HandlerCommands } from './consumer-requests.ts'
import { type ConsumerPorts, type ConsumerSpec, isOutage } from './consumer-spec.ts'
import type { Delivery } from './consumer.ts'

/**
 * A consumer with a backlog stores its position and reads its page again after this many milliseconds. A client learns of another
 * process's erasure in no other way.
 */
const maxPageAgeMs = 1_000
const maxBackoffMs = 60_000

/** Delivers events from the stored position, until the process loses the consumer or no longer knows that position. */
export class ConsumerTerm {
  readonly #ports: ConsumerPorts
  readonly #spec: ConsumerSpec
  readonly #holder: number
  readonly #ended = new AbortController()
  /** The position in the store. */
  #stored: number
  /** The offset of the last event that was handled. */
  #handled: number
  #due: readonly number[]
  /** How often the handler has failed, by the offset of the event. */
  readonly #failures = new Map<number, number>()
  /** Another process may hold the consumer from this time on. */
  #expiresMs: number
  #pages: Pages | undefined
  #event: StoredEvent | undefined
  #calledMs: number | undefined

  /** @param askedMs - when the request was sent that has acquired it */
  constructor(
    ports: ConsumerPorts,
    spec: ConsumerSpec,
    { holder, position, due }: ConsumerStatus,
    askedMs: number,
  ) {
    this.#ports = ports
    this.#spec = spec
    this.#holder = holder
    this.#stored = this.#handled = position
    this.#due = due
    this.#expiresMs = askedMs + spec.leaseMs
  }

  get isActive(): boolean {
    return !this.#ended.signal.aborted && this.#ports.clock.now() < this.#expiresMs
  }

  get handled(): number {
    return this.#handled
  }

  get lagMs(): number {
    return this.#event === undefined ? 0 : Math.max(0, this.#ports.clock.wallTime() - this.#event.timeMs)
  }

  /** Returns when the term has ended, and the handler has returned. @throws STORE_CONSUMER_FAILED, and the errors of the store */
  async run(): Promise<void> {
    void this.#renew()
    try {
      while (this.isActive) {
        await this.#replay()
        await this.#follow()
      }
    } finally {
      this.end()
    }
  }

  end(): void {
    this.#ended.abort(new StoreError('STORE_CONSUMER_FENCED', 'this process no longer holds the consumer'))
  }

  /** Stores the position of the last handled event. */
  async commit(): Promise<void> {
    if (this.#handled > this.#stored) await this.#commit(this.#handled, false, false)
  }

  async #follow(): Promise<void> {
    const [{ reader, clock }, { requested }] = [this.#ports, this.#spec]
    const pages = (this.#pages = reader.follow(requested, this.#handled, this.#ended.signal, () => false))
    const erasure = reader.lastErasure()
    const decoder = this.#decoder()
    for (let page; this.#due.length === 0 && (page = await pages.next()); await this.commit()) {
      const staleMs = clock.now() + maxPageAgeMs
      decoder.begin(page)
      for (let event; (event = decoder.next());) {
        const isDone = reader.lastErasure() === erasure && (await this.#deliver(event, page, false))
        if (!isDone || clock.now() >= staleMs) return this.commit()
      }
    }
    // The store was closed.
    if (this.#due.length === 0) this.end()
  }

  async #replay(): Promise<void> {
    for (let offset; this.isActive && (offset = this.#due[0]) !== undefined;) {
      const page = await this.#pageAt(offset, offset)
      const decoder = this.#decoder()
      decoder.begin(page)
      const event = decoder.next()
      // An event that was erased, or that the query no longer matches, stays parked until it is discarded.
      if (event === undefined) await this.#commit(offset, true, true)
      else await this.#deliver(event, page, true)
    }
  }

  async #pageAt(offset: number, until: number): Promise<Page> {
    const request = { query: this.#spec.requested, after: offset - 1, until, limit: 1, waitMs: 0 }
    for (;;) {
      const page = await this.#ports.reader.page(request, this.#ended.signal)
      if (page.reached >= offset) return page
    }
  }

  /** @returns the store's offset at which the event is still as `first` has it @throws STORE_CONSUMER_FENCED */
  async #readAgain(offset: number, first: Page): Promise<number> {
    const page = await this.#pageAt(offset, Infinity)
    const [was, now] = [first, page].map(({ entries }) =>
      (entries as readonly ArchivedEvent[]).find((entry) => entry.offset === offset),
    )
    const isSame = (part: 'record' | 'metadata'): boolean => Buffer.compare(was![part], now![part]) === 0
    if (now !== undefined && isSame('record') && isSame('metadata')) return page.end
    throw new StoreError(
      'STORE_CONSUMER_FENCED',
      `the event at offset ${offset} was erased; nothing was written`,
    )
  }

  /** @returns false if the event is neither handled nor parked. It is then read again, because it may have been erased */
  async #deliver(event: StoredEvent, page: Page, isReplay: boolean): Promise<boolean> {
    if (!this.isActive) return false
    this.#event = event
    try {
      const failure = await this.#call(event, page, isReplay)
      const isDone =
        failure === undefined || (this.isActive && (await this.#failed(event, isReplay, failure)))
      if (isDone) this.#failures.delete(event.offset)
      return isDone
    } finally {
      this.#event = undefined
    }
  }

  /** Waits before a retry, or parks the event. @returns whether it is parked @throws STORE_CONSUMER_FAILED */
  async #failed(
    { offset }: StoredEvent,
    isReplay: boolean,
    failure: { readonly cause: unknown },
  ): Promise<boolean> {
    const { clock, random, logger, meter } = this.#ports
    const { name, retries, onFailure, backoffMs: minMs } = this.#spec
    const [fields, failures] = [
      { err: failure.cause, consumer: name, offset },
      this.#failures.get(offset) ?? 0,
    ]
    if (failures < retries) {
      this.#failures.set(offset, failures + 1)
      logger.warn(fields, 'the handler of a consumer has failed; retrying')
      const delayMs = backoffMs(failures, random, { minMs, maxMs: Math.max(maxBackoffMs, minMs) })
      await sleep(clock, delayMs, this.#ended.signal).catch(() => undefined)
      return false
    }
    const message = `the handler of the consumer ${JSON.stringify(name)} has failed at offset ${offset}`
    if (onFailure === 'stop' && !isReplay)
      throw new StoreError(
        'STORE_CONSUMER_FAILED',
        `${message}: ${String(failure.cause)}`,
        { offset },
        failure,
      )
    await this.#commit(offset, isReplay, true)
    meter?.add('store_consumer_failures', 1)
    logger.warn({ ...fields, code: 'STORE_EVENT_PARKED' }, `${message}; the event is parked`)
    return true
  }

  /** Calls the handler once. @returns its failure @throws an outage that one of its commands has met */
  async #call(
    event: StoredEvent,
    page: Page,
    isReplay: boolean,
  ): Promise<{ readonly cause: unknown } | undefined> {
    const [{ clock, logger }, { name, handler }] = [this.#ports, this.#spec]
    const advance = { ...this.#advanceTo(event.offset, isReplay), readAt: page.end }
    const calls = new HandlerCommands(this.#ports, advance, () => this.#readAgain(event.offset, page))
    let failure: { readonly cause: unknown } | undefined
    this.#calledMs = clock.now()
    try {
      await handler(event, new CurrentDelivery(calls, this.#ended.signal))
    } catch (cause) {
      failure = { cause }
    }
    await calls.end()
    failure ??= calls.lateFailure
    this.#calledMs = undefined
    if (calls.hasCommitted) {
      this.#committed(event.offset, isReplay)
      if (failure === undefined) return undefined
      const fields = {
        code: 'STORE_CONSUMER_FAILED',
        err: failure.cause,
        consumer: name,
        offset: event.offset,
      }
      logger.error(
        fields,
        'the handler of a consumer has failed after its command was committed; the event is not retried',
      )
      return undefined
    }
    if (calls.outage !== undefined) throw calls.outage
    if (isOutage(failure?.cause)) throw failure?.cause
    if (failure !== undefined) return failure
    if (isReplay) await this.#commit(event.offset, true, false)
    else this.#handled = event.offset
    return undefined
  }

  async #commit(offset: number, isReplay: boolean, parks: boolean): Promise<void> {
    const { name, ...advance } = this.#advanceTo(offset, isReplay)
    await askConsumer(this.#ports, name, { kind: 'commit', ...advance, parks })
    this.#committed(offset, isReplay)
  }

  #advanceTo(offset: number, isReplay: boolean): Advance {
    return { name: this.#spec.name, holder: this.#holder, from: this.#stored, offset, isReplay }
  }

  #committed(offset: number, isReplay: boolean): void {
    if (isReplay) this.#due = this.#due.filter((each) => each !== offset)
    else this.#stored = this.#handled = offset
  }

  async #renew(): Promise<void> {
    const [{ clock, logger }, { name, leaseMs, stallMs }] = [this.#ports, this.#spec]
    const { signal } = this.#ended
    const wait = (): Promise<boolean> =>
      sleep(clock, leaseMs / 4, signal).then(
        () => true,
        () => false,
      )
    while (await wait()) {
      const [askedMs, stored, due] = [clock.now(), this.#stored, this.#due]
      if (askedMs - (this.#calledMs ?? askedMs) > stallMs) {
        const message = `the handler of the consumer ${JSON.stringify(name)} has run for over ${stallMs} ms (stallMs), so another process may take over`
        logger.warn({ code: 'STORE_CONSUMER_STALLED', consumer: name, offset: this.#event?.offset }, message)
        return this.end()
      }
      try {
        const status = await askConsumer(this.#ports, name, { kind: 'renew', holder: this.#holder })
        // An earlier position shows that a restore or a failover has lost writes.
        if (status.holder !== this.#holder || status.position < stored) return this.end()
        this.#expiresMs = askedMs + leaseMs
        // A replay that has ended meanwhile may still be listed.
        if (this.#due === due && due.length === 0) this.#due = status.due
        if (this.#due.length > 0) this.#pages?.stop?.()
      } catch (err) {
        if (errorCode(err) !== 'STORE_CLOSED')
          logger.warn({ err, consumer: name }, 'cannot renew the lease of a consumer')
        if (!isOutage(err) || !this.isActive) return this.end()
      }
    }
  }

  #decoder(): EventDecoder {
    return new EventDecoder(this.#ports.engine.events, { query: this.#spec.query, skipsUnknown: false })
  }
}

/** Most handlers call no command, so the commands are made on first use. */
class CurrentDelivery implements Delivery<any> {
  readonly signal: AbortSignal
  readonly #calls: HandlerCommands

  constructor(calls: HandlerCommands, signal: AbortSignal) {
    this.#calls = calls
    this.signal = signal
  }

  get execute(): Delivery<any>['execute'] {
    return this.#calls.commands.execute
  }

  get attempt(): Delivery<any>['attempt'] {
    return this.#calls.commands.attempt
  }
}
