import type { Clock, Logger } from '@quorate/base'
import { bounds, type Trouble } from '../../problems/problem.ts'
import type { Leadership } from '../../protocol/ordering.ts'
import type { Failure, Reply } from '../../protocol/reply.ts'
import type { StoreMeter } from '../metrics/store-meter.ts'

/** The failed runs of one command since its last success on this node. */
interface Streak {
  readonly sinceMs: number
  readonly last: Failure
  readonly lastMs: number
  /** Another node has led since the last failure, and its run may have succeeded. */
  isInDoubt: boolean
  hasWarned: boolean
}

/**
 * Failures that are no fault of the command, and for how many milliseconds runs may keep failing with them. One such run proves
 * nothing, even if the next is an hour away.
 */
const toleratedMs: ReadonlyMap<string, number> = new Map([
  ['STORE_OVERLOADED', bounds.stallMs],
  ['STORE_INDEX_PENDING', bounds.longMs],
  ['STORE_UPGRADE_PENDING', bounds.longMs],
])
const logIntervalMs = 60_000
const code = 'STORE_PERIODIC_COMMAND_FAILED'

/**
 * Reports the periodic commands that keep failing, because no caller awaits them. It outlasts a term: otherwise processes that lead
 * in short turns would never reach the bound.
 */
export class PeriodicHealth {
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #meter: StoreMeter | undefined
  readonly #streaks = new Map<string, Streak>()
  readonly #runningSinceMs = new Map<string, number>()
  readonly #loggedMs = new Map<string, number>()

  constructor({ clock, logger }: { readonly clock: Clock; readonly logger: Logger }, meter?: StoreMeter) {
    this.#clock = clock
    this.#logger = logger
    this.#meter = meter
  }

  /** Records a run of `command`. A refusal is the command's own result, and so a success. */
  async watch(command: string, run: Promise<Reply>): Promise<void> {
    this.#runningSinceMs.set(command, this.#clock.now())
    const reply = await run
    this.#runningSinceMs.delete(command)
    if (reply.kind === 'answered') this.#streaks.delete(command)
    else if (reply.kind === 'failed') this.#failed(command, reply)
  }

  leadership({ leaderId, isOwn }: Leadership): void {
    if (leaderId === undefined || isOwn) return
    for (const streak of this.#streaks.values()) streak.isInDoubt = true
  }

  *troubles(): Generator<Trouble, void, undefined> {
    const nowMs = this.#clock.now()
    for (const [command, sinceMs] of this.#runningSinceMs) {
      if (nowMs - sinceMs < bounds.longMs) continue
      const message = `a run of the periodic command ${command} does not end, so no other run starts`
      yield { code, message, details: { command } }
    }
    for (const [command, streak] of this.#streaks) {
      if (streak.isInDoubt) continue
      const { sinceMs, last, lastMs, hasWarned } = streak
      const boundMs = toleratedMs.get(last.code)
      const isDue =
        hasWarned ||
        (boundMs === undefined ? nowMs - sinceMs >= bounds.outageMs : lastMs - sinceMs >= boundMs)
      streak.hasWarned = isDue
      const message = `the periodic command ${command} keeps failing with ${last.code}: ${last.message}`
      yield { code, message, details: { command }, afterMs: isDue ? 0 : Infinity, isLogged: hasWarned }
    }
  }

  #failed(command: string, failure: Failure): void {
    const nowMs = this.#clock.now()
    this.#meter?.add('store_failed_commands', 1)
    const earlier = this.#streaks.get(command)
    const isOver = earlier === undefined || (earlier.isInDoubt && nowMs - earlier.lastMs > bounds.longMs)
    const { sinceMs, hasWarned } = isOver ? { sinceMs: nowMs, hasWarned: false } : earlier
    // An overload must not hide the error of the command.
    const isHiding = !isOver && toleratedMs.has(failure.code) && !toleratedMs.has(earlier.last.code)
    const last = isHiding ? earlier.last : failure
    this.#streaks.set(command, { sinceMs, last, lastMs: nowMs, isInDoubt: false, hasWarned })
    // The limit is by command, because each message may differ.
    if (nowMs - (this.#loggedMs.get(command) ?? -Infinity) < logIntervalMs) return
    this.#loggedMs.set(command, nowMs)
    this.#logger.error({ command, code: failure.code }, `a periodic command failed: ${failure.message}`)
  }
}
