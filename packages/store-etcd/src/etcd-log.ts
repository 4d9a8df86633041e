import { type Logger, type Random, silentLogger, systemRandom } from '@quorate/base'
import type { EntryName, LogEntry, LogPage, PagedSharedLog, StoredSnapshot } from '@quorate/store'
import type { EtcdClient } from './client.ts'
import { isCompacted, isDenied, isOutOfSpace, isRequestTooLarge } from './errors.ts'
import { entryKey, entryOf, Keys, numbersIn, pieceKey, pointerTo } from './keys.ts'
import {
  compact,
  type Compare,
  type KeyValue,
  type Operation,
  txn,
  type TxnAnswer,
  watch,
} from './messages.ts'
import { RangeReader } from './range-reader.ts'

/** Bytes of a request that are reserved for keys and framing. */
const requestOverhead = 16_384
/** The largest entry, and the lowest that the limit falls to when etcd rejects a request as too large. */
const entryBytes = { max: 1_500_000, min: 140_000 } as const
/** Snapshot pieces in one request. By default etcd accepts 128 operations. */
const putPieces = 100

/** Dependencies of an {@link EtcdLog}. */
export interface EtcdLogOptions {
  readonly client: EtcdClient
  readonly name: string
  /** Whether the log may compact the history of the whole etcd cluster. */
  readonly compacts: boolean
  readonly maxRequestBytes: number
  readonly random?: Random | undefined
}

/** A log stored as keys in etcd. {@link Keys} describes the layout. */
export class EtcdLog implements PagedSharedLog {
  readonly historyRefusal =
    'etcd stops all writes at its storage quota (--quota-backend-bytes, 2 GiB by default)'
  readonly name: string
  storeId: string | undefined
  maxEntryBytes: number
  readonly #random: Random
  readonly #client: EtcdClient
  readonly #keys: Keys
  readonly #reader: RangeReader
  readonly #compacts: boolean
  #logger: Logger = silentLogger

  constructor({ client, name, compacts, maxRequestBytes, random = systemRandom }: EtcdLogOptions) {
    this.#random = random
    this.name = name
    this.maxEntryBytes = Math.min(entryBytes.max, maxRequestBytes - requestOverhead)
    this.#client = client
    this.#keys = new Keys(name)
    this.#reader = new RangeReader(client)
    this.#compacts = compacts
  }

