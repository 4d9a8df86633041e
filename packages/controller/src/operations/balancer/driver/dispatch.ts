import { isActive } from '../../../state/activity.ts'
import { drains, exemptions, moveKey, ownMoves, pause } from '../../../state/balancer-rows.ts'
import type { Cluster } from '../../../state/cluster.ts'
import { isBelowMinimum } from '../../../state/minimum-isr.ts'
import type { Partition } from '../../../state/partition.ts'
import { hasTarget, isReassigning } from '../../../state/reassigning.ts'
import { startMove } from '../../partitions/own-moves.ts'
import { noteDropped, type Reported } from '../copy-reports.ts'
import { type BrokerRole, minimumOf } from '../planner/input.ts'
import type { Move } from '../planner/plan.ts'
import type { CopyLimits } from './copy-limits.ts'
import type { BalancerOptions } from './options.ts'
import { add } from './partition-watch.ts'
import { pausedOn } from './paused-copies.ts'

/** Starts the planned moves for which there is room in one run. The plan is older than the image, so each move is checked again. */
export class Dispatch {
  /** What is left of the offered moves. */
  readonly waiting: Move[] = []
  /** The brokers that are to receive a copy. */
  readonly awaited: Set<number> = new Set()
  hasStarted = false
  readonly #options: BalancerOptions
  readonly #brokers: ReadonlyMap<number, BrokerRole>
  readonly #limits: CopyLimits
  readonly #elections = new Map<number, number>()
  readonly #isAnyAway: boolean
  #isCopying: boolean

  constructor(
    options: BalancerOptions,
    roles: readonly BrokerRole[],
    limits: CopyLimits,
    isCopying: boolean,
  ) {
    this.#options = options
    this.#brokers = new Map(roles.map((broker) => [broker.brokerId, broker]))
    this.#isAnyAway = roles.some(({ role }) => role === 'away')
    this.#limits = limits
    this.#isCopying = isCopying
  }

  /** @returns whether it has started a reassignment */
  offer(tx: Reported, move: Move): boolean {
    const outcome = move.reason === 'leaders' ? this.#reorder(tx, move) : this.#copy(tx, move)
    if (outcome === 'waits') this.waiting.push(move)
    this.hasStarted ||= outcome === 'started'
    return outcome === 'started'
  }

  #reorder(tx: Cluster, move: Move): Outcome {
    const preferred = move.replicas[0]!
    // Copies change the preferred leaders too. A new leader checks its followers, so elections are paced like copies.
    const hasRoom = (this.#elections.get(preferred) ?? 0) < this.#options.maxCopiesPerBroker
    if (this.#isCopying || this.#isAnyAway || !hasRoom) return 'waits'
    const partition = currentOf(tx, move)
    if (partition === undefined) return 'obsolete'
    if (isReassigning(partition) || !this.#isAllowed(tx, partition, preferred)) return 'waits'
    add(this.#elections, preferred, 1)
    startMove(tx, partition, move.replicas)
    return 'started'
  }

  /** A reassignment adds one replica, so that a move of several stays within the limits. */
  #copy(tx: Reported, move: Move): Outcome {
    const { from, replicas } = move
    const added = replicas.filter((id) => !from.includes(id))
    for (const id of added) this.awaited.add(id)
    const receiver = added.find((id) => this.#limits.canReceive(id))
    if (receiver === undefined) return 'waits'
    const partition = currentOf(tx, move)
    if (partition === undefined) return 'obsolete'
    // The copy that lacked room has ended after all.
    if (move.reason === 'full' && !isReassigning(partition)) return 'obsolete'
    const paused = pausedOn(tx, partition)
    const source = this.#sourceFor(move, partition, receiver, paused)
    if (source === undefined || !this.#isAllowed(tx, partition, receiver)) return 'waits'
    const isLow = this.#brokers.get(receiver)!.isLow
    if (isLow && !isBelowMinimum(partition, minimumOf(tx, partition.topicId))) return 'obsolete'
    if (!this.#limits.take(partition.leader, receiver)) return 'waits'
    const isFull = this.#brokers.get(source)?.role === 'full' && partition.addingReplicas.includes(source)
    if (source === paused || isFull) noteDropped(tx, source)
    const next = added.length === 1 ? replicas : from.with(from.indexOf(source), receiver)
    const isRepair = this.#brokers.get(source)?.isLeaving === false ? undefined : true
    startMove(tx, partition, next, { bytesPerSecond: this.#options.throttleBytesPerSecond, isRepair })
    if (added.length > 1) this.waiting.push({ ...move, from: next })
    this.#isCopying = true
    return 'started'
  }

  /** The replica that `receiver` replaces; `undefined` if none may go now. */
  #sourceFor(
    { from, replicas }: Move,
    partition: Partition,
    receiver: number,
    paused: number | undefined,
  ): number | undefined {
    const mustGo = (id: number): boolean => id === paused || isGivenUp(this.#brokers.get(id))
    const leaving = from.filter((id) => !replicas.includes(id))
    const { addingReplicas, isr } = partition
    if (isReassigning(partition)) {
      // A healthy copy is finished first. Once it is in sync, the reassignment may be waiting for a lost replica.
      const copying = addingReplicas.filter((id) => !isr.includes(id))
      return leaving.find((id) => mustGo(id) && (copying.length === 0 || copying.includes(id)))
    }
    const urgent = leaving.find((id) => mustGo(id) && !isr.includes(id)) ?? leaving.find(mustGo)
    if (urgent !== undefined || this.#isAnyAway) return urgent
    const rackOf = (id: number): string | null | undefined => this.#brokers.get(id)?.rack
    return leaving.find((id) => rackOf(id) === rackOf(receiver)) ?? leaving[0]
  }

  /** Other commands run between the steps of a run, so this reads the transaction. */
  #isAllowed(tx: Cluster, { topicId, leader }: Partition, brokerId: number): boolean {
    const role = this.#brokers.get(brokerId)?.role
    return (
      (role === 'target' || role === 'busy') &&
      isActive(tx, brokerId) &&
      // A fenced broker leads until its sweep reaches the partition.
      isActive(tx, leader) &&
      drains.get(tx, brokerId) === undefined &&
      pause.get(tx) === undefined &&
      exemptions.get(tx, tx.topics.get(topicId)!.name) === undefined
    )
  }
}

type Outcome = 'obsolete' | 'started' | 'waits'

/** Whether a copy to this broker is not worth finishing. An unregistered broker has no role. */
export function isGivenUp(broker: BrokerRole | undefined): boolean {
  return broker === undefined || broker.isLeaving || broker.role === 'full'
}

/** The partition of a move, unless it has changed in a way that needs a new plan. */
function currentOf(tx: Cluster, move: Move): Partition | undefined {
  const partition = tx.partitions.get([move.topicId, move.partitionId])
  if (partition === undefined || partition.leader === -1 || !hasTarget(partition, move.from)) return undefined
  const isOperators =
    isReassigning(partition) && !hasTarget(partition, ownMoves.get(tx, moveKey(move))?.replicas ?? [])
  return isOperators ? undefined : partition
}
