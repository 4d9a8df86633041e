import { pacesCopies } from '../../../state/balancer-copies.ts'
import { drainedBrokers, exemptions, moveKey, ownMoves, rooms } from '../../../state/balancer-rows.ts'
import type { Broker } from '../../../state/brokers.ts'
import { comparisonLevel } from '../../../state/comparison.ts'
import type { ConfigsImage } from '../../../state/configs.ts'
import { confirmsIsr } from '../../../state/isr-confirmation.ts'
import type { PartitionRows } from '../../../state/packed/partition-rows.ts'
import type { Topic } from '../../../state/topics.ts'
import { configByTopic } from '../../configs/effective.ts'

/**
 * What a plan may do with a broker:
 *
 * - `target`: it may receive replicas.
 * - `lost`, `drained`: its replicas are replaced. An unregistered broker is lost.
 * - `away`: it is expected back, so only replacements are planned.
 * - `full`: it cannot store records. It can give replicas away, and receives none.
 * - `busy`: its replicas do not catch up, so it is the last choice for a replacement, and receives nothing else.
 * - `bare`: unlike other brokers it copies no data, so its partitions do not move.
 */
export type Role = 'away' | 'bare' | 'busy' | 'drained' | 'full' | 'lost' | 'target'

export interface BrokerRole {
  readonly brokerId: number
  readonly rack: string | null
  readonly role: Role
  /** Whether its replicas are to be replaced. */
  readonly isLeaving: boolean
  /** It pauses copies for lack of room, so it receives only those that a partition needs to reach its minimum ISR. */
  readonly isLow: boolean
  /** A copy did not fit, and it has gained no room since. It is the last choice for a new replacement, and receives nothing else. */
  readonly hasDropped: boolean
}

/** An image or a transaction. */
export interface PlannedImage extends ConfigsImage {
  readonly brokers: Iterable<Broker>
  readonly topics: {
    get(topicId: string): Topic | undefined
    where(fields: { readonly name: string }): Iterable<Topic>
  }
  readonly partitions: { readonly rows: PartitionRows }
}

/** All that a plan depends on. It outlasts the transaction that it was read from. */
export interface PlanInput {
  readonly rows: PartitionRows
  readonly brokers: readonly BrokerRole[]
  readonly exemptTopicIds: ReadonlySet<string>
  /** The targets of the balancer's reassignments, by `moveKey`. */
  readonly ownTargets: ReadonlyMap<string, readonly number[]>
  /** The broker that has paused a move's copy, by `moveKey`. */
  readonly paused: ReadonlyMap<string, number>
  /** Reads the current `min.insync.replicas` of a topic, because reading them all at the start would take too long. */
  readonly minimumOf: (topicId: string) => number
  /** See `BalancerSettings`. */
  readonly tolerance: number
}

/** The role of each registered broker. Full disks show only in the partitions, where the planner finds them. */
export function rolesOf(image: PlannedImage, lost: readonly number[]): BrokerRole[] {
  const drained = drainedBrokers(image)
  const brokers = Array.from(image.brokers)
  const hasData = brokers.some(copiesData)
  const roleOf = (broker: Broker): Role => {
    if (hasData && !copiesData(broker)) return 'bare'
    if (lost.includes(broker.brokerId)) return 'lost'
    if (drained.includes(broker.brokerId)) return 'drained'
    if (broker.fenced || broker.inControlledShutdown) return 'away'
    return broker.logDirs.length === 0 ? 'full' : 'target'
  }
  return brokers.map((broker) => {
    const { brokerId, rack } = broker
    const room = pacesCopies(broker) ? rooms.get(image, brokerId) : undefined
    return {
      brokerId,
      rack,
      role: roleOf(broker),
      isLeaving: lost.includes(brokerId) || drained.includes(brokerId),
      isLow: room?.isLow === true,
      hasDropped: room !== undefined && room.neededBytes > 0,
    }
  })
}

function copiesData(broker: Broker): boolean {
  return confirmsIsr(broker) || comparisonLevel(broker) > 0
}

/** The `min.insync.replicas` of a topic. */
export function minimumOf(image: PlannedImage, topicId: string): number {
  return Number(configByTopic(image, 'min.insync.replicas')(image.topics.get(topicId)?.name ?? ''))
}

/** @param current - returns the image, or the transaction of the plan's current step */
export function planInput(current: () => PlannedImage, brokers: readonly BrokerRole[]): PlanInput {
  const image = current()
  const exempt = exemptions.keys(image).flatMap((name) => Array.from(image.topics.where({ name })))
  return {
    rows: image.partitions.rows,
    brokers,
    exemptTopicIds: new Set(exempt.map(({ topicId }) => topicId)),
    ownTargets: new Map(ownMoves.values(image).map((move) => [moveKey(move), move.replicas])),
    paused: new Map(),
    minimumOf: (topicId) => minimumOf(current(), topicId),
    tolerance: 0,
  }
}
