import type { State } from '../../state-machine/image/state.ts'
import { TableRows } from '../../state-machine/image/table-rows.ts'

/** The image that a table had until a transaction changed it. */
interface Replaced {
  readonly image: unknown
  /** The offset after that transaction, its writes to the table, the bytes of all its records, and its time in the log. */
  readonly until: number
  readonly writes: number
  readonly bytes: number
  readonly timeMs: number
}

/** The images of one table from the offset `start` on, oldest first and without the present one. */
interface Past {
  readonly slot: number
  readonly replaced: Replaced[]
  start: number
  writes: number
  bytes: number
}

/**
 * For each table. A write keeps the replaced row alive, also in a store that no client follows. The limits need only cover the moment
 * in which a client moves, because the present image counts from the table's last change.
 */
const limits = { writes: 256, bytes: 131_072, ageMs: 5_000 }
/** The record of a deletion is small, however large its row was. So it counts as this many further writes. */
const writesPerDeletion = 15

/**
 * Keeps the recent images of each table, for a client that comes from another node. Only the transactions that change a table count
 * against its limits, so a busy table does not displace a quiet one. Nothing is compared until a client asks.
 */
export class EarlierImages {
  readonly #tables: readonly Past[]
  #newest: State

  /** @param slots - the positions of the tables in a state's images */
  constructor(slots: readonly number[], initial: State) {
    this.#tables = slots.map((slot) => ({ slot, replaced: [], start: initial.offset, writes: 0, bytes: 0 }))
    this.#newest = initial
  }

  /** A transaction with `bytes` of records has led to `state`. */
  add(state: State, bytes: number, timeMs: number): void {
    for (const past of this.#tables) {
      const { slot, replaced } = past
      const image = this.#newest.images[slot]
      const next = state.images[slot]
      if (image !== next) {
        // Custom and migrating rows do not count their writes.
        const counts = image instanceof TableRows && next instanceof TableRows
        const writes = Math.max(
          1,
          counts
            ? TableRows.writesBetween(image, next) + writesPerDeletion * Math.max(0, image.size - next.size)
            : state.offset - this.#newest.offset,
        )
        replaced.push({ image, until: state.offset, writes, bytes, timeMs })
        past.writes += writes
        past.bytes += bytes
      }
    }
    this.#newest = state
    this.expire(timeMs)
  }

  /** Drops the images that are beyond the limits at `timeMs` of the log. */
  expire(timeMs: number): void {
    for (const past of this.#tables) while (isOverLimit(past, timeMs)) dropOldest(past)
  }

  /** A state in which the table in `slot`, and no other part, is as it was at `offset`; undefined if that is no longer known. */
  at(slot: number, offset: number): State | undefined {
    const { replaced, start } = this.#tables.find((past) => past.slot === slot)!
    if (offset < start) return undefined
    const found = replaced.find(({ until }) => until > offset)
    return found ? this.#newest.withImages(this.#newest.images.with(slot, found.image)) : this.#newest
  }

  /** Keeps only the present images. */
  release(): void {
    for (const past of this.#tables) while (past.replaced.length > 0) dropOldest(past)
  }

  /** A snapshot has replaced the state. */
  reset(state: State): void {
    this.release()
    for (const past of this.#tables) past.start = state.offset
    this.#newest = state
  }
}

function isOverLimit({ replaced, writes, bytes }: Past, nowMs: number): boolean {
  if (replaced.length === 0) return false
  return writes > limits.writes || bytes > limits.bytes || nowMs - replaced[0]!.timeMs > limits.ageMs
}

function dropOldest(past: Past): void {
  const { until, writes, bytes } = past.replaced.shift()!
  past.start = until
  past.writes -= writes
  past.bytes -= bytes
}
