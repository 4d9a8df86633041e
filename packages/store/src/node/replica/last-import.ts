import { type ReceiptEntry, decodeEntries } from '../../protocol/history/history-entry.ts'
import type { HistoryMark } from '../../protocol/history/batch-history.ts'

/** The last import of the open rewrite that this process has applied. The history's state says how far its events are, but not its receipts. */
export class LastImport {
  /** Undefined while an import may have begun before a snapshot. */
  #parts: Uint8Array[] | undefined
  #complete: readonly Uint8Array[] = []

  take({ kind, bytes }: HistoryMark): void {
    if (kind === 'import' || kind === 'import-part') this.#parts?.push(bytes)
    if (kind === 'import') {
      this.#complete = this.#parts ?? []
      this.#parts = []
    } else if (kind === 'continue') this.#parts = []
    else if (kind === 'rewrite' || kind === 'switch' || kind === 'end') {
      this.#complete = []
      this.#parts = []
    }
  }

  /** A snapshot has replaced some batches. */
  forget(): void {
    this.#complete = []
    this.#parts = undefined
  }

  /** The receipts up to this one have been copied. */
  get receipt(): ReceiptEntry | undefined {
    const last = decodeEntries(Buffer.concat(this.#complete)).at(-1)
    return last !== undefined && 'answer' in last ? last : undefined
  }
}
