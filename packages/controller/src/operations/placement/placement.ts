import type { UsableBroker } from './striped-placer.ts'

/** A request to place the replicas of new partitions. */
export interface Placement {
  readonly topic: string
  /** The number of the first new partition. */
  readonly firstPartition: number
  /** The number of new partitions; at least 1. */
  readonly partitions: number
  /** At most the number of `brokers`. */
  readonly replicationFactor: number
  /** The candidate brokers. At least one is unfenced. Drained brokers are among them only if the others are too few. */
  readonly brokers: readonly UsableBroker[]
  /** Returns a number in [0, 1). */
  readonly random: () => number
}

/**
 * Chooses the replicas of each new partition, preferred leader first. They must be distinct and include an unfenced broker, or
 * the topic is refused.
 */
export type Place = (placement: Placement) => readonly (readonly number[])[]
