import { check } from '../../checks/violation.ts'
import type { Reach } from '../../reach.ts'
import type { Model } from './model.ts'

/** One call of a member's `work`. */
export interface Call {
  readonly unit: string
  readonly token: number
  readonly signal: AbortSignal
  readonly member: string
  readonly process: { readonly isDead: boolean; readonly isPaused: boolean }
  hasReturned: boolean
}

/** The rate of the slowest and of the fastest clock that sessions tolerate. */
export const clockRates = { min: 0.9, max: 1.1 } as const

/**
 * Checks the calls of `work` in all processes against each other, and against the committed log.
 *
 * Reading a signal runs code of its process. So the signal of a paused process is not read until that process acts again.
 */
export class CallCheck {
  readonly #model: Model
  readonly #reach: Reach
  /** By unit: the last call, and the earlier ones that may still matter. */
  readonly #calls = new Map<string, Call[]>()
  readonly #endedSessions = new Set<number>()
  /** By the offset of each restore, the true time before which no unit of its history may start. */
  readonly #earliestStartMs = new Map<number, number>()

  constructor(model: Model, reach: Reach) {
    this.#model = model
    this.#reach = reach
  }

  /** The calls that act on `unit` in a running process. */
  active(unit: string): Call[] {
    return (this.#calls.get(unit) ?? []).filter(isActive)
  }

  get units(): Iterable<string> {
    return this.#calls.keys()
  }

  /** @throws Violation */
  onStart(call: Call, nowMs: number): void {
    const { unit, token, member } = call
    const model = this.#model
    const earlier = this.#calls.get(unit) ?? []
    const last = earlier.at(-1)
    check(
      model.assignmentOf(token)?.member === member && model.assignmentOf(token)?.unit === unit,
      'a unit starts only where it is assigned',
      () => `${describe(call)} starts, and the log has no such assignment`,
    )
    check(
      last === undefined || token > last.token,
      'tokens grow from holder to holder',
      () => `${describe(call)} starts after ${describe(last!)}`,
    )
    for (const other of earlier) {
      const what = (): string => `${describe(call)} starts beside ${describe(other)}`
      check(!isActive(other), 'one member acts on a unit', what)
      if (other.hasReturned) continue
      check(
        other.process !== call.process && !model.isLive(model.assignmentOf(other.token)!),
        'a unit starts after its release',
        what,
      )
    }
    const earliestMs = [...this.#earliestStartMs].findLast(([offset]) => offset <= token)?.[1] ?? 0
    check(
      nowMs >= earliestMs,
      'no unit starts within a session timeout of a restore',
      () => `${describe(call)} starts ${(earliestMs - nowMs).toFixed(0)} ms early`,
    )
    this.#count(call, last)
    const matter = earlier.filter(
      ({ hasReturned, process }) => !process.isDead && (!hasReturned || process.isPaused),
    )
    this.#calls.set(unit, [...matter, call])
    this.onAct(call)
  }

  /** The work has found its signal not aborted. @throws Violation */
  onAct(call: Call): void {
    const last = this.#calls.get(call.unit)!.at(-1)!
    check(last === call, 'one member acts on a unit', () => `${describe(call)} acts after ${describe(last)}`)
    check(
      !this.#endedSessions.has(this.#model.assignmentOf(call.token)!.session),
      'a session outlives the work that depends on it',
      () => `${describe(call)} acts after the end of its session`,
    )
    this.#reach.actsAfterRestore += Number(call.token < this.#model.restoredAt)
  }

  /** The end of `session` is committed. @throws Violation */
  onSessionEnded(session: number): void {
    this.#endedSessions.add(session)
    this.#reach.sessionsEnded += 1
    for (const call of [...this.#calls.values()].flat())
      if (this.#model.assignmentOf(call.token)!.session === session && isActive(call)) this.onAct(call)
  }

  /** The leader counts the wait on its own clock. @param beganMs - true time at which the restore began */
  onRestore(restoredAt: number, beganMs: number, sessionTimeoutMs: number): void {
    this.#earliestStartMs.set(restoredAt, beganMs + sessionTimeoutMs / clockRates.max)
  }

  #count(call: Call, last: Call | undefined): void {
    const reach = this.#reach
    const { restoredAt } = this.#model
    if (last === undefined) return
    if (last.token < restoredAt && call.token >= restoredAt) reach.startsAfterRestore += 1
    else if (last.process === call.process) reach.unitsRestarted += 1
    else if (last.hasReturned) reach.unitsHandedOver += 1
    else if (last.process.isDead) reach.unitsTakenFromDead += 1
    else reach[last.process.isPaused ? 'unitsTakenFromPaused' : 'unitsTakenFromFenced'] += 1
  }
}

function isActive({ process, signal }: Call): boolean {
  return !process.isDead && !process.isPaused && !signal.aborted
}

function describe({ unit, member, token }: Call): string {
  return `${unit} on ${member} with token ${token}`
}
