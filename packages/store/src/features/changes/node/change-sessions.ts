import type { Cancel, Clock, Random } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import { StoreError } from '../../../errors.ts'
import type { State } from '../../../state-machine/image/state.ts'
import type { RowSelection } from '../row-selection.ts'
import { ChangeSession } from './change-session.ts'
import type { RecentChanges } from './recent-changes.ts'

/** What the clients of `changes` may cost a node. Memory is estimated. */
export interface ChangeLimits {
  /** The memory of the recently changed keys of one table. */
  readonly maxTableBytes: number
  /** The memory of the keys that wait for one client. */
  readonly maxPendingBytes: number
  /** The memory of all sessions. Beyond it, those that were polled least recently end. */
  readonly maxSessionsBytes: number
  /** The sessions that are between two pages of a change. Each pins a state. */
  readonly maxPins: number
  /** Milliseconds for which a state stays pinned. */
  readonly maxPinMs: number
  /** Milliseconds without a request after which a session ends. */
  readonly maxIdleMs: number
}

export const defaultChangeLimits: ChangeLimits = {
  maxTableBytes: 8_388_608,
  maxPendingBytes: 16_777_216,
  maxSessionsBytes: 268_435_456,
  maxPins: 64,
  maxPinMs: 600_000,
  maxIdleMs: 30_000,
}

/** Dependencies of {@link ChangeSessions}. */
export interface ChangeSessionsOptions {
  readonly clock: Clock
  readonly random: Random
  readonly limits: ChangeLimits
  readonly recent: RecentChanges
  readonly onFailure: (error: unknown) => void
}

const sweepMs = 10_000
/** A table is followed for this many sweeps after its last session, so that a client that restarts gets a delta. */
const lingerSweeps = 6
/** Milliseconds without a request after which a session gives up its pin to one that needs it. */
const stalledMs = 5_000
const sessionOverheadBytes = 2_048
const prefixOverheadBytes = 512

/** The sessions of a node, within their limits. Ending one loses nothing: its client opens another with its last offset. */
export class ChangeSessions {
  readonly #options: ChangeSessionsOptions
  /** By id, the least recently polled first. */
  readonly #sessions = new Map<number, ChangeSession>()
  /** With the time at which each has pinned its state. */
  readonly #pins = new Map<ChangeSession, number>()
  #bytes = 0
  #reservedBytes = 0
  #cancelSweep: Cancel | undefined

  constructor(options: ChangeSessionsOptions) {
    this.#options = options
  }

  /** Only the principal that has opened a session finds it. */
  get(id: number, principal: string | undefined): ChangeSession | undefined {
    const session = this.#sessions.get(id)
    return session?.principal === principal ? session : undefined
  }

  has(session: ChangeSession): boolean {
    return this.#sessions.get(session.id) === session
  }

  /** Counts a request that waits to open a session. These may take a quarter of the sessions' memory. @throws STORE_OVERLOADED */
  reserve(selection: RowSelection): Disposable {
    const bytes = bytesOf(selection)
    if (this.#reservedBytes + bytes > this.#options.limits.maxSessionsBytes / 4)
      throw overloaded('has too many requests that wait for a session')
    this.#reservedBytes += bytes
    return { [Symbol.dispose]: () => void (this.#reservedBytes -= bytes) }
  }

  /** Opens a session that gets the keys which change after `state`. Call it inside `RecentChanges.settled`. */
  open(selection: RowSelection, principal: string | undefined, state: State): ChangeSession {
    const { clock, random, limits, recent, onFailure } = this.#options
    let id = 1 + Math.floor(random() * 2 ** 52)
    while (this.#sessions.has(id)) id += 1
    const session: ChangeSession = new ChangeSession({
      id,
      principal,
      selection,
      clock,
      maxPendingBytes: limits.maxPendingBytes,
      onResized: (bytes) => this.#resize(bytes),
      onFailure: (error) => {
        onFailure(error)
        this.end(session)
      },
    })
    this.#sessions.set(id, session)
    recent.watch(session, state)
    this.#resize(bytesOf(selection))
    this.#cancelSweep ??= clock.setTimer(sweepMs, () => this.#sweep())
    return session
  }

  /** A request of `session` has arrived. */
  polled(session: ChangeSession): void {
    session.idleSinceMs = undefined
    this.#sessions.delete(session.id)
    this.#sessions.set(session.id, session)
  }

  /** The node responds to `session`. @throws STORE_OVERLOADED if it has more pages, and no pin is free */
  responded(session: ChangeSession): void {
    const { clock, limits } = this.#options
    const nowMs = clock.now()
    session.idleSinceMs = nowMs
    if (session.pages === undefined) this.#pins.delete(session)
    if (session.pages === undefined || this.#pins.has(session)) return
    if (this.#pins.size >= limits.maxPins) {
      const stalled = [...this.#pins.keys()].find(
        ({ idleSinceMs = nowMs }) => nowMs - idleSinceMs >= stalledMs,
      )
      if (stalled === undefined) throw overloaded(`is already sending ${limits.maxPins} large changes`)
      this.end(stalled)
    }
    this.#pins.set(session, nowMs)
  }

  end(session: ChangeSession): void {
    if (!this.has(session)) return
    this.#sessions.delete(session.id)
    this.#pins.delete(session)
    this.#options.recent.unwatch(session)
    this.#bytes -= bytesOf(session.selection)
    session.end()
  }

  wakeAll(): void {
    for (const session of this.#sessions.values()) session.wake()
  }

  /** Ends every session, and forgets the recent changes. */
  clear(): void {
    for (const session of this.#sessions.values()) this.end(session)
    this.#options.recent.clear()
    this.#cancelSweep?.()
    this.#cancelSweep = undefined
  }

  /** Like {@link clear}, and notes the final offset of each session that has nothing to send. */
  close(): void {
    for (const session of this.#sessions.values())
      if (!session.hasChanges && session.pages === undefined)
        session.finalOffset = this.#options.recent.offset
    this.clear()
  }

  #resize(bytes: number): void {
    this.#bytes += bytes
    assertInvariant(this.#bytes >= 0, 'the sessions release no more bytes than they have taken')
    if (bytes <= 0) return
    while (this.#bytes > this.#options.limits.maxSessionsBytes)
      this.end(this.#sessions.values().next().value!)
  }

  #sweep(): void {
    const { clock, limits, recent } = this.#options
    const nowMs = clock.now()
    recent.dropUnwatched(lingerSweeps)
    for (const session of this.#sessions.values())
      if (nowMs - (session.idleSinceMs ?? nowMs) >= limits.maxIdleMs) this.end(session)
    for (const [session, sinceMs] of this.#pins) if (nowMs - sinceMs >= limits.maxPinMs) this.end(session)
    this.#cancelSweep = recent.isIdle ? undefined : clock.setTimer(sweepMs, () => this.#sweep())
  }
}

function bytesOf({ given }: RowSelection): number {
  let bytes = sessionOverheadBytes
  for (const { prefix, where } of given) bytes += prefixOverheadBytes + 4 * String(where ?? prefix).length
  return bytes
}

function overloaded(why: string): StoreError {
  return new StoreError('STORE_OVERLOADED', `changes: this node ${why}; retry later`)
}
