import type { Batch, Offset } from '@quorate/base'
import { isControlBatch } from '@quorate/raft'
import type { RecordOf } from '@quorate/store'
import { engineOf, readBatch } from '@quorate/store/testing'
import type { Reach } from '../reach.ts'
import { everyRecord } from './ledger.ts'

const engine = engineOf(everyRecord)

/** No definition knows the record of an erasure. */
const erasure = { type: '.erased' } as const

/** A change as the log has it. */
export interface CommittedChange {
  readonly records: readonly (RecordOf<typeof everyRecord> | typeof erasure)[]
  /** Of the first record. */
  readonly offset: Offset
  /** The offset in the Raft log after its last batch. */
  readonly logEnd: Offset
  /** The definitions that nodes announced with this change. */
  readonly announced: ReturnType<typeof readBatch>['announced']
}

/** Reassembles multi-batch transactions. Counts them, and those whose leader was lost before the last batch. */
export class CommittedChanges {
  readonly #reach: Reach
  readonly #onChange: (change: CommittedChange) => void
  #seenEnd: Offset = 0
  /** Records that were committed. */
  #count = 0
  #unfinished: Uint8Array[] = []

  /** @param onChange - receives each change once, in order */
  constructor(reach: Reach, onChange: (change: CommittedChange) => void) {
    this.#reach = reach
    this.#onChange = onChange
  }

  /** A node is given `batch`, which is committed. */
  onCommitted(batch: Batch): void {
    if (batch.baseOffset < this.#seenEnd) return
    this.#seenEnd = batch.baseOffset + batch.count
    if (isControlBatch(batch)) return
    const { continues, isContinued, records, announced } = readBatch(batch.payload)
    if (this.#unfinished.length > 0 && !continues) {
      this.#reach.largeChangesCutShort += 1
      this.#unfinished = []
    }
    if (continues && !isContinued) this.#reach.largeChanges += 1
    this.#unfinished.push(records)
    if (isContinued) return
    const all = engine.everyRecord(Buffer.concat(this.#unfinished)).map((record) => record ?? erasure)
    this.#unfinished = []
    const offset = this.#count
    this.#count += all.length
    this.#onChange({ records: all, offset, logEnd: this.#seenEnd, announced })
  }
}