  async open(context?: { readonly logger: Logger }): Promise<void> {
    this.#logger = context?.logger ?? silentLogger
    const keys = this.#keys
    // Under the NOSPACE alarm etcd rejects a transaction that contains a put, even in a branch that does not run.
    const [[end] = [], [id] = []] = await this.#reader.read([keys.range('end'), keys.range('id')])
    const known = (end === undefined ? await this.#createLog() : id) ?? (await this.#createId())
    this.storeId = known && Buffer.from(known.value).toString()
  }

  watch(onAppended: (number: number) => void, signal: AbortSignal): Promise<void> {
    return this.#client.stream(
      watch,
      { create: this.#keys.range('end') },
      ({ created, canceled, cancelReason, events }) => {
        if (canceled) throw new Error(`etcd canceled the watch: ${cancelReason}`)
        // Entries appended before the watch started cause no event.
        if (created) onAppended(Infinity)
        for (const { kv } of events) onAppended(numbersIn(kv)[0] ?? Infinity)
      },
      signal,
    )
  }

  async append(after: EntryName, entry: LogEntry): Promise<boolean> {
    const keys = this.#keys
    const puts = [keys.put('end', pointerTo(entry)), keys.put(entryKey(entry.number, entry.id), entry.bytes)]
    try {
      return (await this.#txn(puts, [keys.is('end', 'equal', pointerTo(after))])).succeeded
    } catch (error) {
      this.#lowerLimit(error, entry.bytes.length)
      throw error
    }
  }

  async readPage(number: number): Promise<LogPage> {
    const keys = this.#keys
    for (let from = number; ;) {
      // etcd visits every key of a range whatever its limit, so the range ends where the page does.
      const [page = [], known = [], [end] = []] = await this.#reader.page((count) => [
        keys.range(entryKey(from + 1), entryKey(from + 1 + count)),
        { ...keys.range(entryKey(number), entryKey(number + 1)), keysOnly: true },
        keys.range('end'),
      ])
      const entries = [...known, ...page].map(entryOf)
      const hasMore = (entries.at(-1)?.number ?? from) < (numbersIn(end)[0] ?? 0)
      if (page.length > 0 || !hasMore) return { entries, hasMore }
      // The requested entries were deleted.
      const [[first] = []] = await this.#reader.read([
        { ...keys.range(entryKey(from + 1), 'log0'), keysOnly: true, limit: 1 },
      ])
      if (first === undefined) return { entries, hasMore: false }
      from = entryOf(first).number - 1
    }
  }

  async newestSnapshot(): Promise<StoredSnapshot | undefined> {
    const [[pointer] = []] = await this.#reader.read([this.#keys.range('snapshot')])
    const [number = 0, id = 0, count = 0] = numbersIn(pointer)
    return number === 0 ? undefined : { at: { number, id }, pieces: this.#pieces(number, count) }
  }

  async saveSnapshot(at: EntryName, pieces: AsyncIterable<Uint8Array>): Promise<void> {
    const keys = this.#keys
    const pending: Operation[] = []
    let count = 0
    for await (const piece of pieces) {
      pending.push(keys.put(pieceKey(at.number, count++), piece))
      while (this.#fitting(pending) < pending.length) await this.#putPieces(pending)
    }
    while (pending.length > 0) await this.#putPieces(pending)
    // A slow snapshot must not replace a newer one: the entries that follow it may already be deleted.
    const pointer = pointerTo(at, count)
    const { succeeded } = await this.#txn(
      [keys.put('snapshot', pointer)],
      [keys.is('snapshot', 'less', pointer)],
    )
    if (succeeded) await this.#txn([{ deleteRange: keys.range('snapshots/', pieceKey(at.number)) }])
  }

  async deleteBefore(number: number): Promise<void> {
    const keys = this.#keys
    const deletion = { deleteRange: keys.range('log/', entryKey(number)) }
    const { responses } = await this.#txn([{ range: keys.range('deleted') }, deletion, keys.put('deleted')])
    // Compacting up to the previous deletion keeps the revisions that this store's watchers may still need.
    const revision = responses[0]?.range?.kvs[0]?.modRevision
    if (!this.#compacts || revision === undefined) return
    try {
      await this.#client.call(compact, { revision })
    } catch (err) {
      const message =
        'cannot compact etcd, so it will fill up; give the user the root role, or enable auto-compaction in etcd'
      if (!isCompacted(err)) this.#logger.error({ err, revision }, message)
    }
  }

  async close(): Promise<void> {
    this.#client.close()
  }

  /** It replaces the id that a deleted store of this name may have left behind. @returns the id, also if another process was first */
  async #createLog(): Promise<KeyValue | undefined> {
    const keys = this.#keys
    const first = { number: 0, id: 0 }
    const puts = [
      keys.put('end', pointerTo(first)),
      keys.put(entryKey(0, 0)),
      keys.put('snapshot', pointerTo(first, 0)),
      this.#putId(),
    ]
    await this.#txn(puts, [keys.isAbsent('end')])
    return this.#readId()
  }

  /** For a log of release 0.9 or earlier. A process that cannot write must still open it. */
  async #createId(): Promise<KeyValue | undefined> {
    try {
      await this.#txn([this.#putId()], [this.#keys.isAbsent('id')])
    } catch (err) {
      if (!isDenied(err) && !isOutOfSpace(err)) throw err
      this.#logger.info({ err }, 'cannot give the store an id, so clients cannot tell it from another store')
    }
    return this.#readId()
  }

  #putId(): Operation {
    return this.#keys.put('id', String(Math.floor(this.#random() * 2 ** 53)))
  }

  async #readId(): Promise<KeyValue | undefined> {
    const [[id] = []] = await this.#reader.read([this.#keys.range('id')])
    return id
  }

  async *#pieces(number: number, total: number): AsyncGenerator<Uint8Array, void, undefined> {
    const reader = new RangeReader(this.#client)
    for (let piece = 0; piece < total;) {
      const from = piece
      const [page = []] = await reader.page((count) => [
        this.#keys.range(pieceKey(number, from), pieceKey(number, Math.min(total, from + count))),
      ])
      if (page.length === 0) return
      for (const { value } of page) yield value
      piece += page.length
    }
  }

  /** How many of `puts` fit into one request; at least one. */
  #fitting(puts: readonly Operation[]): number {
    let left = this.maxEntryBytes
    const end = puts.findIndex((each, index) => (left -= bytesIn([each])) < 0 || index === putPieces)
    return end === -1 ? puts.length : Math.max(1, end)
  }

  /** Sends one request and removes its pieces from `pending`, unless it has to be sent again in smaller parts. */
  async #putPieces(pending: Operation[]): Promise<void> {
    const puts = pending.slice(0, this.#fitting(pending))
    try {
      await this.#txn(puts)
      pending.splice(0, puts.length)
    } catch (error) {
      this.#lowerLimit(error, bytesIn(puts))
      if (!isRequestTooLarge(error) || this.#fitting(pending) >= puts.length) throw error
    }
  }

  /** etcd does not publish its `--max-request-bytes`, so a rejection is the only way to learn it. */
  #lowerLimit(error: unknown, rejectedBytes: number): void {
    if (!isRequestTooLarge(error)) return
    this.maxEntryBytes = Math.max(entryBytes.min, Math.min(this.maxEntryBytes, Math.floor(rejectedBytes / 2)))
    const message = 'etcd rejected a request as too large; set `maxRequestBytes` to its --max-request-bytes'
    this.#logger.warn({ rejectedBytes, maxEntryBytes: this.maxEntryBytes }, message)
  }

  #txn(success: readonly Operation[], compare: readonly Compare[] = []): Promise<TxnAnswer> {
    return this.#client.call(txn, { compare, success })
  }
}

function bytesIn(operations: readonly Operation[]): number {
  return operations.reduce((sum, { put }) => sum + (put?.value.length ?? 0), 0)
}
