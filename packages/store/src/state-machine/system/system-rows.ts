import { assertInvariant } from '@quorate/base/internal'
import { ByteReader } from '../../schema/bytes/byte-reader.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { readPlain, writePlain } from '../../schema/codecs/plain-value.ts'
import { action } from '../../schema/record.ts'
import type { Span } from '../image/key-order.ts'
import type { State } from '../image/state.ts'

/**
 * The store's own rows have a record id that no definition can have. Every definition and every release therefore carries them
 * through its snapshots, backups and moves, as it does the rows of a newer definition, and no image or change feed shows them.
 */
const systemRecordId = -1

/** The store's own rows in a transaction: plain data by key. */
export interface SystemRows {
  get(key: string): unknown
  /** The rows from `first` to `last`, in order. Keys are sorted by their length first, so both must have the same number of bytes. */
  range(first: string, last: string): Iterable<readonly [key: string, value: unknown]>
  /** `undefined` deletes the row. */
  set(key: string, value: unknown): void
}

/** @param set - @default the rows are only read */
export function systemRowsOf(
  carried: () => State['carried'],
  set: SystemRows['set'] = () => assertInvariant(false, 'only a command writes system rows'),
): SystemRows {
  return {
    get(key) {
      const record = carried().get(carriedKey(key))
      return record && rowOf(record)[1]
    },
    *range(first, last) {
      const from = carriedKey(first)
      const to = carriedKey(last)
      const span: Span = { start: (key) => (key as string) >= from, end: (key) => (key as string) > to }
      for (const record of carried().values(span)) yield rowOf(record)
    },
    set,
  }
}

export function carriedKey(key: string): string {
  const name = new ByteWriter(64)
  name.number(systemRecordId)
  name.string(key)
  return name.bytes.toString('latin1', 0, name.length)
}

function rowOf(record: Uint8Array): readonly [string, unknown] {
  const from = new ByteReader().reset(record)
  for (let left = from.array() - 2; left > 0; left--) from.skip()
  return [readPlain(from) as string, readPlain(from)]
}

export function writeSystemRow(out: ByteWriter, key: string, value: unknown): void {
  out.array(value === undefined ? 3 : 4)
  out.number(systemRecordId)
  out.number(value === undefined ? action.deleteRow(1) : action.setRow(1))
  out.string(key)
  if (value !== undefined) writePlain(out, value)
}
