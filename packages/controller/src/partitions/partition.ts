import type { Row } from '@quorate/store'
import { z } from 'zod'

const brokerIds = z.array(z.int())

/**
 * A partition, as KRaft's PartitionRecord has it. What is seldom there stands last, since defaults at the end take no room
 * in the log.
 */
export const partitionFields = {
  topicId: z.string(),
  partitionId: z.int(),
  /** In the order in which they are preferred as leaders. */
  replicas: brokerIds,
  /** In-sync replicas. */
  isr: brokerIds,
  /** -1: nobody leads. */
  leader: z.int(),
  /** Grows with every leader. */
  leaderEpoch: z.int(),
  /** Grows with every change. */
  partitionEpoch: z.int(),
  /** The log directory of each replica; empty if none is known. */
  directories: z.array(z.string()).default([]),
  /** Replicas that are to go when those that are added have caught up. */
  removingReplicas: brokerIds.default([]),
  addingReplicas: brokerIds.default([]),
  /** Replicas that have everything that is committed, though they are not in sync (KIP-966). */
  eligibleLeaderReplicas: brokerIds.default([]),
  /** Who led last, if nobody is left who has everything. */
  lastKnownElr: brokerIds.default([]),
  /** 1: the leader was elected without having everything, and recovers. */
  leaderRecoveryState: z.int().default(0),
}

/** A partition, as callers see it: an object made when somebody looks. */
export type Partition = Row<typeof partitionFields>
/** The topic's id, and the number of the partition in it. */
export type PartitionKey = readonly [topicId: string, partitionId: number]

/** What changes of a partition; what is absent stays. Its epoch grows, and the leader's too if a leader is named. */
export type PartitionPatch = Pick<Partition, 'topicId' | 'partitionId'> & {
  readonly [Name in Exclude<keyof Partition, `${string}Id` | `${string}Epoch`>]?: Partition[Name] | undefined
}
