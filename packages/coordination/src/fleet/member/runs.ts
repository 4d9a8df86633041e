import { backoffMs, type Cancel, type Clock, type Logger, type Random, sleep } from '@quorate/base'
import { errorMessage, inspected, isInstance, propertyOf } from '@quorate/base/internal'
import { CoordinationError } from '../../errors.ts'
import { checkedSignal, type Hold } from '../../locks/hold.ts'
import type { Session } from '../../session/session.ts'
import { limits } from '../limits.ts'
import type { Outcome } from '../records/member-commands.ts'
import type { Assignment } from '../records/tables.ts'
import type { OwnChange } from './connection.ts'

/** Dependencies of {@link Runs}. */
export interface RunsOptions {
  readonly work: (unit: string, hold: Hold) => unknown
  readonly session: Pick<Session, 'id' | 'isValid' | 'timeoutMs' | 'check'>
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  readonly report: (outcome: Outcome) => void
}

/** One start of a unit. It is kept until its assignment changes, so that a token is never started twice. */
interface Run {
  readonly token: number
  readonly controller: AbortController
  /** The failures in a row on this member, including its own. */
  failures: number
  isAborted: boolean
  hasReturned: boolean
  isReported: boolean
  error: string | undefined
  /** The session in which it was reported as stuck. */
  stuckIn?: number | undefined
  /** Reports a recovery, or after an abort that the work does not return. */
  cancelTimer: Cancel | undefined
}

const retry = { minMs: 100, maxMs: 30_000 }

/**
 * Starts and stops this member's work, as a broker's delta applier does its partitions.
 *
 * A unit has at most one call of `work` in this process. That call is reported only after it has returned.
 */
export class Runs {
  readonly #options: RunsOptions
  /** The member's rows, which may be those of an earlier session. */
  readonly #assigned = new Map<string, Assignment>()
  readonly #runs = new Map<string, Run>()
  readonly #calls = new Set<Promise<void>>()
  /** The offset of `#assigned`. */
  #offset = 0
  #isPaused = true
  #closed: CoordinationError | undefined

  constructor(options: RunsOptions) {
    this.#options = options
  }

