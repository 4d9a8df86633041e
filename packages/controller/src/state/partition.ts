import type { Row } from '@quorate/store'
import { z } from 'zod'

const brokerIds = z.array(z.int())

/**
 * The fields of a PartitionRecord. Rare fields come last, because trailing defaults take no space in the log.
 *
 * Partitions are packed and copied by hand, so a new field is dropped unless it is also added to:
 *
 * - `PartitionBuffer.pack`, `read` and `patch`. The flag 128 of `has` is not free: `patch` reads the flags as a varint.
 * - `PackedReader.partition` and `write`.
 * - The broker's `localPartition` and `keptPartition`.
 *
 * The broker's `partition-fields.test.ts` checks those places. A field that changes also belongs in `PartitionChange`.
 */
export const partitionFields = {
  topicId: z.string(),
  partitionId: z.int(),
  /** The replicas, preferred leader first. */
  replicas: brokerIds,
  /** In-sync replicas. */
  isr: brokerIds,
  /** -1 if the partition has no leader. */
  leader: z.int(),
  /** Incremented by each leader change. */
  leaderEpoch: z.int(),
  /** Incremented by each change. */
  partitionEpoch: z.int(),
  /** The log directory of each replica; empty if none is known. */
  directories: z.array(z.string()).default([]),
  /** Replicas that a reassignment removes once the adding replicas have caught up. */
  removingReplicas: brokerIds.default([]),
  addingReplicas: brokerIds.default([]),
  /** Replicas outside the ISR that have every committed record (KIP-966). */
  eligibleLeaderReplicas: brokerIds.default([]),
  /** The last leader of a partition without one, and then the replicas whose missing disk has every committed record. */
  lastKnownElr: brokerIds.default([]),
  /** 1 while the leader recovers from an unclean election. */
  leaderRecoveryState: z.int().default(0),
}

/** A partition. The object is created when it is read, and shares nothing with the image. */
export type Partition = Row<typeof partitionFields>
/** The topic's id, and the number of the partition in it. */
export type PartitionKey = readonly [topicId: string, partitionId: number]

/**
 * A change of a partition; absent fields are unchanged. It increments the partition epoch, and the leader epoch if a leader is
 * named.
 */
export type PartitionPatch = Pick<Partition, 'topicId' | 'partitionId'> & {
  readonly [Name in Exclude<keyof Partition, `${string}Id` | `${string}Epoch`>]?: Partition[Name] | undefined
}
