import { StoreError } from '../../errors.ts'
import { ByteReader, UnreadableBytesError } from '../../schema/bytes/byte-reader.ts'
import type { Key } from '../../schema/definition/parts.ts'
import { latestVersion, partDifferences, versionsOf } from '../../schema/evolution/outline-changes.ts'
import type { Compiled } from '../apply/compiled.ts'
import type { AnyRow } from '../image/row-indexes.ts'
import { UniqueValues } from '../image/unique-values.ts'
import { DataHandler } from '../parts/data-handler.ts'
import type { PartHandler, Shown } from '../parts/part-handler.ts'
import { TableHandler } from '../parts/table-handler.ts'
import { MigratingTableHandler } from './migrating-table-handler.ts'
import { changedUnique, fieldCheckOf, type PartChange, valueProblem } from './stored-values.ts'
import type { TypeCheck } from './type-check.ts'

/** A stored row or value that a definition would reject. */
export interface RejectedRow {
  /** The name of its table or value. */
  readonly part: string
  /** Absent for a value, and for a row that cannot be decoded. */
  readonly key?: Key
  readonly message: string
}

type Check = (stored: unknown) => RejectedRow | undefined

/** How a part differs from the recorded one. */
type ChangeOf = (handler: PartHandler) => PartChange | undefined

/** Runs the migrations and the changed rules of a definition on the records of a snapshot, and retains none of the rows. */
export class DryRun {
  /** Rows and values that were checked. */
  checked = 0
  /** What a start of the definition would check the stored values for. */
  readonly types: TypeCheck
  readonly #compiled: Compiled
  readonly #changeOf: ChangeOf
  readonly #checks = new Map<PartHandler, Check | undefined>()
  readonly #narrowings = new Map<PartHandler, string | undefined>()

  constructor(compiled: Compiled, changeOf: ChangeOf, types: TypeCheck) {
    this.#compiled = compiled
    this.#changeOf = changeOf
    this.types = types
  }

  /** The rejected ones among the next records. */
  *check(records: Uint8Array): Generator<RejectedRow, void, undefined> {
    for (const from of each(records)) yield* this.#checkRecord(from)
  }

  /** Whether the definition is narrower than a stored layout, or has a pipe that may be, so that a replay can meet a record that it cannot read. */
  get isNarrower(): boolean {
    return this.#compiled.handlers.some((handler) => this.#mayMisread(handler))
  }

  /** Why a replay would fail at one of these records, even if a later one has replaced it. */
  unreadable(records: Uint8Array): string | undefined {
    for (const from of each(records)) {
      const count = from.array() - 2
      const handler = this.#compiled.types.read(from)
      if (handler === undefined || !this.#mayMisread(handler)) continue
      try {
        // An event's `show` would also run its upcast.
        const itsAction = from.number()
        if (handler instanceof DataHandler) handler.fields.read(from, count)
        else handler.show(itsAction, count, from)
      } catch (error) {
        if (error instanceof UnreadableBytesError)
          return this.#differenceOf(handler) ?? `${handler.slot.name}: ${error.message}`
        // A migration has failed on a row that was replaced since.
        if (!(error instanceof StoreError)) throw error
      }
    }
    return undefined
  }

  #mayMisread(handler: PartHandler): boolean {
    return this.#differenceOf(handler) !== undefined || handler.types.fields.some(({ hasPipe }) => hasPipe)
  }

  #differenceOf(handler: PartHandler): string | undefined {
    return this.#narrowings.getOrInsertComputed(handler, () => {
      const { name } = handler.slot
      const was = this.#changeOf(handler)?.was
      return was && partDifferences({ name, ...was }, { name, ...handler.shape })[0]
    })
  }

  #checkRecord(from: ByteReader): RejectedRow[] {
    const count = from.array() - 2
    const handler = this.#compiled.types.read(from)
    if (handler === undefined) return []
    const check = this.#checks.getOrInsertComputed(handler, () =>
      checkOf(handler, this.#changeOf(handler), this.types),
    )
    if (check === undefined) return []
    const { name: part } = handler.slot
    let shown: readonly Shown[]
    try {
      const itsAction = from.number()
      const { at } = from
      const old =
        handler instanceof MigratingTableHandler ? handler.storedRow(itsAction, count, from) : undefined
      const misfit = old && this.types.of(handler, old.version, old.row)
      if (misfit) throw new StoreError('STORE_DEFINITION_CHANGED', misfit.message, { key: misfit.key })
      from.at = at
      shown = [handler.show(itsAction, count, from) ?? []].flat()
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

function checkOf(handler: PartHandler, change: PartChange | undefined, types: TypeCheck): Check | undefined {
  if (change === undefined) return undefined
  const { shape, slot } = handler
  const part = slot.name
  const wrongType = (stored: unknown): string | undefined =>
    types.of(handler, latestVersion(shape), stored)?.message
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
