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
    return firstTag + this.#hash(tag)
  }

  key(key: Uint8Array): number {
    return firstKey + this.#hash(String.fromCharCode.apply(undefined, key as never))
  }

  #hash(text: string): number {
    return keyedHash(this.saved.secret, text) % this.#hashLimit
  }
}
