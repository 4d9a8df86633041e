import { type Clock, EarliestTimer, type Logger } from '@quorate/base'
import { limitRepeats } from '@quorate/base/internal'
import { StoreError } from '../../errors.ts'
import type { Ordering } from '../../protocol/ordering.ts'
import type { Machine } from '../../state-machine/machine.ts'
import type { State } from '../../state-machine/image/state.ts'
import type { StoreMeter } from '../metrics/store-meter.ts'
import { StateAudit, verdict } from './state-audit.ts'
import type { Trouble } from '../../problems/problem.ts'

/** Dependencies of an {@link Auditor}. */
export interface AuditorOptions {
  readonly engine: Pick<Machine, 'migrations'>
  readonly ordering: Pick<Ordering, 'nodeId' | 'ask' | 'members'>
  readonly clock: Clock
  readonly logger: Logger
  readonly meter: StoreMeter | undefined
  /** Milliseconds until a state that is not a checkpoint is reported. */
  readonly intervalMs: number
  /** The majority has another state than this node. */
  readonly onDiverged: (error: StoreError) => void
}

/** The default of the option `auditIntervalMs`. */
export const defaultAuditIntervalMs = 5_000

const cause =
  "an event's `changes` or a fold is not deterministic, or was edited after its records were written"

/**
 * Detects replicas that have diverged. Each follower reports its state hashes to the leader, at every checkpoint and on a
 * timer. The timer rests once the leader has agreed with the latest state, so an idle store sends nothing.
 */
export class Auditor {
  readonly #options: AuditorOptions
  readonly #audit: StateAudit
  readonly #timer: EarliestTimer
  readonly #logger: Logger
  /** Undefined unless another node leads. */
  #leaderId: number | undefined
  #offset = 0
  #mismatched: { readonly trouble: Trouble; readonly atMs: number } | undefined

  constructor(options: AuditorOptions) {
    const { ordering, clock, logger } = options
    this.#options = options
    this.#logger = limitRepeats(logger, clock)
    this.#timer = new EarliestTimer(clock, () => void this.#report())
    this.#audit = new StateAudit(ordering.nodeId, () =>
      ordering.members?.view().members.flatMap(({ id, isVoter }) => (isVoter ? [id] : [])),
    )
  }

  /** A replica repeats its report for as long as it differs, so a mismatch has ended if none follows. */
  get trouble(): Trouble | undefined {
    const { clock, intervalMs } = this.#options
    const { trouble, atMs = -Infinity } = this.#mismatched ?? {}
    return clock.now() - atMs < 3 * intervalMs ? trouble : undefined
  }

  /** This node has committed `state`. */
  reached(state: State): void {
    // Members with an older definition of a table hash the effects of events differently until it is migrated.
    if (this.#options.engine.migrations.isProvisional(state)) return
    this.#offset = state.offset
    if (this.#audit.reached(state)) void this.#report()
    else this.#reportLater()
  }

  /** Reports go to `leaderId` from now on; `undefined` suspends them. */
  leadership(leaderId: number | undefined): void {
    this.#leaderId = leaderId === this.#options.ordering.nodeId ? undefined : leaderId
    this.#timer.cancel()
    this.#reportLater()
  }

  /** Responds to another node's report. @throws RangeError for a malformed report */
  answer(report: Uint8Array): Uint8Array {
    const { nodeId, reporter, isLeaderOutvoted, offset } = this.#audit.compare(report)
    if (offset !== undefined) this.#mismatch(nodeId, offset)
    if (isLeaderOutvoted) this.#diverged()
    return Uint8Array.of(reporter)
  }

  #reportLater(): void {
    const { clock, intervalMs } = this.#options
    if (this.#leaderId !== undefined && this.#offset > 0) this.#timer.arm(clock.now() + intervalMs)
  }

  async #report(): Promise<void> {
    const leaderId = this.#leaderId
    const offset = this.#offset
    if (leaderId === undefined) return
    // An unreachable leader is the backend's to report.
    const [response] = await this.#options.ordering.ask(leaderId, this.#audit.report()).catch(() => [])
    if (response === verdict.agrees || this.#leaderId === undefined) return
    if (response !== undefined) this.#mismatch(this.#options.ordering.nodeId, offset)
    if (response === verdict.outvoted) this.#diverged()
    // Reports of other nodes may produce a majority later.
    else this.#reportLater()
  }

  #mismatch(nodeId: number, offset: number): void {
    this.#options.meter?.add('store_state_mismatches', 1)
    const code = 'STORE_STATE_MISMATCH'
    const message = `replicas have diverged: the state hash of node ${nodeId} differs from another node's at the same offset. Usually ${cause}`
    this.#mismatched = {
      trouble: { code, message, details: { nodeId }, isLogged: true },
      atMs: this.#options.clock.now(),
    }
    this.#logger.error({ code, nodeId, offset }, message)
  }

  #diverged(): void {
    const offset = this.#offset
    const message =
      `the state of this node differs from the majority's at or before offset ${offset}. Usually ${cause}. ` +
      "Restart the node with the other nodes' version of the application and an empty directory"
    this.#options.onDiverged(new StoreError('STORE_STATE_DIVERGED', message, { offset }))
  }
}
