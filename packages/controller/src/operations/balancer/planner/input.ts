import { drainedBrokers, exemptions, moveKey, ownMoves } from '../../../state/balancer-rows.ts'
import type { Broker } from '../../../state/brokers.ts'
import { comparisonLevel } from '../../../state/comparison.ts'
import type { ConfigsImage } from '../../../state/configs.ts'
import { confirmsIsr } from '../../../state/isr-confirmation.ts'
import type { PartitionRows } from '../../../state/packed/partition-rows.ts'
import type { Topic } from '../../../state/topics.ts'

/**
 * What a plan may do with a broker:
 *
 * - `target`: it may receive replicas.
 * - `lost`, `drained`: its replicas are replaced. An unregistered broker is lost.
 * - `away`: it is expected back, so only replacements are planned.
 * - `full`: it keeps its replicas, and receives none.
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
}

/** An image or a transaction. */
export interface PlannedImage extends ConfigsImage {
  readonly brokers: Iterable<Broker>
  readonly topics: { where(fields: { readonly name: string }): Iterable<Topic> }
  readonly partitions: { readonly rows: PartitionRows }
}

/** All that a plan depends on. It is immutable, and outlasts the transaction that it was read from. */
export interface PlanInput {
  readonly rows: PartitionRows
  readonly brokers: readonly BrokerRole[]
  readonly exemptTopicIds: ReadonlySet<string>
  /** The targets of the balancer's reassignments, by `moveKey`. */
  readonly ownTargets: ReadonlyMap<string, readonly number[]>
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
    return {
      brokerId,
      rack,
      role: roleOf(broker),
      isLeaving: lost.includes(brokerId) || drained.includes(brokerId),
    }
  })
}

function copiesData(broker: Broker): boolean {
  return confirmsIsr(broker) || comparisonLevel(broker) > 0
}

export function planInput(image: PlannedImage, brokers: readonly BrokerRole[]): PlanInput {
  const exempt = exemptions.keys(image).flatMap((name) => Array.from(image.topics.where({ name })))
  return {
    rows: image.partitions.rows,
    brokers,
    exemptTopicIds: new Set(exempt.map(({ topicId }) => topicId)),
    ownTargets: new Map(ownMoves.values(image).map((move) => [moveKey(move), move.replicas])),
  }
}
