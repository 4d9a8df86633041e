import type { Slot } from './definition/plan.ts'
import { ByteReader } from './bytes/byte-reader.ts'
import { ByteWriter } from './bytes/byte-writer.ts'

/** The action of a record: its second element. It tells a definition that does not know the record's type what to retain. */
export const action = {
  /** An event without effects. */
  tell: 0,
  /** There is one value, and this is it. */
  setValue: 1,
  /** Only the definition knows its effects: an event that changes tables, a record of a custom fold, or a group of rows. */
  fold: 2,
  /** A row takes the place of the one with its key, the first `keyFields` fields. */
  setRow: (keyFields: number) => 2 * keyFields + 1,
  /** Deletes the row with this key. */
  deleteRow: (keyFields: number) => 2 * keyFields + 2,
}

/** How many fields the key has that a record with this action is about; 0 if it is about no row. */
export function keyFieldsOf(itsAction: number): number {
  return itsAction < action.setRow(1) ? 0 : Math.floor((itsAction - 1) / 2)
}

/** The first element of all records of a slot: its record id, or those of the scopes it is in and its own. */
export function typeBytesOf({ ids }: Pick<Slot, 'ids'>): Uint8Array {
  const out = new ByteWriter(16)
  if (ids.length > 1) out.array(ids.length)
  for (const id of ids) out.number(id)
  return out.written()
}

/** Splits encoded records after the first `count`. @throws UnreadableBytesError */
export function splitRecords(records: Uint8Array, count: number): readonly [Uint8Array, Uint8Array] {
  const from = new ByteReader().reset(records)
  for (let left = count; left > 0; left--) {
    from.beginRecord()
    from.skip()
  }
  return [records.subarray(0, from.at), records.subarray(from.at)]
}

/** Finds what belongs to the record ids of a type. */
export class TypeTable<T> {
  /** By id. A sparse array, because this lookup is made for every record. */
  readonly #types: (T | TypeTable<T> | undefined)[] = []

  add(ids: readonly number[], item: T): void {
    const [id, ...rest] = ids as [number, ...number[]]
    if (rest.length === 0) {
      this.#types[id] = item
      return
    }
    const known = this.#types[id]
    const inner = known instanceof TypeTable ? known : new TypeTable<T>()
    inner.add(rest, item)
    this.#types[id] = inner
  }

  /** Reads the type that comes next; `undefined` if it is not known. */
  read(from: ByteReader): T | undefined {
    // An array: the first ids are those of scopes.
    const isScoped = (from.next & 0xf0) === 0x90
    const ids = isScoped ? from.array() : 1
    let found = ids === 0 ? undefined : this.#types[from.number()]
    for (let left = ids - 1; left > 0; left--) {
      const id = from.number()
      found = found instanceof TypeTable ? found.#types[id] : undefined
    }
    return found instanceof TypeTable ? undefined : found
  }
}
