import { EarliestTimer, InvariantError, type Offset } from '@quorate/base'
import { afterSending, errorMessage, errorText, isInstance, NewestValue, Turn } from '@quorate/base/internal'
import { describeWait } from '../core/election/bootstrap.ts'
import type { Core } from '../core/core.ts'
import type { Effect, WriteId } from '../core/effects.ts'
import type { BatchesSent, Event, NewPayload } from '../core/events.ts'
import { RaftError } from '../errors.ts'
import type { NodeId } from '../messages.ts'
import type { NodeOptions } from '../options.ts'
import type { RoleChange } from '../status.ts'
import type { NodeMeter } from './node-meter.ts'
import { NewProposals } from './proposals/new-proposals.ts'

/** The handler of each effect. A new kind of effect does not compile without one. */
export type Performers = {
  readonly [Type in Effect['type']]: (effect: Extract<Effect, { readonly type: Type }>) => void
}

/** Dependencies of the loop. */
export interface CoreLoopOptions {
  readonly core: Core
  readonly options: NodeOptions
  readonly meter: NodeMeter | undefined
  /** Called once when the node fails, after it has stopped stepping. */
  readonly onFailed: (error: Error) => void
}

/** The parts that have work at the end of an event-loop tick, after all its events are processed. */
export interface TurnEnd {
  /** Completes the fetches that wait for batches, and returns their number. */
  readonly requests: { readonly hasFetches: boolean; sendBatches(): number }
  /** Flushes the pending writes. */
  readonly storage: { readonly hasWrites: boolean; flush(): void }
}

/**
 * Steps the core, and tracks whether the node is running and leading.
 *
 * Events are handled one at a time, after earlier proposals. Events that effects cause are queued, so effects are performed in
 * the order in which the core produced them.
 */
export class CoreLoop {
  readonly core: Core
  /** The role of the node, as it changes. */
  readonly roles: NewestValue<RoleChange>
  readonly #options: CoreLoopOptions
  readonly #proposals: NewProposals
  #effects: Effect[] = []
  /** Messages that are held until their epoch and vote are durable. */
  #held: { readonly after: WriteId; readonly effect: Effect }[] = []
  #lastWritten: WriteId = 0
  readonly #turn = new Turn(() => this.#endTurn())
  readonly #timer: EarliestTimer
  #state: 'starting' | 'open' | 'closed' | 'failed' = 'starting'
  #performers!: Performers
  #turnEnd!: TurnEnd
  #isPerforming = false

