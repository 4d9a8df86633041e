import { Again, command, refuse, type Row } from '@quorate/store/core'
import { z } from 'zod'
import { isActive } from '../../state/activity.ts'
import { type Cluster, cluster } from '../../state/cluster.ts'
import { confirmsIsr } from '../../state/isr-confirmation.ts'
import { type Failure, failure } from '../../failure.ts'
import type { Settings } from '../settings.ts'
import { eachPartition, topicList } from './each-partition.ts'
import { changePartition } from './change-partition.ts'
import { writeChange } from '../../state/emptiness.ts'
import { suspensionOf } from './waiting.ts'
import type { Partition } from '../../state/partition.ts'
import { type RulesByTopic, rulesByTopic } from './rules.ts'

const wanted = {
  partitionIndex: z.int(),
  /** With `partitionEpoch`, the state that the request is based on. A stale request is refused. */
  leaderEpoch: z.int(),
  partitionEpoch: z.int(),
  /** 1 while the leader recovers from an unclean election. */
  leaderRecoveryState: z.union([z.literal(0), z.literal(1)]).default(0),
  /** The proposed ISR. A broker epoch of -1 is not checked. */
  newIsrWithEpochs: z
    .array(z.object({ brokerId: z.int(), brokerEpoch: z.int().default(-1) }))
    .max(1_000)
    .default([]),
  /** The leader leaves the ISR, and one of the proposed members, which must be in it already, is elected. Kafka has no such field. */
  resigns: z.literal(true).optional(),
}
type Wanted = Row<typeof wanted>

/** The partition state that is returned to its leader. */
type Altered = Pick<Partition, 'leaderEpoch' | 'isr' | 'leaderRecoveryState' | 'partitionEpoch'> & {
  readonly leaderId: number
}

/**
 * Changes ISRs at the request of the partitions' leaders. A resignation, or a change that completes a reassignment, moves the leadership;
 * NEW_LEADER_ELECTED is the only error that comes with a change. For a leader with `isCaughtUp`, an unchanged ISR also raises the
 * partition epoch.
 *
 * @returns each partition's new state, or UNKNOWN_TOPIC_ID, UNKNOWN_TOPIC_OR_PARTITION, NOT_CONTROLLER (the request's epochs
 *   are ahead of this node), FENCED_LEADER_EPOCH, INVALID_UPDATE_VERSION (they are stale), INVALID_REQUEST, INELIGIBLE_REPLICA,
 *   NEW_LEADER_ELECTED.
 *
 * Refuses with STALE_BROKER_EPOCH.
 */
export const alterPartition = ({ partitionsInTurn }: Settings) =>
  command(
    cluster,
    {
      brokerId: z.int(),
      brokerEpoch: z.int(),
      topics: topicList(z.object({ topicId: z.string(), partitions: z.array(z.object(wanted)) })),
    },
    (tx, { brokerId, brokerEpoch, topics }, at) => {
      if (tx.brokers.get(brokerId)?.brokerEpoch !== brokerEpoch)
        return refuse('STALE_BROKER_EPOCH', {
          message: `broker ${brokerId} is not registered with this epoch; it must register again`,
        })
      const rulesOf = rulesByTopic(tx)
      const altered = eachPartition(tx, at, partitionsInTurn, topics, ({ topicId }, want: Wanted) => ({
        partitionIndex: want.partitionIndex,
        ...alter(tx, rulesOf, { brokerId, topicId, want }),
      }))
      if (altered instanceof Again) return altered
      return { topics: altered.map(({ topic: { topicId }, partitions }) => ({ topicId, partitions })) }
    },
  )

