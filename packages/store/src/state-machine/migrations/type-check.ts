import { isDeepStrictEqual } from 'node:util'
import { ByteReader, UnreadableBytesError } from '../../schema/bytes/byte-reader.ts'
import { ValueError } from '../../schema/codecs/value-error.ts'
import { latestFields } from '../../schema/evolution/outline-changes.ts'
import { TypeTable } from '../../schema/record.ts'
import type { ValueCheck } from '../../schema/types/value-check.ts'
import type { AnyRow } from '../image/row-indexes.ts'
import type { State } from '../image/state.ts'
import { DataHandler } from '../parts/data-handler.ts'
import { FoldHandler } from '../parts/fold-handler.ts'
import type { PartHandler } from '../parts/part-handler.ts'
import { TableHandler } from '../parts/table-handler.ts'
import { PendingRows } from './pending-rows.ts'

/** A stored value that lacks its type. */
export interface Misfit {
  readonly handler: PartHandler
  /** It names the field. */
  readonly message: string
  /** Of a record. */
  readonly offset?: number
  /** Of a row. */
  readonly key?: unknown
}

/** Each pass yields once for each value, so that its caller can pause. */
export type Pass = Generator<Misfit | undefined, void, undefined>

/** Holds some fields of the stored rows, values, events and folds to their types. It runs no upcast and no migration. */
export class TypeCheck {
  /** The events and folds among its parts. */
  readonly records: readonly (PartHandler & DataHandler)[]
  readonly #parts: ReadonlyMap<PartHandler, ReadonlyMap<number, ValueCheck>>
  readonly #types = new TypeTable<PartHandler & DataHandler>()

  /** @param parts - their checks, by version */
  constructor(parts: ReadonlyMap<PartHandler, ReadonlyMap<number, ValueCheck>>) {
    this.#parts = parts
    this.records = [...parts.keys()].filter((handler) => handler instanceof DataHandler)
    for (const handler of this.records) this.#types.add(handler.slot.ids, handler)
  }

  get isEmpty(): boolean {
    return this.#parts.size === 0
  }

  /** Checks one row or value, as it is stored in `version`. */
  of(handler: PartHandler, version: number, value: unknown): Misfit | undefined {
    const problem = this.#parts.get(handler)?.get(version)?.(value)
    if (problem === undefined) return undefined
    const key = handler instanceof TableHandler ? handler.keyOf(value as AnyRow) : undefined
    return { handler, message: handler.slot.name + problem, key }
  }

  /** Checks the rows and values, and the records that a snapshot of each fold would have. */
  *inState({ images }: State): Pass {
    for (const handler of this.#parts.keys()) {
      const image = images[handler.slot.index]
      if (handler instanceof FoldHandler) yield* this.#inFold(handler, image)
      else if (handler instanceof TableHandler) {
        const { old, migrated = image } = image instanceof PendingRows ? image.contents : {}
        for (const [, { version, row }] of old?.entries() ?? []) yield this.of(handler, version, row)
        for (const row of migrated as Iterable<AnyRow>) yield this.of(handler, handler.records.version, row)
      }
      // A value that was never set is the program's own.
      else if (!isDeepStrictEqual(image, handler.empty)) yield this.of(handler, 0, image)
    }
  }

  /** Checks the rows and values that differ between two states, except in the tables that are being migrated. */
  *between(older: State, newer: State): Pass {
    for (const handler of this.#parts.keys()) {
      const was = older.images[handler.slot.index]
      const now = newer.images[handler.slot.index]
      if (was === now || was instanceof PendingRows || now instanceof PendingRows) continue
      if (handler instanceof TableHandler) {
        for (const { after } of handler.changes(was, now))
          yield after && this.of(handler, handler.records.version, after)
      } else if (handler.shape.kind === 'value') yield this.of(handler, 0, now)
    }
  }

  /** Whether {@link between} would skip a change. */
  skipsChanges(older: State, newer: State): boolean {
    return [...this.#parts.keys()].some(
      ({ slot: { index } }) =>
        older.images[index] instanceof PendingRows && older.images[index] !== newer.images[index],
    )
  }

  /** Checks the events and folds among the records that follow offset `after`. @throws UnreadableBytesError */
  *inRecords(records: Uint8Array, after: number): Pass {
    const from = new ByteReader().reset(records)
    for (let offset = after + 1; !from.isAtEnd; offset++) {
      const start = from.at
      from.beginRecord()
      const count = from.array() - 2
      const handler = this.#types.read(from)
      from.number()
      const misfit = handler && this.#ofRecord(handler, from, count)
      if (handler === undefined || misfit !== undefined) {
        from.at = start
        from.beginRecord()
        from.skip()
      }
      yield misfit && { ...misfit, offset }
    }
  }

  #ofRecord(handler: PartHandler & DataHandler, from: ByteReader, count: number): Misfit | undefined {
    try {
      return this.of(handler, 0, handler.fields.read(from, count))
    } catch (error) {
      if (!(error instanceof UnreadableBytesError)) throw error
      return {
        handler,
        message: `${handler.slot.name} cannot be read with its changed fields: ${error.message}`,
      }
    }
  }

  *#inFold(handler: FoldHandler, image: unknown): Pass {
    try {
      for (const data of handler.recordsOf(image)) yield this.of(handler, 0, data)
    } catch (error) {
      if (!(error instanceof ValueError)) throw error
      yield { handler, message: `${[handler.slot.name, ...error.path].join('.')}: ${error.message}` }
    }
  }
}

/** A misfit as warnings and refusals name it. */
export function describeMisfit({ message, offset, key }: Misfit): string {
  if (offset !== undefined) return `${message} (at offset ${offset})`
  return key === undefined ? message : `${message} (in row ${JSON.stringify(key)})`
}

/** A misfit, and the way to a definition that opens. */
export function explainMisfit(misfit: Misfit): string {
  const { shape } = misfit.handler
  const isKey =
    shape.kind === 'table' &&
    latestFields(shape).some(
      ([name], i) => i < shape.key && misfit.message.startsWith(`${misfit.handler.slot.name}.${name} `),
    )
  const change = {
    table: isKey
      ? "there, delete each such row and set it again under the new form of its key. A prefix or a hash belongs in the commands' inputs instead"
      : 'to convert the rows, append migration(fields, (row) => newRow) with those fields',
    value: 'there, set the value again, or add a value with a new record id',
    event: 'to convert the events, declare those fields in an upcast, and give the event a new record id',
    fold: 'for other fields, add a fold with a new record id',
  }[shape.kind]
  return `${describeMisfit(misfit)}; a schema that also accepts the stored form opens all data; ${change}`
}
