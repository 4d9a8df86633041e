import type { UsableBroker } from './striped-placer.ts'

/** The candidates for new partitions, with only as many drained brokers as the replication factor and a leader need. */
export function withoutDrained(
  brokers: readonly UsableBroker[],
  drained: readonly number[],
  replicationFactor: number,
): readonly UsableBroker[] {
  const chosen = brokers.filter(({ brokerId }) => !drained.includes(brokerId))
  const spare = brokers.filter(({ brokerId }) => drained.includes(brokerId))
  for (const broker of spare.toSorted((a, b) => Number(a.fenced) - Number(b.fenced)))
    if (chosen.length < replicationFactor || chosen.every(({ fenced }) => fenced)) chosen.push(broker)
  return chosen
}