  constructor(options: CoreLoopOptions) {
    this.#options = options
    this.core = options.core
    this.#proposals = new NewProposals(options.options.maxBundleBytes)
    this.roles = new NewestValue(this.#role())
    this.#timer = new EarliestTimer(options.options.clock, () => this.step({ type: 'tick' }))
  }

  /** Whether the node has started and not stopped. */
  get isOpen(): boolean {
    return this.#state === 'open'
  }

  /** Whether the node stopped. */
  get hasStopped(): boolean {
    return this.#state === 'closed' || this.#state === 'failed'
  }

  /** The offset of the next proposal. */
  get nextOffset(): Offset {
    return this.core.endOffset + this.#proposals.count
  }

  /** Bytes of proposals that have not been passed to the core yet. */
  get proposedBytes(): number {
    return this.#proposals.bytes
  }

  /** Starts accepting events and performing their effects. */
  start(performers: Performers, turnEnd: TurnEnd): void {
    this.#performers = performers
    this.#turnEnd = turnEnd
    this.#state = 'open'
  }

  /** The node is closed: nothing is appended, performed or sent any more. */
  stop(): void {
    if (!this.hasStopped) this.#stop('closed')
  }

  /** Stops the node after a failure, and reports the cause. */
  fail(reason: Error | undefined): void {
    if (this.hasStopped) return
    const error = reportable(reason)
    this.#stop('failed')
    const what = isInstance(error, InvariantError) ? 'broken invariant' : 'failure'
    this.#options.options.logger.error({ err: error }, `node stops after a ${what}: ${errorMessage(error)}`)
    this.#options.onFailed(error)
  }

  /** @throws RAFT_CLOSED, RAFT_FAILED */
  assertRuns(): void {
    if (this.hasStopped) throw this.stopError()
  }

  /** @throws RAFT_NOT_LEADER, RAFT_CLOSED, RAFT_FAILED */
  assertLeads(): void {
    this.assertRuns()
    const { role, leaderId, transferringTo } = this.core
    if (role !== 'leader' || transferringTo !== undefined) throw this.notLeader(transferringTo ?? leaderId)
  }

  /** The error for a leader-only call. `details.leaderId` is the probable leader. */
  notLeader(leaderId: NodeId | undefined): RaftError {
    const whom = leaderId === undefined ? 'no leader is known' : `the leader is node ${leaderId}`
    const { awaitedVoters } = this.core
    const cause = awaitedVoters.length === 0 ? '' : `: ${describeWait(awaitedVoters)}`
    const message = `node ${this.#options.options.id} is not the leader; ${whom}${cause}`
    return new RaftError('RAFT_NOT_LEADER', message, { leaderId })
  }

  /** The error for pending and new calls on a stopped node. */
  stopError(): RaftError {
    return this.#state === 'failed'
      ? new RaftError('RAFT_FAILED', 'the node stopped after a failure')
      : new RaftError('RAFT_CLOSED', 'the node was closed')
  }

  /**
   * Accepts a proposal on the leader. It reaches the core before any other event, at the latest at the end of this tick.
   *
   * @returns its offset
   * @throws what {@link assertLeads} throws, if earlier proposals filled a batch and flushing them revealed a loss of
   *   leadership
   */
  propose(proposal: NewPayload): Offset {
    if (!this.#proposals.hasRoomFor(proposal)) {
      this.flush()
      this.assertLeads()
    }
    const baseOffset = this.nextOffset
    this.#proposals.add(proposal)
    this.#turn.touch()
    return baseOffset
  }

  /**
   * Passes the pending proposals to the core. The core checks its deadlines at every event, so this call can end leadership:
   * call it before acting on who leads.
   */
  flush(): void {
    if (this.#proposals.count > 0) this.#take({ type: 'propose', payload: this.#proposals.take() })
  }

  step(event: Event | BatchesSent): void {
    this.flush()
    this.#take(event)
  }

  /** Write `id` and all before it are durable. */
  written(id: WriteId): void {
    this.#lastWritten = id
    if (this.#held.length > 0) {
      for (const { after, effect } of this.#held) if (after <= id) this.#effects.push(effect)
      this.#held = this.#held.filter(({ after }) => after > id)
    }
    this.step({ type: 'written', id })
  }

  #take(event: Event | BatchesSent): void {
    if (!this.isOpen) return
    const { core } = this
    const { options, meter } = this.#options
    try {
      const now = options.clock.now()
      meter?.worked(now)
      const { role, epoch, leaderId } = core
      const effects = core.step(event, { now, wallTime: options.clock.wallTime() })
      this.#effects = this.#effects.length === 0 ? effects : this.#effects.concat(effects)
      if (role !== core.role || epoch !== core.epoch || leaderId !== core.leaderId) {
        this.roles.set(this.#role())
        meter?.roleChanged(now)
      }
      this.#performAll()
    } catch (error) {
      this.fail(error as Error)
    }
    if (this.isOpen) this.#timer.arm(core.deadlineMs)
  }

  #performAll(): void {
    if (this.#isPerforming) return
    this.#isPerforming = true
    try {
      // The queue grows during the loop: effects may cause events, which cause more effects.
      for (let index = 0; index < this.#effects.length; index += 1) {
        const effect = this.#effects[index]!
        if (!this.isOpen) return
        if ('after' in effect && effect.after > this.#lastWritten)
          this.#held.push({ after: effect.after, effect })
        else (this.#performers[effect.type] as (effect: Effect) => void)(effect)
      }
    } finally {
      this.#effects = []
      this.#isPerforming = false
      if (this.#hasWorkForEndOfTurn) this.#turn.touch()
    }
  }

  get #hasWorkForEndOfTurn(): boolean {
    const { requests, storage } = this.#turnEnd
    return (
      storage.hasWrites ||
      requests.hasFetches ||
      this.core.hasUntoldCommits ||
      this.#options.meter !== undefined
    )
  }

  #endTurn(): void {
    this.flush()
    if (!this.isOpen) return
    const { requests, storage } = this.#turnEnd
    // Send the responses first: followers have the longer path to their disks.
    if (requests.sendBatches() === 0) storage.flush()
    else if (storage.hasWrites) afterSending(() => storage.flush())
    this.#options.meter?.turnEnded()
    if (this.core.hasUntoldCommits) this.step({ type: 'settled' })
  }

  #role(): RoleChange {
    const { role, epoch, leaderId } = this.core
    return { role, epoch, leaderId }
  }

  #stop(state: 'closed' | 'failed'): void {
    this.#state = state
    this.#timer.cancel()
    this.#held = []
    this.#proposals.clear()
    this.roles.close()
  }
}

/** The value with which `failed` resolves. That reads its `then`, which a revoked proxy refuses. */
function reportable(reason: Error | undefined): Error {
  const code = 'RAFT_STATE_MACHINE_INVALID'
  if (reason === undefined || reason === null)
    return new RaftError(code, 'a callback failed without a reason')
  if (typeof reason !== 'object' || isInstance(reason, Object)) return reason
  return new RaftError(code, `a callback threw ${errorText(reason)}`)
}
