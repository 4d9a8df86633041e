import {
  type ReceiptEntry,
  readEntry,
  receiptLifetimeMs,
  writeEntry,
} from '../../protocol/history/history-entry.ts'
import { VarintReader, writeVarint } from '../../schema/bytes/varint.ts'
import { type IndexContents, pageBytes } from '../contents.ts'
import { IndexDamagedError } from '../storage.ts'
import { FrameFiles, type FrameFilesOptions, noFrames, type Place, type SavedFrames } from './frame-files.ts'
import { PostingCursor, type PostingSource } from './posting-cursor.ts'
import type { RecentPostings } from './recent-postings.ts'
import { allReceipts, type Terms } from './terms.ts'

/** What a manifest records about the receipts. */
export interface SavedReceipts extends SavedFrames {
  readonly count: number
  readonly expired: IndexContents['expired']
}

export const noReceipts: SavedReceipts = { ...noFrames, count: 0, expired: { count: 0, timeMs: 0 } }
/** Receipts are deleted a day after they expire, so that a small correction of the time finds them. */
const keptMs = receiptLifetimeMs + 86_400_000

/** The receipts of an index. They are deleted a file at a time, and merges then drop their postings. */
export class ReceiptFiles {
  readonly frames: FrameFiles
  count: number
  expired: IndexContents['expired']
  readonly #terms: Terms
  #lastMs = 0

  constructor(saved: SavedReceipts, terms: Terms, options: FrameFilesOptions) {
    this.frames = new FrameFiles('receipts', saved, options)
    this.count = saved.count
    this.expired = saved.expired
    this.#terms = terms
  }

  add(receipt: ReceiptEntry, postings: RecentPostings): void {
    const position = this.frames.end
    const out = this.frames.begin()
    writeVarint(out, ++this.count)
    writeEntry(out, receipt)
    this.#list(postings, this.count, receipt, position, this.frames.finish(position))
  }

  /** Lists the stored receipts from position `from` on again. */
  replay(from: number, postings: RecentPostings): void {
    for (const { position, length, payload } of this.frames.scan(Math.max(from, this.frames.start)))
      this.#list(postings, ...decode(payload, 0), position, length)
  }

  /** See `IndexContents.receipts`. */
  page(sources: readonly PostingSource[], after: number, count: number): ReceiptEntry[] {
    const cursor = new PostingCursor(sources, allReceipts, false)
    const places: Place[] = []
    for (let bytes = 0; places.length < count && bytes < pageBytes; bytes += cursor.length) {
      const number = after + 1 + places.length
      if (number <= this.expired.count || cursor.move(number) !== number)
        throw new IndexDamagedError(`receipt ${number} is missing`)
      places.push({ position: cursor.position, length: cursor.length })
    }
    return this.#read(places, after + 1)
  }

  /** The latest receipt with this key. */
  find(sources: readonly PostingSource[], key: Uint8Array): ReceiptEntry | undefined {
    const cursor = new PostingCursor(sources, this.#terms.key(key), true)
    for (
      let number = cursor.move(this.count);
      number > this.expired.count;
      number = cursor.move(number - 1)
    ) {
      const [receipt] = this.#read([cursor], number)
      if (Buffer.compare(receipt!.key, key) === 0) return receipt
    }
    return undefined
  }

  /** Forgets the files whose receipts have expired by the time of the log and by `wallMs`. @returns their names */
  expire(wallMs: number): string[] {
    const names: string[] = []
    for (let next = this.frames.secondStart; next !== undefined; next = this.frames.secondStart) {
      const [first] = this.frames.scan(next, 256)
      const [number, { timeMs }] = decode(first!.payload, 0)
      if (timeMs + keptMs > Math.min(this.#lastMs, wallMs)) break
      this.expired = { count: number - 1, timeMs }
      names.push(this.frames.dropFirst())
    }
    return names
  }

  /** See `FrameFiles.flush`. */
  async flush(): Promise<SavedReceipts> {
    const { count, expired } = this
    return { ...(await this.frames.flush()), count, expired }
  }

  #list(
    postings: RecentPostings,
    number: number,
    { key, timeMs }: ReceiptEntry,
    position: number,
    length: number,
  ): void {
    postings.add(allReceipts, number, position, length)
    postings.add(this.#terms.key(key), number, position, length)
    this.#lastMs = timeMs
  }

  /** @param first - the number of the first; the others follow it */
  #read(places: readonly Place[], first: number): ReceiptEntry[] {
    const receipts: ReceiptEntry[] = []
    this.frames.read(places, (bytes, start, index) => {
      const [number, receipt] = decode(bytes, start)
      if (number !== first + index)
        throw new IndexDamagedError(`receipt ${number} is listed as ${first + index}`)
      receipts.push(receipt)
    })
    return receipts
  }
}

function decode(bytes: Uint8Array, start: number): [number, ReceiptEntry] {
  const from = new VarintReader(bytes, start)
  return [from.varint(), readEntry(from) as ReceiptEntry]
}
