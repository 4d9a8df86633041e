import type { Random } from '@quorate/base'
import { raceSignal } from '@quorate/base/internal'
import { StoreError } from '../../errors.ts'
import type { OrderingTransaction, TransactionRead } from '../../protocol/ordering.ts'
import { encodeEntry } from './entry-codec.ts'
import { newGuestEntryId } from './entry-id.ts'
import { contentOf } from './log-pages.ts'
import type { LogReader } from './log-reader.ts'
import type { EntryName, SharedLog, TransactionPage } from './shared-log.ts'

/** Dependencies of a {@link LogTransaction}. */
export interface LogTransactionOptions {
  /** A log that has `appendWithin`. */
  readonly log: Pick<SharedLog, 'appendWithin' | 'readWithin' | 'maxEntryBytes'>
  /** This node's reader. @throws STORE_CLOSED */
  readonly reader: () => LogReader
  readonly transaction: object
  readonly random: Random
}

type ReadPage = (number: number, timeoutMs: number) => Promise<TransactionPage>

/**
 * Reads and appends entries inside a caller's transaction.
 *
 * Entries read here may be uncommitted, so they never reach this node's own state.
 */
export class LogTransaction implements OrderingTransaction {
  readonly read?: (request: TransactionRead) => Promise<void>
  readonly #options: LogTransactionOptions
  /** The entry that the next append follows. */
  #last: EntryName | undefined
  /** The transaction's snapshot predates `#last`. */
  #isStale = false

  constructor(options: LogTransactionOptions) {
    this.#options = options
    const readPage = options.log.readWithin?.bind(options.log, options.transaction)
    if (readPage !== undefined) this.read = (request) => this.#read(readPage, request)
  }

  async append(batch: Uint8Array): Promise<boolean> {
    const { log, reader, transaction, random } = this.#options
    const after = this.#last ?? reader().applied
    if (after === undefined) return false
    if (this.#isStale) throw staleSnapshot(after)
    const bytes = encodeEntry({ previous: after.id, batches: [batch] })
    if (bytes.length > log.maxEntryBytes) {
      const message = `the command writes ${bytes.length} bytes; the limit inside a transaction is ${log.maxEntryBytes}`
      throw new StoreError('STORE_TRANSACTION_TOO_LARGE', message, { bytes: bytes.length })
    }
    const entry = { number: after.number + 1, id: newGuestEntryId(random), bytes }
    const isAppended = (await log.appendWithin?.(transaction, after, entry)) === true
    // With `read`, the next command finds this entry in the log, unless it was rolled back.
    if (this.read === undefined) this.#last = isAppended ? { number: entry.number, id: entry.id } : undefined
    return isAppended
  }

  async #read(readPage: ReadPage, request: TransactionRead): Promise<void> {
    const reader = this.#options.reader()
    const resumeAt = this.#last
    // Continuing from the previous read keeps a transaction with many commands linear.
    if (resumeAt !== undefined && resumeAt.number > reader.last.number)
      if ((await this.#follow(readPage, resumeAt, request)) === 'current') return
    for (let isConfirmed = false; ; isConfirmed = true) {
      const { applied } = reader
      if (applied !== undefined) {
        request.reset()
        const outcome = await this.#follow(readPage, applied, request)
        if (outcome === 'current' || (outcome === 'snapshot' && isConfirmed)) return
        if (outcome === 'invisible' && isConfirmed) throw otherDatabase(applied)
      }
      // Only the node can load a snapshot, notice a replaced history, or see beyond the transaction's own snapshot.
      await raceSignal(reader.catchUp(), request.signal)
    }
  }

  /** Applies the entries after `from`, and sets `#last` if it reaches the end of what the transaction sees. */
  async #follow(
    readPage: ReadPage,
    from: EntryName,
    { apply, remainingMs, signal }: TransactionRead,
  ): Promise<'current' | 'snapshot' | 'invisible' | 'interrupted'> {
    this.#last = undefined
    for (let last = from; ;) {
      signal.throwIfAborted()
      const { entries, hasMore, isCurrent } = await raceSignal(readPage(last.number, remainingMs()), signal)
      const [known, ...following] = entries
      this.#isStale = known === undefined
      if (known === undefined && isCurrent) return 'invisible'
      if (known !== undefined && (known.number !== last.number || known.id !== last.id)) return 'interrupted'
      for (const { number, id, bytes } of following) {
        const { previous, batches } = contentOf(bytes)
        if (previous !== last.id || !batches.every((batch) => apply(batch))) return 'interrupted'
        last = { number, id }
      }
      if (hasMore) continue
      this.#last = last
      return isCurrent ? 'current' : 'snapshot'
    }
  }
}

function staleSnapshot({ number }: EntryName): StoreError {
  const message =
    `the transaction cannot append after log entry ${number}, because its REPEATABLE READ or SERIALIZABLE snapshot ` +
    'predates that entry; use READ COMMITTED'
  return new StoreError('STORE_TRANSACTION_UNSUPPORTED', message, { number })
}

function otherDatabase({ number }: EntryName): StoreError {
  const message = `the transaction cannot see log entry ${number}; use a client of the database that holds the store`
  return new StoreError('STORE_TRANSACTION_UNSUPPORTED', message, { number })
}
