import { StoreError } from '../../errors.ts'
import { ByteReader, UnreadableBytesError } from '../../schema/bytes/byte-reader.ts'
import type { Key } from '../../schema/definition/parts.ts'
import { partDifferences, versionsOf } from '../../schema/evolution/outline-changes.ts'
import type { Compiled } from '../apply/compiled.ts'
import type { AnyRow } from '../image/row-indexes.ts'
import { UniqueValues } from '../image/unique-values.ts'
import { DataHandler } from '../parts/data-handler.ts'
import type { PartHandler, Shown } from '../parts/part-handler.ts'
import { TableHandler } from '../parts/table-handler.ts'
import type { RowCheck } from './field-types.ts'
import type { RecordCheck } from './record-check.ts'
import { changedUnique, fieldCheckOf, type PartChange, valueProblem } from './stored-values.ts'

/** A stored row or value that a definition would reject. */
export interface RejectedRow {
  /** The name of its table or value. */
  readonly part: string
  /** Absent for a value, and for a row that cannot be decoded. */
  readonly key?: Key
  readonly message: string
}

type Check = (stored: unknown) => RejectedRow | undefined

/** How a definition differs from the recorded schema. */
interface Differences {
  readonly changeOf: (handler: PartHandler) => PartChange | undefined
  /** The checks by which a leader would warn of a row or a value. */
  readonly typeChecksOf: (handler: PartHandler) => readonly RowCheck[]
  /** The same for events and folds. */
  readonly recordChecks: readonly RecordCheck[]
}

/** Runs the migrations and the changed rules of a definition on the records of a snapshot, and retains none of the rows. */
export class DryRun {
  /** Rows and values that were checked. */
  checked = 0
  /** What a leader with the definition would check the stored events and folds for. */
  readonly recordChecks: readonly RecordCheck[]
  readonly #compiled: Compiled
  readonly #differences: Differences
  readonly #checks = new Map<PartHandler, Check | undefined>()
  readonly #narrowings = new Map<PartHandler, string | undefined>()

  constructor(compiled: Compiled, differences: Differences) {
    this.#compiled = compiled
    this.#differences = differences
    this.recordChecks = differences.recordChecks.filter(({ typeIds }) => typeIds.size > 0)
  }

  /** The rejected ones among the next records. */
  *check(records: Uint8Array): Generator<RejectedRow, void, undefined> {
    for (const from of each(records)) yield* this.#checkRecord(from)
  }

  /** Whether the definition is narrower than a stored layout, so that a replay can meet a record that it cannot read. */
  get isNarrower(): boolean {
    return this.#compiled.handlers.some((handler) => this.#differenceOf(handler) !== undefined)
  }

  /** Why a replay would fail at one of these records, even if a later one has replaced it. */
  unreadable(records: Uint8Array): string | undefined {
    for (const from of each(records)) {
      const count = from.array() - 2
      const handler = this.#compiled.types.read(from)
      const difference = handler && this.#differenceOf(handler)
      if (difference === undefined) continue
      try {
        // An event's `show` would also run its upcast.
        const itsAction = from.number()
        if (handler instanceof DataHandler) handler.fields.read(from, count)
        else handler!.show(itsAction, count, from)
      } catch (error) {
        if (error instanceof UnreadableBytesError) return difference
        // A migration has failed on a row that was replaced since.
        if (!(error instanceof StoreError)) throw error
      }
    }
    return undefined
  }

  #differenceOf(handler: PartHandler): string | undefined {
    return this.#narrowings.getOrInsertComputed(handler, () => {
      const { name } = handler.slot
      const was = this.#differences.changeOf(handler)?.was
      return was && partDifferences({ name, ...was }, { name, ...handler.shape })[0]
    })
  }

  #checkRecord(from: ByteReader): RejectedRow[] {
    const count = from.array() - 2
    const handler = this.#compiled.types.read(from)
    if (handler === undefined) return []
    const check = this.#checks.getOrInsertComputed(handler, () => checkOf(handler, this.#differences))
    if (check === undefined) return []
    const { name: part } = handler.slot
    let shown: readonly Shown[]
    try {
      shown = [handler.show(from.number(), count, from) ?? []].flat()
    } catch (error) {
      this.checked += 1
      if (error instanceof StoreError)
        return [{ part, key: error.details['key'] as Key, message: error.message }]
      if (!(error instanceof UnreadableBytesError)) throw error
      return [{ part, message: this.#differenceOf(handler) ?? error.message }]
    }
    this.checked += shown.length
    return shown.flatMap((record) => ('set' in record ? (check(record.set) ?? []) : []))
  }
}

function* each(records: Uint8Array): Generator<ByteReader, void, undefined> {
  const from = new ByteReader().reset(records)
  while (!from.isAtEnd) {
    const start = from.at
    from.beginRecord()
    from.skip()
    yield new ByteReader().reset(records, start, from.at)
  }
}

function checkOf(handler: PartHandler, { changeOf, typeChecksOf }: Differences): Check | undefined {
  const change = changeOf(handler)
  if (change === undefined) return undefined
  const { shape, slot } = handler
  const part = slot.name
  const typeChecks = typeChecksOf(handler)
  const wrongType = (stored: unknown): string | undefined =>
    typeChecks.reduce<string | undefined>((problem, check) => problem ?? check(stored)?.problem, undefined)
  if (shape.kind === 'value') {
    return (value) => {
      const message = valueProblem(handler, value, change) ?? wrongType(value)
      return message === undefined ? undefined : { part, message }
    }
  }
  if (!(handler instanceof TableHandler) || change.was.kind !== 'table') return undefined
  // A migration parses the rows itself.
  const isMigrated = versionsOf(handler.shape).length > versionsOf(change.was).length
  const checkFields = isMigrated ? undefined : fieldCheckOf(handler, change)
  const values = new UniqueValues(isMigrated ? handler.layout.unique : changedUnique(handler, change))
  return (stored) => {
    const key = handler.keyOf(stored as AnyRow)
    const duplicate = values.add(key, stored as AnyRow)
    const problem = checkFields?.(stored as AnyRow) ?? (duplicate && `: ${duplicate}`)
    const message = problem === undefined ? wrongType(stored) : part + problem
    return message === undefined ? undefined : { part, key, message }
  }
}
