import { check } from '../../checks/violation.ts'
import type { Monitor } from '../../cluster/monitor.ts'
import type { History } from './history.ts'
import type { HoldCheck } from './holds.ts'
import type { LeadingWatch } from './leading.ts'
import type { SessionCheck } from './sessions.ts'

/** Milliseconds between two checks. */
const lookEveryMs = 250

/** Dependencies of the check. */
export interface PlaceCheckOptions {
  readonly monitor: Monitor
  readonly history: History
  readonly holds: HoldCheck
  readonly sessions: SessionCheck
  readonly leading: LeadingWatch
  readonly timeoutMs: number
}

/** Checks that no caller waits behind a place that a healthy process has forgotten. */
export class PlaceCheck {
  readonly #options: PlaceCheckOptions
  /** Since when the first place of a queue has had no work, by token. */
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
