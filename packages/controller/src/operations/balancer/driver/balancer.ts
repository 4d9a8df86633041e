/**
 * The balancer of one leadership. A run cleans up the moves that have ended, plans if anything relevant has changed, starts the
 * moves that have room, and logs its status. Each step of a run is a transaction, so nothing that is read from `#tx` is current
 * after a `yield`.
 */
import {
  type BalancerStatus,
  balancerStatus,
  drainedBrokers,
  drains,
  exemptions,
  lastStatus,
  ownMoves,
  pause,
} from '../../../state/balancer-rows.ts'
import { isActive } from '../../../state/activity.ts'
import { comparisonLevel } from '../../../state/comparison.ts'
import type { Partition } from '../../../state/partition.ts'
import { hasTarget } from '../../../state/reassigning.ts'
import { endMove } from '../../partitions/own-moves.ts'
import { removeRates } from '../../partitions/own-throttles.ts'
import { type BrokerRole, planInput } from '../planner/input.ts'
import { explain } from '../planner/obstacles.ts'
import { type Move, type Plan, plan } from '../planner/plan.ts'
import { Budget, readUnits, type Steps } from '../planner/steps.ts'
import { Absences, type Listening } from './absences.ts'
import { BusyBrokers } from './busy-brokers.ts'
import { CopyLimits } from './copy-limits.ts'
import { Dispatch } from './dispatch.ts'
import type { BalancerOptions } from './options.ts'
import { PartitionWatch } from './partition-watch.ts'
import { RunningMoves } from './running-moves.ts'

/** Starting or ending a move, with its throttles. */
const writeUnits = 5_000
/** The wait after a plan, unless a broker changes. It keeps the planning for a stream of new topics near 1% of a core. */
const restMsPerPartition = 0.1

export class Balancer {
  readonly #options: BalancerOptions
  readonly #absences: Absences
  readonly #busy = new BusyBrokers()
  readonly #running = new RunningMoves()
  readonly #budget = new Budget()
  #watch = new PartitionWatch()
  #last: { readonly plan: Plan; readonly premises: string; readonly atMs: number } | undefined
  #queue: readonly Move[] = []
  #hasStarted = false
  #steps: Steps | undefined
  #tx!: Listening
  #up = 0

  constructor(options: BalancerOptions) {
    this.#options = options
    this.#absences = new Absences(options)
  }

