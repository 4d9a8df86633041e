import { memory } from '../../schema/definition/define.ts'
import type { CommandAt } from '../../schema/definition/parts.ts'
import { type ConsumerRow, type ConsumerRows, pausedHolder } from './consumer-rows.ts'

/** When this leader last heard from the holder. If `hasRenewed` is false, when it first checked the holder's lease. */
export interface Heard {
  readonly holder: number
  readonly upMs: number
  readonly hasRenewed: boolean
}

/** For how long a waiting process has seen the same holder and beat, including the time under earlier leaders. */
export interface Silence {
  readonly holder: number
  readonly beat: number
  readonly ms: number
}

/** The leader's record of each holder, by the name of the consumer. Only liveness depends on it. */
export const heard = memory({}, () => new Map<string, Heard>())

/**
 * The lease of one consumer. Renewals stay in the leader's memory, except a holder's first with each leader, which raises the stored
 * beat. A beat that stays the same therefore shows silence, however often the leader changes.
 */
export class ConsumerLease {
  readonly #rows: ConsumerRows
  readonly #name: string
  readonly #heard: Map<string, Heard>
  readonly #at: CommandAt

  constructor(rows: ConsumerRows, name: string, all: Map<string, Heard>, at: CommandAt) {
    this.#rows = rows
    this.#name = name
    this.#heard = all
    this.#at = at
  }

  /**
   * For how long the holder has not renewed its lease.
   *
   * @param seen - the silence that the caller was last told, plus the time since
   */
  silence(seen?: Silence): Silence {
    const { holder = 0, beat = 0 } = this.#rows.row ?? {}
    if (holder <= 0) return { holder, beat, ms: 0 }
    if (this.#heard.get(this.#name)?.holder !== holder) this.#hear(holder, false)
    const { upMs, hasRenewed } = this.#heard.get(this.#name)!
    const isSame = !hasRenewed && seen?.holder === holder && seen.beat === beat
    return { holder, beat, ms: Math.max(this.#at.up - upMs, isSame ? seen.ms : 0) }
  }

  /** Whether `holder` may take the name, and does not have it yet. */
  isFreeFor(holder: number, seen?: Silence): boolean {
    const { row } = this.#rows
    if (row === undefined || row.holder === 0) return true
    return row.holder !== holder && row.holder !== pausedHolder && this.silence(seen).ms >= row.leaseMs
  }

  grant(row: ConsumerRow): void {
    this.#rows.set(row)
    this.#hear(row.holder, true)
  }

  /** Does nothing unless `holder` has the name. */
  renew(holder: number): void {
    const { row } = this.#rows
    const last = this.#heard.get(this.#name)
    if (row?.holder !== holder) return
    if (last?.holder !== holder || !last.hasRenewed) this.#rows.set({ ...row, beat: (row.beat ?? 0) + 1 })
    this.#hear(holder, true)
  }

  /** Deletes the consumer. */
  remove(): void {
    if (this.#rows.row !== undefined) this.#rows.set(undefined)
    this.#heard.delete(this.#name)
  }

  #hear(holder: number, hasRenewed: boolean): void {
    this.#heard.set(this.#name, { holder, upMs: this.#at.up, hasRenewed })
  }
}