  apply({ offset, reset, assignments }: OwnChange): void {
    const units = new Set([...assignments.keys(), ...(reset ? this.#assigned.keys() : [])])
    for (const unit of units) {
      const row = assignments.get(unit)
      if (row === undefined || this.#isRestored(row)) this.#assigned.delete(unit)
      else this.#assigned.set(unit, row)
    }
    this.#offset = offset
    for (const unit of units) this.#reconcile(unit)
  }

  /** The session is valid: starts the units that were assigned while it was not. */
  resume(): void {
    if (!this.#isPaused) return
    this.#isPaused = false
    for (const unit of this.#assigned.keys()) this.#reconcile(unit)
  }

  /** Aborts every run. Each starts again with a new token if the session survives. */
  abortAll(reason: CoordinationError): void {
    // A listener of a signal may read another signal, which calls this again.
    if (this.#isPaused) return
    this.#isPaused = true
    for (const [unit, run] of this.#runs) this.#abort(unit, run, reason)
    for (const unit of this.#runs.keys()) this.#reconcile(unit)
  }

  /** Aborts every run, and gives back later assignments without starting them. @returns when every call of `work` has returned */
  async close(reason: CoordinationError): Promise<void> {
    this.#closed = reason
    this.abortAll(reason)
    await Promise.all(this.#calls)
  }

  /** The member is gone, and must not keep its process alive. @returns the units whose work has not returned */
  abandon(): string[] {
    for (const run of this.#runs.values()) run.cancelTimer?.()
    return [...this.#runs].filter(([, run]) => !run.hasReturned).map(([unit]) => unit)
  }

  /**
   * A token is the offset of its start, so an older one that this member lacks has already ended. Only a restore brings it back,
   * while the member's lease and that of the unit's later owner may still run.
   */
  #isRestored({ unit, token }: Assignment): boolean {
    return token < this.#offset && this.#assigned.get(unit)?.token !== token
  }

  #reconcile(unit: string): void {
    const { session, report } = this.#options
    const stored = this.#assigned.get(unit)
    // A lagging node still has the rows of a session that has ended, and others may own those units.
    const row = stored?.session === session.id ? stored : undefined
    const run = this.#runs.get(unit)
    if (run === undefined) return row && this.#start(row, 0)
    const isCurrent = row?.token === run.token
    if (!isCurrent || row.isRevoked) this.#abort(unit, run, revoked(unit))
    if (!run.hasReturned) return
    if (!isCurrent) {
      this.#runs.delete(unit)
      return row && this.#start(row, run.failures)
    }
    // Work that has finished by itself keeps its unit.
    if (run.isReported || !run.isAborted) return
    run.isReported = true
    const { token, error } = run
    report(error === undefined ? { unit, token, kind: 'stopped' } : { unit, token, kind: 'failed', error })
  }

  #start({ unit, token, isRevoked }: Assignment, failures: number): void {
    const isUnwanted = isRevoked || this.#closed !== undefined
    if (!isUnwanted && (this.#isPaused || !this.#options.session.isValid))
      return this.#options.session.check()
    const run: Run = {
      token,
      controller: new AbortController(),
      failures,
      isAborted: isUnwanted,
      hasReturned: isUnwanted,
      isReported: false,
      error: undefined,
      cancelTimer: undefined,
    }
    this.#runs.set(unit, run)
    if (isUnwanted) return this.#reconcile(unit)
    const call = this.#call(unit, run).then(() => {
      this.#calls.delete(call)
      run.hasReturned = true
      if (run.isAborted) run.cancelTimer?.()
      this.#reconcile(unit)
    })
    this.#calls.add(call)
  }

  async #call(unit: string, run: Run): Promise<void> {
    const { work, session, clock, random, logger, report } = this.#options
    const { token, failures } = run
    const signal = checkedSignal(run.controller, () => session.check())
    try {
      // The caller has not finished its bookkeeping, and `work` may close the member.
      await (failures === 0 ? undefined : sleep(clock, backoffMs(failures - 1, random, retry), signal))
      if (signal.aborted) return
      const recovered = (): void => {
        run.failures = 0
        report({ unit, token, kind: 'recovered' })
      }
      // This process forgets its count of failures if it skips a change, and the log does not.
      if (failures > 0 || this.#assigned.get(unit)?.hasFailed === true)
        run.cancelTimer = clock.setTimer(session.timeoutMs, recovered)
      await work(unit, { token, signal })
    } catch (error) {
      if (signal.aborted && isAbort(error, signal)) return
      logger.warn({ code: 'COORDINATION_WORK_FAILED', unit, err: error }, 'the work of a unit failed')
      if (run.isAborted) return
      run.failures += 1
      run.error = messageOf(error).slice(0, limits.errorLength).toWellFormed()
      this.#abort(unit, run, error)
    }
  }

  #abort(unit: string, run: Run, reason: unknown): void {
    if (run.isAborted) return
    run.isAborted = true
    run.cancelTimer?.()
    if (!run.hasReturned && this.#closed === undefined) this.#reportIfStuck(unit, run)
    run.controller.abort(reason)
  }

  /** It repeats, because the member may have another session by then. */
  #reportIfStuck(unit: string, run: Run): void {
    const { clock, session, logger, report } = this.#options
    run.cancelTimer = clock.setTimer(session.timeoutMs, () => {
      const error = 'the work has not returned a session timeout after its signal aborted'
      logger.warn({ code: 'COORDINATION_WORK_STUCK', unit }, `${error}, and its unit cannot start again`)
      if (run.stuckIn !== session.id && this.#assigned.get(unit)?.session === session.id) {
        run.stuckIn = session.id
        run.failures += 1
        report({ unit, token: run.token, kind: 'stuck', error })
      }
      this.#reportIfStuck(unit, run)
    })
  }
}

/** Describes anything that user code can throw. */
export function messageOf(error: unknown): string {
  return isInstance(error, Error) ? errorMessage(error) : inspected(error)
}

function revoked(unit: string): CoordinationError {
  const message = `the unit '${unit}' was moved or removed; stop its work`
  return new CoordinationError('COORDINATION_UNIT_REVOKED', message, { unit })
}

function isAbort(error: unknown, signal: AbortSignal): boolean {
  return error === signal.reason || (isInstance(error, Error) && propertyOf(error, 'name') === 'AbortError')
}