/** Changes one partition. */
function alter(
  tx: Cluster,
  rulesOf: RulesByTopic,
  { brokerId, topicId, want }: { readonly brokerId: number; readonly topicId: string; readonly want: Wanted },
): Failure | Altered {
  const { partitionIndex } = want
  if (tx.topics.get(topicId) === undefined)
    return failure('UNKNOWN_TOPIC_ID', `topic id ${topicId} does not exist`)
  const before = tx.partitions.get([topicId, partitionIndex])
  if (before === undefined)
    return failure('UNKNOWN_TOPIC_OR_PARTITION', `there is no partition ${partitionIndex}`)
  const fault = faultOf(tx, { brokerId, before, want })
  if (fault !== undefined) return failure(...fault)
  const rules = rulesOf(topicId)
  const target = {
    isr: want.newIsrWithEpochs.map((member) => member.brokerId),
    leaderRecoveryState: want.leaderRecoveryState,
    election: rules.election,
  }
  if (!changePartition(tx, before, target, rules) && confirmsIsr(tx.brokers.get(brokerId)!))
    writeChange(tx, { topicId, partitionId: partitionIndex })
  const { leader: leaderId, ...after } = tx.partitions.get([topicId, partitionIndex])!
  if (leaderId !== brokerId)
    return failure('NEW_LEADER_ELECTED', `the ISR was changed, and broker ${leaderId} is the new leader`)
  const { leaderEpoch, isr, leaderRecoveryState, partitionEpoch } = after
  return { leaderId, leaderEpoch, isr, leaderRecoveryState, partitionEpoch }
}

interface Asked {
  readonly brokerId: number
  readonly before: Partition
  readonly want: Wanted
}

function faultOf(tx: Cluster, { brokerId, before, want }: Asked): Parameters<typeof failure> | undefined {
  const { leader, leaderEpoch, partitionEpoch, replicas, leaderRecoveryState } = before
  const isr = want.newIsrWithEpochs.map((member) => member.brokerId)
  if (want.leaderEpoch > leaderEpoch || want.partitionEpoch > partitionEpoch)
    return ['NOT_CONTROLLER', "the broker's metadata is newer than this controller's"]
  if (want.leaderEpoch < leaderEpoch)
    return ['FENCED_LEADER_EPOCH', `broker ${leader} leads in epoch ${leaderEpoch}`]
  if (brokerId !== leader)
    return ['INVALID_REQUEST', `broker ${leader} is the leader; only it may change the ISR`]
  if (want.partitionEpoch < partitionEpoch)
    return ['INVALID_UPDATE_VERSION', `the partition has changed: its epoch is ${partitionEpoch}`]
  if (new Set(isr).size < isr.length || !isr.every((id) => replicas.includes(id)))
    return [
      'INVALID_REQUEST',
      `the ISR must be a subset of the replicas [${replicas.join(', ')}], without duplicates`,
    ]
  if (want.resigns && (isr.length === 0 || isr.some((id) => id === leader || !before.isr.includes(id))))
    return ['INVALID_REQUEST', 'a leader that resigns must propose other members of the ISR, and not itself']
  if (!want.resigns && !isr.includes(leader))
    return ['INVALID_REQUEST', `the ISR must include the leader ${leader}`]
  if (want.leaderRecoveryState === 1 && isr.length > 1)
    return ['INVALID_REQUEST', 'the ISR must hold only the leader while it recovers']
  if (want.leaderRecoveryState === 1 && leaderRecoveryState === 0)
    return ['INVALID_REQUEST', 'a recovered leader cannot return to recovering']
  // The leader's image may not show the suspension yet.
  const suspended = isr.find((id) => !before.isr.includes(id) && suspensionOf(tx, before, id) !== undefined)
  if (suspended !== undefined) return ['INELIGIBLE_REPLICA', `broker ${suspended} has suspended its replica`]
  const other = want.newIsrWithEpochs.find(
    (member) =>
      !isActive(tx, member.brokerId) ||
      (member.brokerEpoch !== -1 && tx.brokers.get(member.brokerId)?.brokerEpoch !== member.brokerEpoch),
  )
  return (
    other && [
      'INELIGIBLE_REPLICA',
      `broker ${other.brokerId} is fenced, is shutting down, or has a newer epoch`,
    ]
  )
}
