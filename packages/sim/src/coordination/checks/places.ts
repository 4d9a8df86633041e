import { check } from '../../checks/violation.ts'
import type { Monitor } from '../../cluster/monitor.ts'
import type { History } from './history.ts'
import type { HoldCheck } from './holds.ts'
import type { LeadingWatch } from './leading.ts'
import type { SessionCheck } from './sessions.ts'

/** Milliseconds between two looks. */
const lookEveryMs = 250

/** What the check is made of. */
export interface PlaceCheckOptions {
  readonly monitor: Monitor
  readonly history: History
  readonly holds: HoldCheck
  readonly sessions: SessionCheck
  readonly leading: LeadingWatch
  readonly timeoutMs: number
}

/** Nobody waits for a place that its process has forgotten, if that is well. */
export class PlaceCheck {
  readonly #options: PlaceCheckOptions
  /** Since when nobody has worked under the first place of a queue, by token. */
  #idleSince = new Map<number, number>()
  #lookedMs = 0

  constructor(options: PlaceCheckOptions) {
    this.#options = options
  }

  afterEvent(): void {
    const { monitor, history, holds, sessions, leading, timeoutMs } = this.#options
    const { nowMs } = monitor
    if (history.image === undefined || nowMs < this.#lookedMs + lookEveryMs) return
    this.#lookedMs = nowMs
    const idleSince = new Map<number, number>()
    let queue: string | undefined
    for (const { name, token, session } of history.image.tickets.by(['name', 'token'])) {
      const isFirst = name !== queue
      queue = name
      if (!isFirst || holds.isWorking(name, token)) continue
      const wellSinceMs = Math.max(sessions.wellSinceMs(session) ?? nowMs, leading.sinceMs ?? nowMs)
      const sinceMs = Math.max(this.#idleSince.get(token) ?? nowMs, wellSinceMs)
      idleSince.set(token, sinceMs)
      check(
        nowMs - sinceMs < timeoutMs,
        'unused locks are released',
        () => `session ${session} holds ${name} with token ${token}, but runs no work for it`,
      )
    }
    this.#idleSince = idleSince
  }
}
