/**
 * A row holds the receipts of 32 consecutive calls of one client. Each is its place in the row, its length and its outcome. The row is
 * written again with each receipt, so a larger outcome has a row of its own.
 */
import type { CommandRequest } from '../protocol/command-apis.ts'
import { receiptPrefix } from './format.ts'
import type { Overlay } from './overlay.ts'

const callsInRow = 32
const maxInlineBytes = 40
/** No outcome is empty. */
const elsewhere = 0
/** What a receipt can add to a group beside its outcome: two keys, and the others of its row. */
export const maxReceiptOverheadBytes = 2_048

/** The place of one call's receipt. */
export class Receipt {
  readonly #group: Overlay
  readonly #row: string
  readonly #place: number
  readonly #others: Uint8Array | undefined

  constructor(group: Overlay, { clientId, sequence, deadlineMs }: CommandRequest) {
    this.#group = group
    this.#row = `${receiptPrefix(deadlineMs)}${clientId}${Math.floor(sequence / callsInRow).toString(36)}`
    this.#place = sequence % callsInRow
    this.#others = group.get(this.#row)
  }

  /** The outcome of an earlier attempt. */
  find(): Uint8Array | undefined {
    const row = this.#others
    if (row === undefined) return undefined
    for (let at = 0; at < row.length; at += 2 + row[at + 1]!) {
      if (row[at] !== this.#place) continue
      const length = row[at + 1]!
      if (length !== elsewhere) return row.subarray(at + 2, at + 2 + length)
      const outcome = this.#group.get(this.#ownRow)
      if (outcome === undefined) throw new Error(`the receipt ${this.#ownRow} is missing`)
      return outcome
    }
    return undefined
  }

  store(outcome: Uint8Array): void {
    const length = outcome.length > maxInlineBytes ? elsewhere : outcome.length
    const at = this.#others?.length ?? 0
    const row = Buffer.allocUnsafe(at + 2 + length)
    if (this.#others !== undefined) row.set(this.#others)
    row[at] = this.#place
    row[at + 1] = length
    if (length === elsewhere) this.#group.set(this.#ownRow, outcome)
    else row.set(outcome, at + 2)
    this.#group.set(this.#row, row)
  }

  get #ownRow(): string {
    return `${this.#row}/${this.#place}`
  }
}
