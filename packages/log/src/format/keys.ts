/** The name of a standalone log, or `undefined` for the database's set of logs. Each has a key range of its own. */
export type Scope = string | undefined

/** A range as abstract-level takes it. */
export interface KeyBounds {
  readonly gte: Uint8Array
  readonly lt: Uint8Array
}

/** Where a record is stored. The key holds these fields in this order. */
export interface Address {
  readonly segment: number
  readonly log: number
  /** 0 for records that are not chunks. */
  readonly run: number
  /** The end offset of a chunk, or a {@link slot}. */
  readonly end: number
}

/** The log id of records that belong to the whole volume. They sort last in their segment. */
export const volumeLog = 0xffff_ffff

/** The `end` of records in run 0: three for each log, and two for the volume. */
export const slot = { entry: 0, hardState: 1, checkpoint: 2, mark: 3, summary: 4 } as const

/** Sorts after every key of a volume. */
export const beyondAll: Uint8Array = Uint8Array.of(0xff, 0xff)

const addressBytes = 20
const two32 = 2 ** 32

/** The keys of one volume. See docs/formats/log.md. */
export class Keys {
  /** The format record, at the same key as in format 1 so that older releases refuse the database. */
  readonly format: Uint8Array
  /** Every segment. */
  readonly all: KeyBounds
  readonly #prefix: Buffer

  constructor(scope: Scope) {
    const name = Buffer.from(scope ?? '')
    const isSet = scope === undefined
    this.format = isSet ? Buffer.of(0xff, 0x01) : Buffer.concat([Buffer.of(name.length), name, Buffer.of(0)])
    this.#prefix = Buffer.concat([Buffer.of(0xff, 0x10, isSet ? 0 : name.length + 1), name])
    this.all = this.segments(0, 0xffff_fffe)
  }

  key({ segment, log, run, end }: Address): Uint8Array {
    const at = this.#prefix.length
    const key = Buffer.allocUnsafe(at + addressBytes)
    key.set(this.#prefix)
    key.writeUInt32BE(segment, at)
    key.writeUInt32BE(log, at + 4)
    key.writeUInt32BE(run, at + 8)
    key.writeUInt32BE(Math.floor(end / two32), at + 12)
    key.writeUInt32BE(end % two32, at + 16)
    return key
  }

  /** The address in `key`; `undefined` if the key has the wrong length. */
  addressOf(key: Uint8Array): Address | undefined {
    const at = this.#prefix.length
    if (key.byteLength !== at + addressBytes) return undefined
    const view = new DataView(key.buffer, key.byteOffset + at, addressBytes)
    const end = view.getUint32(12) * two32 + view.getUint32(16)
    return { segment: view.getUint32(0), log: view.getUint32(4), run: view.getUint32(8), end }
  }

  /** The keys of the segments from `first` to `last`, inclusive. */
  segments(first: number, last = first): KeyBounds {
    const start = (segment: number): Uint8Array => this.key({ segment, log: 0, run: 0, end: 0 })
    return { gte: start(first), lt: start(last + 1) }
  }
}

/** The volume that `key` belongs to; `undefined` if it is not the key of a segment. */
export function scopeOfKey(key: Uint8Array): { readonly scope: Scope } | undefined {
  const [first, second, length] = key
  if (first !== 0xff || second !== 0x10 || length === undefined) return undefined
  return { scope: length === 0 ? undefined : Buffer.from(key.subarray(3, 2 + length)).toString() }
}
