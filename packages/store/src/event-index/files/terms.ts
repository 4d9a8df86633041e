import type { Random } from '@quorate/base'
import type { TypeId } from '../../state-machine/events/taggers.ts'
import { keyedHash } from './keyed-hash.ts'

/** What a manifest records about the terms of an index. */
export interface SavedTerms {
  /** Without it, nobody can choose tags or keys that share a list. */
  readonly secret: readonly [number, number]
  readonly hashBits: number
  /** Record ids, in the order of their terms. */
  readonly types: readonly TypeId[]
}

/** The lists of all events and of all receipts. */
export const allEvents = 0
export const allReceipts = 1
const firstType = 2
const firstTag = 2 ** 46
const firstKey = 2 ** 47
/** Longer than any tag. */
const scratch = Buffer.alloc(1_024)

/** Whether the list of `term` refers to receipts, and not to events. */
export function isOfReceipts(term: number): boolean {
  return term === allReceipts || term >= firstKey
}

/** The terms of a new index. */
export function newTerms(random: Random, hashBits: number): SavedTerms {
  const word = (): number => Math.floor(random() * 2 ** 32)
  return { secret: [word(), word()], hashBits, types: [] }
}

/** Numbers the lists of an index. Each record id has a list of its own. Tags, and keys of receipts, share one if their hashes collide. */
export class Terms {
  saved: SavedTerms
  readonly #types: Map<TypeId, number>
  readonly #hashLimit: number

  constructor(saved: SavedTerms) {
    this.saved = saved
    this.#types = new Map(saved.types.map((typeId, index) => [typeId, firstType + index]))
    this.#hashLimit = 2 ** saved.hashBits
  }

  /** Undefined if no event has had this record id. */
  type(typeId: TypeId): number | undefined {
    return this.#types.get(typeId)
  }

  addType(typeId: TypeId): number {
    const term = firstType + this.#types.size
    this.#types.set(typeId, term)
    this.saved = { ...this.saved, types: [...this.saved.types, typeId] }
    return term
  }

  tag(tag: string): number {
    const isAscii = scratch.write(tag) === tag.length
    const units = isAscii ? scratch : Uint16Array.from(tag.split(''), (unit) => unit.charCodeAt(0))
    return firstTag + this.#hash(units, 0, tag.length)
  }

  /** The term of the tag whose UTF-8 is in `bytes`, from `start` to before `end`. */
  tagIn(bytes: Uint8Array, start: number, end: number): number {
    for (let at = start; at < end; at++)
      if (bytes[at]! >= 0x80) return this.tag(Buffer.from(bytes.subarray(start, end)).toString())
    return firstTag + this.#hash(bytes, start, end)
  }

  key(key: Uint8Array): number {
    return firstKey + this.#hash(key, 0, key.length)
  }

  #hash(text: Uint8Array | Uint16Array, start: number, end: number): number {
    const hash = keyedHash(this.saved.secret, text, start, end)
    // `%` takes as long as the hash, for a number of this size.
    return hash - Math.floor(hash / this.#hashLimit) * this.#hashLimit
  }
}
