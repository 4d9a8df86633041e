import { backoffMs, type Clock, type Logger, type Random } from '@quorate/base'
import { encodeEntry, type EntryContent } from './entry-codec.ts'
import { newGuestEntryId, newLeaderEntryId } from './entry-id.ts'
import type { LogReader } from './log-reader.ts'
import type { SharedLog } from './shared-log.ts'

/** The content of an entry that is not appended yet. For marks, see leader-proof.ts. */
export type NewEntry = Omit<EntryContent, 'previous'> & { readonly isMark?: boolean }

/** Dependencies of a {@link LogWriter}. */
export interface LogWriterOptions {
  readonly log: Pick<SharedLog, 'append' | 'maxEntryBytes'>
  readonly reader: LogReader
  /** Awaited before each entry. */
  readonly pause: () => Promise<void>
  /** The entry to append after `reader.last`, if any. */
  readonly next: () => NewEntry | undefined
  /** Whether batches must not be appended in this term any more. Checked before each attempt. */
  readonly isFenced: () => boolean
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  /** Stops the writer. */
  readonly signal: AbortSignal
}

const afterError = { minMs: 20, maxMs: 1_000 }
/** A rollback frees the end of the log without a notification, so the writer polls. */
const whileBlocked = { minMs: 2, maxMs: 100 }

/** Appends entries one at a time. The log decides each outcome; the response to an append is only the fastest way to learn it. */
export class LogWriter {
  readonly #options: LogWriterOptions
  #working: Promise<void> | undefined
  /** Ends the current wait. */
  #wake: (() => void) | undefined
  /** The ids of this node's entries with the latest number. An abandoned one may still commit. */
  #own = { number: 0, ids: new Set<number>() }
  /** The current entry was not appended at the first attempt. */
  isRetrying = false
  /** Why the last attempt failed, until an attempt gets a response or the log advances. */
  failure: Error | undefined

  constructor(options: LogWriterOptions) {
    this.#options = options
    options.signal.addEventListener('abort', () => this.#wake?.(), { once: true })
  }

  /** Starts appending, if there is anything to append. @returns when nothing is left */
  work(): Promise<void> {
    this.#working ??= this.#appendAll()
    return this.#working
  }

  /** Whether this node created the entry that was just read. */
  isOwn(id: number): boolean {
    return this.#own.ids.has(id)
  }

  /** Tells the writer that the reader has advanced. */
  moved(): void {
    this.failure = undefined
    this.#wake?.()
  }

  async #appendAll(): Promise<void> {
    const { pause, next, signal } = this.#options
    try {
      for (;;) {
        await pause()
        const entry = signal.aborted ? undefined : next()
        if (entry === undefined) return
        await this.#append(entry)
        this.isRetrying = false
      }
    } finally {
      // Cleared synchronously: work that arrives after the last check would otherwise wait for the next heartbeat.
      this.#working = undefined
    }
  }

  /** Returns when this entry or another follows the current last entry, or when this one is too large or fenced. */
  async #append(content: NewEntry): Promise<void> {
    const { log, reader, isFenced, random, logger, signal } = this.#options
    const after = reader.last
    const bytes = encodeEntry({ ...content, previous: after.id })
    const id = content.isMark === true ? newGuestEntryId(random) : newLeaderEntryId(random)
    const entry = { number: after.number + 1, id, bytes }
    if (this.#own.number !== entry.number) this.#own = { number: entry.number, ids: new Set() }
    this.#own.ids.add(entry.id)
    const isPending = (): boolean => reader.last === after && !signal.aborted
    // The append is conditional, so the entry is written at most once however often it is sent.
    for (let attempt = 0; isPending(); attempt += 1) {
      if (content.batches.length > 0 && isFenced()) return
      try {
        const moved = new Promise<void>((resolve) => (this.#wake = resolve))
        const isAppended = await Promise.race([log.append(after, entry), moved])
        this.failure = undefined
        if (!isPending()) return
        if (isAppended === true) reader.take([entry])
        else await reader.catchUp()
      } catch (err) {
        if (signal.aborted) return
        this.failure = err as Error
        logger.warn({ err }, 'cannot append to the log; retrying')
        if (content.batches.length > 0 && bytes.length > log.maxEntryBytes) return
      }
      if (isPending()) await this.#wait(backoffMs(attempt, random, this.failure ? afterError : whileBlocked))
    }
  }

  async #wait(delayMs: number): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>()
    const cancel = this.#options.clock.setTimer(delayMs, resolve)
    this.isRetrying = true
    this.#wake = resolve
    await promise
    cancel()
  }
}
