import type { Batch, Epoch, Offset } from '@quorate/base'
import { isControlBatch } from '@quorate/raft'
import type { RecordOf } from '@quorate/store'
import { engineOf } from '@quorate/store/internal'
import { readBatch } from '@quorate/store/internal-testing'
import { unpackMultiple } from 'msgpackr'
import type { Reach } from '../reach.ts'
import { everyRecord } from './ledger.ts'
import { stampsId } from './stamps.ts'

const engine = engineOf(everyRecord)

/** The records that no definition knows: an erasure, a marker of a migration, or a write to one of the store's own rows. */
type OwnRecord =
  | { readonly type: '.erased' | '.migrating' }
  | { readonly type: '.system'; readonly key: string; readonly value: unknown }

/** The action of a record that names the version of its table. */
const versioned = 2

/** See docs/formats/events.md and docs/formats/erasure.md. */
function ownRecordsOf(bytes: Uint8Array): OwnRecord[] {
  return (unpackMultiple(bytes) as [number, number, string, unknown][]).flatMap((record): OwnRecord[] => {
    const [id, action, key, value] = record
    if (id === -1) return [{ type: '.system', key, value }]
    if (id === stampsId && action === versioned && record.length === 4) return [{ type: '.migrating' }]
    return id === 2 ** 32 ? [{ type: '.erased' }] : []
  })
}

/** A change as the log has it. */
export interface CommittedChange {
  readonly records: readonly (RecordOf<typeof everyRecord> | OwnRecord)[]
  /** The same, encoded. */
  readonly bytes: Uint8Array
  /** Of the first record. */
  readonly offset: Offset
  /** The offset in the Raft log after its last batch. */
  readonly logEnd: Offset
  /** Of the leader that wrote it. */
  readonly epoch: Epoch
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
  /** The offsets of the store's own records. */
  readonly #own: Offset[] = []

  /** @param onChange - receives each change once, in order */
  constructor(reach: Reach, onChange: (change: CommittedChange) => void) {
    this.#reach = reach
    this.#onChange = onChange
  }

  /** Whether one of the store's own records has an offset after `after`, up to `until`. */
  hasOwnRecord(after: Offset, until: Offset): boolean {
    return (this.#own.findLast((offset) => offset <= until) ?? 0) > after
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
    const [bytes, offset] = [Buffer.concat(this.#unfinished), this.#count]
    let own: OwnRecord[] | undefined
    const all = engine.everyRecord(bytes).map((record, index) => {
      if (record === undefined) this.#own.push(offset + index + 1)
      return record ?? (own ??= ownRecordsOf(bytes)).shift()!
    })
    this.#unfinished = []
    this.#count += all.length
    this.#onChange({ records: all, bytes, offset, logEnd: this.#seenEnd, epoch: batch.epoch, announced })
  }
}
