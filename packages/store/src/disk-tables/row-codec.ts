import { ByteReader } from '../schema/bytes/byte-reader.ts'
import { ByteWriter } from '../schema/bytes/byte-writer.ts'
import { action } from '../schema/record.ts'
import type { Entry } from '../sorted-files/page.ts'
import type { AnyRow } from '../state-machine/image/row-indexes.ts'
import type { OldRow } from '../state-machine/migrations/row-storage.ts'
import type { RowRecords } from '../state-machine/parts/row-records.ts'
import { copyTo } from './cursors.ts'
import type { Bytes } from './keys.ts'

const out = new ByteWriter()
const reader = new ByteReader()
reader.isImage = true

/** Stores a row as the record that sets it, so that a snapshot only copies bytes. */
export class RowCodec {
  readonly #versions: readonly RowRecords[]

  /** @param versions - of the table, oldest first */
  constructor(versions: readonly RowRecords[]) {
    this.#versions = versions
  }

  encode(row: AnyRow, version = this.#versions.length - 1): Bytes {
    out.length = 0
    this.#versions[version]!.write(out, { set: row }, false)
    return out.bytes.toString('latin1', 0, out.length)
  }

  /** @param freezes - false for a row that no user gets. To make a date read-only takes longer than to read a whole row */
  decode(value: Bytes, freezes = true): OldRow {
    out.length = 0
    out.reserve(value.length)
    copyTo(out.bytes, 0, value)
    return this.#read(reader.reset(out.bytes, 0, value.length), freezes)
  }

  decodeEntry({ bytes, valueStart, end }: Entry): OldRow {
    return this.#read(reader.reset(bytes, valueStart, end), true)
  }

  #read(from: ByteReader, freezes: boolean): OldRow {
    from.beginRecord()
    from.freezes = freezes
    let count = from.array() - 2
    let version = 0
    from.skip()
    if (from.number() === action.fold) {
      version = from.number()
      from.skip()
      count -= 2
    }
    return { version, row: this.#versions[version]!.fields.read(from, count) }
  }
}
