import type { Page } from '../../protocol/history/pages.ts'
import type { StoredEvent } from '../../schema/definition/events.ts'
import type { EventDecoder } from './event-decoder.ts'

type Result = IteratorResult<StoredEvent, undefined>

/** The pages of one read or subscription. */
export interface Pages {
  /** Undefined after the last. */
  next(): Promise<Page | undefined> | undefined
  /** Makes the next page start again at the event with this offset. */
  rewind(offset: number): void
  /** Makes the `next` that waits resolve with undefined. Only a subscription has it: a read ends by itself. */
  stop?(): void
}

/**
 * Delivers the events of consecutive pages. It behaves as an async generator does, except that `return` and `throw` end a
 * subscription that waits, where a generator would queue them. An event also costs one promise instead of three.
 */
export class EventIterator implements AsyncIterableIterator<StoredEvent, unknown>, AsyncDisposable {
  readonly #pages: Pages
  readonly #signal: AbortSignal | undefined
  /** Undefined after the end. */
  #decoder: EventDecoder | undefined
  #left: number
  readonly #lastErasure: () => number
  #knownErasure: number
  /** The last call that has not settled. Later calls wait for it. */
  #busy: Promise<Result> | undefined

  /**
   * @param signal - ends a subscription, and fails a read
   * @param lastErasure - see `EventReaderOptions`
   */
  constructor(
    pages: Pages,
    decoder: EventDecoder,
    limit: number,
    signal: AbortSignal | undefined,
    lastErasure: () => number,
  ) {
    this.#lastErasure = lastErasure
    this.#knownErasure = lastErasure()
    this.#pages = pages
    this.#decoder = limit > 0 ? decoder : undefined
    this.#left = limit
    this.#signal = signal
  }

  [Symbol.asyncIterator](): this {
    return this
  }

  next(): Promise<Result> {
    if (this.#busy !== undefined) return this.#after(this.#busy, () => this.#step())
    try {
      const result = this.#take()
      return result === undefined ? this.#load() : Promise.resolve(result)
    } catch (error) {
      return Promise.reject(error)
    }
  }

  async return(value?: unknown): Promise<IteratorReturnResult<unknown>> {
    if (this.#busy !== undefined && this.#pages.stop === undefined)
      await this.#after(this.#busy, () => this.#end())
    this.#end()
    return { done: true, value: await value }
  }

  async throw(error: unknown): Promise<never> {
    await this.return()
    throw error
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.return()
  }

  /** Undefined if it needs another page. */
  #take(): Result | undefined {
    if (this.#decoder === undefined) return { done: true, value: undefined }
    try {
      if (this.#lastErasure() !== this.#knownErasure) {
        // The rest of the page may have been erased since it was read.
        this.#knownErasure = this.#lastErasure()
        const offset = this.#decoder.drop()
        if (offset !== undefined) this.#pages.rewind(offset)
      }
      const value = this.#decoder.next()
      if (value === undefined) return undefined
      if (this.#signal?.aborted === true) {
        if (this.#pages.stop === undefined) throw this.#signal.reason
        return this.#end()
      }
      if (--this.#left === 0) this.#end()
      return { done: false, value }
    } catch (error) {
      this.#end()
      throw error
    }
  }

  #load(): Promise<Result> {
    const page = this.#pages.next()
    if (page === undefined) return Promise.resolve(this.#end())
    return this.#track(this.#fromPages(page))
  }

  #step(): Result | Promise<Result> {
    return this.#take() ?? this.#fromPages(this.#pages.next())
  }

  async #fromPages(first: ReturnType<Pages['next']>): Promise<Result> {
    try {
      for (let next = first; this.#begin(await next); next = this.#pages.next()) {
        const result = this.#take()
        if (result !== undefined) return result
      }
    } catch (error) {
      this.#end()
      throw error
    }
    return this.#end()
  }

  #begin(page: Page | undefined): boolean {
    if (page !== undefined) this.#decoder?.begin(page)
    return page !== undefined
  }

  #after(earlier: Promise<Result>, run: () => Result | Promise<Result>): Promise<Result> {
    return this.#track(earlier.then(run, run))
  }

  #track(call: Promise<Result>): Promise<Result> {
    const settled = (): void => {
      if (this.#busy === call) this.#busy = undefined
    }
    call.then(settled, settled)
    return (this.#busy = call)
  }

  #end(): Result {
    this.#decoder = undefined
    this.#pages.stop?.()
    return { done: true, value: undefined }
  }
}
