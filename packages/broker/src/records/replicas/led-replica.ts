import { errorMessage } from '@quorate/base/internal'
import type { DataHost } from '../../broker-data.ts'
import type { MemoryBudget } from '../memory/memory-budget.ts'
import type { MemoryPool } from '../memory/memory-pool.ts'
import type { RecordWork } from '../memory/record-work.ts'
import { failure, type PartitionFailure, type PartitionResult } from '../partition/failure.ts'
import type { LeaderState } from '../partition/leader-state.ts'
import type { Replica } from './replica.ts'
import type { LeaderRequest } from './replicas.ts'
import type { Waits } from './waits.ts'
import type { WriteBuffer } from './write-buffer.ts'

/** What client requests work with. */
export interface RequestContext extends Pick<DataHost, 'brokerId' | 'clock' | 'isServing' | 'logger'> {
  readonly waits: Waits
  readonly isDiskFull: () => boolean
  readonly buffer: WriteBuffer
  readonly memory: MemoryBudget
  /** Counts the fetches that are reading. */
  readonly readSlots: MemoryPool
  readonly work: RecordWork
  /** The largest batch that can be replicated. */
  readonly maxBatchBytes: number
  readonly stallReasonOf: (replica: Replica) => string | undefined
  readonly find: (request: LeaderRequest) => Replica | undefined
  /** Whether the metadata has the partition, on any broker. */
  readonly exists: (request: LeaderRequest) => boolean
}

/** A replica, and the leadership under which a request began. */
export interface LedReplica {
  readonly replica: Replica
  readonly leader: LeaderState
}

/** Finds the replica that a client may use for `request`. */
export function ledReplica(context: RequestContext, request: LeaderRequest): PartitionResult<LedReplica> {
  const { currentLeaderEpoch = -1 } = request
  if (!context.isServing()) return notServing(context)
  const replica = context.find(request)
  if (replica === undefined) return noReplica(context, request)
  const { leaderEpoch } = replica.partition
  if (currentLeaderEpoch >= 0 && currentLeaderEpoch !== leaderEpoch)
    return failure(
      currentLeaderEpoch < leaderEpoch ? 'FENCED_LEADER_EPOCH' : 'UNKNOWN_LEADER_EPOCH',
      `the request has leader epoch ${currentLeaderEpoch}, but ${replica.name} is in epoch ${leaderEpoch}`,
    )
  return replica.leader === undefined ? notLeader(context, replica) : { replica, leader: replica.leader }
}

/** The failure of a request for a partition that has no replica on this broker. */
export function noReplica(context: RequestContext, request: LeaderRequest): PartitionFailure {
  const name = `partition ${request.partitionId} of topic ${request.topicId}`
  return context.exists(request)
    ? failure('NOT_LEADER_OR_FOLLOWER', `broker ${context.brokerId} has no replica of ${name}`)
    : failure('UNKNOWN_TOPIC_OR_PARTITION', `${name} does not exist`)
}

/** The failure of a request whose leadership has ended since it began, if it has. */
export function leadershipLost(
  context: RequestContext,
  { replica, leader }: LedReplica,
): PartitionFailure | undefined {
  if (replica.leader !== leader) return notLeader(context, replica)
  return context.isServing() ? undefined : notServing(context)
}

/** The result of a read that threw. */
export function readFailure(context: RequestContext, led: LedReplica, error: unknown): PartitionFailure {
  const lost = leadershipLost(context, led)
  if (lost !== undefined) return lost
  const partition = led.replica.name
  context.logger.error({ err: error, partition }, 'cannot read the log of a partition')
  return failure('KAFKA_STORAGE_ERROR', `cannot read ${partition}: ${errorMessage(error)}`)
}

function notLeader({ brokerId }: RequestContext, { name }: Replica): PartitionFailure {
  return failure('NOT_LEADER_OR_FOLLOWER', `broker ${brokerId} is not the leader of ${name}`)
}

function notServing({ brokerId }: RequestContext): PartitionFailure {
  return failure('NOT_LEADER_OR_FOLLOWER', `broker ${brokerId} is fenced or stopped; use another broker`)
}
