import type { EntryName, LogEntry } from '@quorate/store'
import type { Compare, KeyValue, Operation, Range } from './messages.ts'

/** etcd's `CompareResult` and `CompareTarget`. */
const result = { equal: 0, less: 2 } as const
const target = { createRevision: 1, value: 3 } as const

/**
 * Builds operations on the keys of one store, which all start with `quorate/NAME/`:
 *
 * - `id`: the id of the store, a random number without leading zeros
 * - `end`: the number and id of the last entry
 * - `log/NUMBER/ID`: an entry
 * - `snapshot`: the number, id and piece count of the newest snapshot
 * - `snapshots/NUMBER/PIECE`: a piece of a snapshot
 * - `deleted`: empty; its revision is that of the last deletion of entries
 *
 * Numbers have 16 digits, so that keys and values sort numerically.
 */
export class Keys {
  readonly #prefix: string

  constructor(name: string) {
    this.#prefix = `quorate/${name}/`
  }

  /** One key, or the keys from `from` up to but excluding `to`. */
  range(from: string, to?: string): Range {
    return { key: this.#key(from), ...(to !== undefined && { rangeEnd: this.#key(to) }) }
  }

  put(key: string, value: string | Uint8Array = ''): Operation {
    return { put: { key: this.#key(key), value: typeof value === 'string' ? Buffer.from(value) : value } }
  }

  isAbsent(key: string): Compare {
    return { key: this.#key(key), target: target.createRevision, result: result.equal, createRevision: 0 }
  }

  is(key: string, relation: keyof typeof result, value: string): Compare {
    return { key: this.#key(key), target: target.value, result: result[relation], value: Buffer.from(value) }
  }

  #key(key: string): Uint8Array {
    return Buffer.from(this.#prefix + key)
  }
}

function digits(number: number): string {
  return String(Math.max(0, number)).padStart(16, '0')
}

/** The key of an entry. Without `id`, a key that sorts directly before it. */
export function entryKey(number: number, id?: number): string {
  return `log/${digits(number)}${id === undefined ? '' : `/${digits(id)}`}`
}

/** The key of a piece. Without `piece`, a key that sorts directly before the snapshot. */
export function pieceKey(number: number, piece?: number): string {
  return `snapshots/${digits(number)}${piece === undefined ? '' : `/${digits(piece)}`}`
}

/** The value of `end`, or with `pieces` that of `snapshot`. */
export function pointerTo({ number, id }: EntryName, pieces?: number): string {
  return [number, id, ...(pieces === undefined ? [] : [pieces])].map(digits).join(' ')
}

/** Parses the result of {@link pointerTo}. */
export function numbersIn(pointer: KeyValue | undefined): number[] {
  return pointer === undefined ? [] : Buffer.from(pointer.value).toString().split(' ').map(Number)
}

export function entryOf({ key, value: bytes }: KeyValue): LogEntry {
  const [number = NaN, id = NaN] = Buffer.from(key).toString().split('/').slice(-2).map(Number)
  return { number, id, bytes }
}