  /** @returns whether the run has further steps */
  step(tx: Listening, up: number, term: number): boolean {
    this.#tx = tx
    this.#up = up
    this.#steps ??= this.#run(term)
    try {
      if (this.#steps.next().done === true) this.#steps = undefined
    } catch (error) {
      // The writes are rolled back, and the counts may be half updated.
      this.#steps = undefined
      this.#last = undefined
      this.#watch = new PartitionWatch()
      throw error
    }
    return this.#steps !== undefined
  }

  *#run(term: number): Steps {
    // The other voters must not wait for the first plan to learn that this controller has a balancer.
    if (balancerStatus(this.#tx, term) === undefined)
      lastStatus.set(this.#tx, '', { state: 'idle', message: null, ...lastStatus.get(this.#tx), term })
    // A controller of 0.10 leaves the drain of a broker that it unregisters.
    for (const id of drainedBrokers(this.#tx)) if (!this.#tx.brokers.has(id)) drains.delete(this.#tx, id)
    const running = yield* this.#endMoves()
    yield* this.#watch.follow(this.#tx.partitions.rows)
    const roles = this.#roles()
    const status: BalancerStatus = pause.get(this.#tx)
      ? { state: 'paused', message: null }
      : yield* this.#balance(roles, running)
    if (ownMoves.keys(this.#tx).length === 0) removeRates(this.#tx)
    lastStatus.set(this.#tx, '', { ...status, term })
  }

  /** @returns the partitions that the balancer is still moving */
  *#endMoves(): Steps<Partition[]> {
    const running: Partition[] = []
    for (const key of ownMoves.keys(this.#tx)) {
      const move = ownMoves.get(this.#tx, key)!
      const partition = endMove(this.#tx, move)
      if (partition !== undefined && hasTarget(partition, move.replicas)) running.push(partition)
      if (this.#budget.spend(partition === undefined ? writeUnits : 5 * readUnits)) yield
    }
    return running
  }

  #roles(): BrokerRole[] {
    const refined = (broker: BrokerRole): BrokerRole => {
      if (broker.role !== 'target') return broker
      if (this.#watch.full.has(broker.brokerId)) return { ...broker, role: 'full' }
      return this.#busy.ids.includes(broker.brokerId) ? { ...broker, role: 'busy' } : broker
    }
    return this.#absences.roles(this.#tx, this.#up).map(refined)
  }

  *#balance(known: readonly BrokerRole[], running: readonly Partition[]): Steps<BalancerStatus> {
    const roles = (yield* this.#planIfDue(known, running.length > 0)) ? this.#roles() : known
    const limits = new CopyLimits(this.#options.maxCopiesPerBroker, this.#watch.catchingUp)
    const { receivers, stall } = this.#running.review(this.#tx, running, roles, limits, this.#up)
    const dispatch = new Dispatch(this.#options, roles, limits, receivers.size > 0)
    for (const move of this.#queue)
      if (this.#budget.spend(dispatch.offer(this.#tx, move) ? writeUnits : 3 * readUnits)) yield
    this.#queue = dispatch.waiting
    this.#hasStarted = dispatch.hasStarted
    const isStuck = (id: number): boolean =>
      (this.#watch.catchingUp.get(id) ?? 0) >= this.#options.maxCopiesPerBroker &&
      !receivers.has(id) &&
      !this.#watch.advanced.has(id) &&
      roles.some(({ brokerId, role }) => brokerId === id && (role === 'target' || role === 'busy'))
    this.#busy.update(dispatch.awaited, isStuck, this.#up)
    return this.#status(roles, stall, dispatch.hasStarted || running.length + this.#queue.length > 0)
  }

  /** @returns whether it has planned */
  *#planIfDue(roles: readonly BrokerRole[], isMoving: boolean): Steps<boolean> {
    if (!this.#isPlanDue(roles, isMoving)) return false
    const premises = this.#premises(roles)
    this.#watch.hasChanged = false
    const planned = yield* plan(planInput(this.#tx, roles))
    this.#last = { plan: planned, premises, atMs: this.#up }
    this.#queue = planned.moves
    return true
  }

  #isPlanDue(roles: readonly BrokerRole[], isMoving: boolean): boolean {
    if (this.#last === undefined) return true
    const { plan: last, premises, atMs } = this.#last
    // A broker's absence adds no move to an empty plan, so a rolling restart needs no scan.
    const isAtRest = last.moves.length + last.obstacles.length + last.away.length === 0
    if (this.#premises(isAtRest ? roles.map(asPresent) : roles) !== premises) return true
    // Only an empty plan proves that the work is done: the leader may have refused a step's writes.
    if (last.moves.length > 0 && this.#queue.length === 0 && !isMoving) return true
    // A blocked replacement may have become possible.
    const restMs = (this.#tx.partitions.size * restMsPerPartition) / (last.obstacles.length > 0 ? 10 : 1)
    return this.#watch.hasChanged && !this.#hasStarted && this.#up - atMs >= restMs
  }

  /** What a plan depends on, beside the partitions. */
  #premises(roles: readonly BrokerRole[]): string {
    return JSON.stringify([roles, exemptions.keys(this.#tx)])
  }

  #status(roles: readonly BrokerRole[], slowMove: string | undefined, isMoving: boolean): BalancerStatus {
    const [obstacle] = this.#last!.plan.obstacles
    const blocked =
      obstacle && explain(obstacle, this.#tx.topics.get(obstacle.topicId)?.name ?? obstacle.topicId)
    const stall = this.#absences.stall ?? blocked ?? slowMove ?? this.#busy.stall
    if (stall !== undefined) return { state: 'stalled', message: stall }
    return { state: isMoving ? 'moving' : 'idle', message: this.#remark(roles) }
  }

  #remark(roles: readonly BrokerRole[]): string | null {
    const away = roles.find(({ role, brokerId }) => role === 'away' && !isActive(this.#tx, brokerId))
    if (away !== undefined) return `waiting for broker ${away.brokerId}, which is fenced or stopping`
    const [busy] = this.#busy.ids
    if (busy !== undefined) return `waiting for the replicas of broker ${busy} to catch up`
    if (this.#options.throttleBytesPerSecond === undefined || roles.length === 0) return null
    const isObeyed = Array.from(this.#tx.brokers).some((broker) => comparisonLevel(broker) > 0)
    return isObeyed ? null : 'throttleBytesPerSecond has no effect, because no broker has `replication`'
  }
}

function asPresent(broker: BrokerRole): BrokerRole {
  return broker.role === 'away' ? { ...broker, role: 'target' } : broker
}
