import { ByteReader } from '../../schema/bytes/byte-reader.ts'
import { ByteWriter } from '../../schema/bytes/byte-writer.ts'
import { readPlain, writePlain } from '../../schema/codecs/plain-value.ts'
import { action } from '../../schema/record.ts'
import type { State } from '../image/state.ts'

/**
 * The store's own rows have a record id that no definition can have. Every definition and every release therefore carries them
 * through its snapshots, backups and moves, as it does the rows of a newer definition, and no image or change feed shows them.
 */
const systemRecordId = -1

/** The store's own rows in a transaction: plain data by key. */
export interface SystemRows {
  get(key: string): unknown
  /** `undefined` deletes the row. */
  set(key: string, value: unknown): void
}

export function systemRow(carried: State['carried'], key: string): unknown {
  const name = new ByteWriter(64)
  name.number(systemRecordId)
  name.string(key)
  const record = carried.get(name.bytes.toString('latin1', 0, name.length))
  if (record === undefined) return undefined
  const from = new ByteReader().reset(record)
  for (let left = from.array() - 1; left > 0; left--) from.skip()
  return readPlain(from)
}

export function writeSystemRow(out: ByteWriter, key: string, value: unknown): void {
  out.array(value === undefined ? 3 : 4)
  out.number(systemRecordId)
  out.number(value === undefined ? action.deleteRow(1) : action.setRow(1))
  out.string(key)
  if (value !== undefined) writePlain(out, value)
}
