import { StoreError } from '../../errors.ts'
import { ByteReader, UnreadableBytesError } from '../../schema/bytes/byte-reader.ts'
import type { Key } from '../../schema/definition/parts.ts'
import { partDifferences, versionsOf } from '../../schema/evolution/outline-changes.ts'
import type { Compiled } from '../apply/compiled.ts'
import type { AnyRow } from '../image/row-indexes.ts'
import { UniqueValues } from '../image/unique-values.ts'
import type { PartHandler, Shown } from '../parts/part-handler.ts'
import { TableHandler } from '../parts/table-handler.ts'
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

/** Runs the migrations and the changed rules of a definition on the records of a snapshot, and retains none of the rows. */
export class DryRun {
  /** Rows and values that were checked. */
  checked = 0
  readonly #compiled: Compiled
  readonly #changeOf: (handler: PartHandler) => PartChange | undefined
  readonly #checks = new Map<PartHandler, Check | undefined>()

  constructor(compiled: Compiled, changeOf: (handler: PartHandler) => PartChange | undefined) {
    this.#compiled = compiled
    this.#changeOf = changeOf
  }

  /** The rejected ones among the next records. */
  *check(records: Uint8Array): Generator<RejectedRow, void, undefined> {
    const from = new ByteReader().reset(records)
    while (!from.isAtEnd) {
      const start = from.at
      from.beginRecord()
      from.skip()
      yield* this.#checkRecord(new ByteReader().reset(records, start, from.at))
    }
  }

  #checkRecord(from: ByteReader): RejectedRow[] {
    const count = from.array() - 2
    const handler = this.#compiled.types.read(from)
    if (handler === undefined) return []
    if (!this.#checks.has(handler)) this.#checks.set(handler, checkOf(handler, this.#changeOf(handler)))
    const check = this.#checks.get(handler)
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
      const [difference = error.message] = partDifferences(
        { name: part, ...(this.#changeOf(handler) as PartChange).was },
        { name: part, ...handler.shape },
      )
      return [{ part, message: difference }]
    }
    this.checked += shown.length
    return shown.flatMap((record) => ('set' in record ? (check(record.set) ?? []) : []))
  }
}

function checkOf(handler: PartHandler, change: PartChange | undefined): Check | undefined {
  if (change === undefined) return undefined
  const { shape, slot } = handler
  const part = slot.name
  if (shape.kind === 'value') {
    return (value) => {
      const message = valueProblem(handler, value, change)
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
    return problem === undefined ? undefined : { part, key, message: part + problem }
  }
}
