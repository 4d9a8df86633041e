import { type Batch, errorCode, nextOffset, type Offset } from '@quorate/base'
import { type BatchHeader, encodeBatch, readRecords } from '@quorate/kafka-protocol'
import { isDamage } from '../../errors.ts'
import { decodeAborts, encodeAborts } from '../partition/checkpoint.ts'
import type { Abort, Transactions } from '../partition/transactions.ts'
import { indexName } from '../storage/index-logs.ts'
import type { PartitionLog, PartitionStorage } from '../storage/partition-log.ts'

/** The checkpoint holds the aborts until they fill a page. */
const abortsPerPage = 128
/** The offsets that one record batch can cover. */
const widestPage = 2 ** 31 - 1
const pagesPerWrite = 256

/**
 * The older aborts of a replica, in a log of their own. Each batch is a page, and covers the offsets that its aborts' markers have in
 * the replica's log. The index is derived from that log, and trusted only up to the `indexedOffset` of its checkpoint.
 */
export class AbortIndex {
  readonly #storage: PartitionStorage
  readonly #name: string
  #pages: PartitionLog | undefined

  constructor(storage: PartitionStorage, logName: string) {
    this.#storage = storage
    this.#name = indexName(logName)
  }

  /** @returns false if the index is damaged, or has no page that ends at `indexedOffset` */
  async open(indexedOffset: Offset): Promise<boolean> {
    try {
      const pages = (this.#pages = await this.#storage.open(this.#name))
      if (indexedOffset <= pages.startOffset || indexedOffset > pages.endOffset) return false
      const [last] = await pages.read(indexedOffset - 1, 1)
      return last !== undefined && nextOffset(last) === indexedOffset
    } catch (error) {
      if (isDamage(error) || errorCode(error) === 'LOG_DISK_FULL') return false
      throw error
    }
  }

  /** Moves whole pages of committed aborts from `transactions` to the index, and deletes the aborts before `startOffset`. */
  async store(transactions: Transactions, startOffset: Offset, highWatermark: Offset): Promise<void> {
    try {
      if (transactions.indexedOffset <= startOffset || this.#pages === undefined) {
        if ((transactions.aborts[0]?.markerOffset ?? Infinity) < startOffset)
          transactions.indexed(startOffset)
        transactions.indexedOffset = 0
        if (this.#pages !== undefined) await this.#delete()
      } else if (this.#pages.startOffset < startOffset) await this.#pages.setStartOffset(startOffset)
      for (;;) {
        const from = transactions.indexedOffset || startOffset
        const batches = pagesOf(transactions.aborts, from, highWatermark)
        if (batches.length === 0) return
        const pages = transactions.indexedOffset > 0 ? this.#pages! : await this.#create(from)
        // A crash can leave pages that no checkpoint refers to.
        await pages.write(pages.endOffset > from ? { truncateTo: from, batches } : { batches })
        transactions.indexed(pages.endOffset)
      }
    } catch (error) {
      // The aborts stay in the checkpoint.
      if (errorCode(error) !== 'LOG_DISK_FULL') throw error
    }
  }

  /**
   * Finds the abort of each batch that has one. The batches are in offset order, and below the last stable offset.
   *
   * @throws LOG_DAMAGED if the index must be rebuilt, and what the storage throws
   */
  async find(
    transactions: Transactions,
    headers: readonly BatchHeader[],
    startOffset: Offset,
  ): Promise<Map<BatchHeader, Abort>> {
    const found = new Map<BatchHeader, Abort>()
    const data = headers.filter(({ isTransactional, isControl }) => isTransactional && !isControl)
    if (data.length === 0) return found
    // Newest first, so that the batches of a producer are taken from the end.
    const byProducer = Map.groupBy(data.toReversed(), ({ producerId }) => producerId)
    const lastOffset = data.at(-1)!.baseOffset
    for await (const aborts of this.#from(transactions, Math.max(startOffset, data[0]!.baseOffset)))
      for (const abort of aborts) {
        const own = byProducer.get(abort.producerId) ?? []
        while ((own.at(-1)?.baseOffset ?? Infinity) < abort.markerOffset) {
          const header = own.pop()!
          if (header.baseOffset >= abort.firstOffset) found.set(header, abort)
        }
        if (abort.stableOffset > lastOffset) return found
      }
    return found
  }

  async close(): Promise<void> {
    const pages = this.#pages
    this.#pages = undefined
    await pages?.close()
  }

  /** The aborts in marker order, from the page that has the first marker at or after `from`. */
  async *#from({ aborts, indexedOffset }: Transactions, from: Offset): AsyncGenerator<readonly Abort[]> {
    const pages = this.#pages
    for (let offset = from; offset < indexedOffset;) {
      // The pages that were deleted meanwhile describe records that are gone.
      const [page] = (await pages?.read(Math.max(offset, pages.startOffset), 1)) ?? []
      // A salvage leaves a batch without records in place of a lost page.
      const value = page && readRecords(page.payload)[0]?.value
      const listed = value && decodeAborts(value)
      if (!listed)
        throw Object.assign(new Error(`${this.#name} lacks offset ${offset}`), { code: 'LOG_DAMAGED' })
      yield listed
      offset = nextOffset(page)
    }
    yield aborts.slice(aborts.findLastIndex(({ markerOffset }) => markerOffset < from) + 1)
  }

  async #create(offset: Offset): Promise<PartitionLog> {
    await this.#delete()
    const pages = (this.#pages = await this.#storage.open(this.#name))
    await pages.reset(offset, new Uint8Array())
    return pages
  }

  async #delete(): Promise<void> {
    await this.close()
    await this.#storage.delete(this.#name)
  }
}

function pagesOf(aborts: readonly Abort[], from: Offset, highWatermark: Offset): Batch[] {
  const pages: Batch[] = []
  for (let index = 0, baseOffset = from; pages.length < pagesPerWrite;) {
    const last = aborts[index + abortsPerPage - 1]
    if (last === undefined || last.markerOffset >= highWatermark) break
    const count = Math.min(last.markerOffset + 1 - baseOffset, widestPage)
    const endOffset = baseOffset + count
    const listed = aborts.slice(index, index + abortsPerPage).filter((each) => each.markerOffset < endOffset)
    const header = { baseOffset, leaderEpoch: 0, lastOffsetDelta: count - 1 }
    const payload = encodeBatch([{ value: encodeAborts(listed) }], header)
    pages.push({ baseOffset, count, epoch: 0, timestampMs: 0, attributes: 0, payload })
    index += listed.length
    baseOffset = endOffset
  }
  return pages
}
