import { ServerError } from '../../errors.ts'
import type { Controllers } from '../controllers.ts'
import { isMoving, partitionsOfTopics, targetReplicas } from '../partitions.ts'
import type { WantedReplicas } from '../reassignment-file.ts'
import type { ReplicaCounts, TopicChange } from './plan.ts'

/** The replica counts of the named topics. */
export async function countReplicas(
  controllers: Controllers,
  names: readonly string[],
): Promise<ReadonlyMap<string, ReplicaCounts>> {
  const counts = new Map<string, ReplicaCounts>()
  for await (const partition of partitionsOfTopics(controllers, names)) {
    const own = counts.getOrInsertComputed(partition.topic, () => ({ settled: new Set(), moving: new Set() }))
    own[isMoving(partition) ? 'moving' : 'settled'].add(targetReplicas(partition).length)
  }
  return counts
}

/**
 * The reassignments that bring topics to their new replication factor. Partitions that have it, or are moving, are left alone.
 *
 * @throws TOPICS_DIFFER if there are too few brokers
 */
export async function chooseReplicas(
  controllers: Controllers,
  changes: readonly TopicChange[],
): Promise<readonly WantedReplicas[]> {
  const wanted = new Map(
    changes.flatMap(({ name, replicationFactor: step }) => (step ? [[name, step.to] as const] : [])),
  )
  if (wanted.size === 0) return []
  const { brokers, drainedBrokers } = await controllers.execute.describeCluster()
  const candidates = brokers.filter(({ fenced, inControlledShutdown }) => !fenced && !inControlledShutdown)
  const given = new Map<number, number>()
  const chosen: WantedReplicas[] = []
  for await (const partition of partitionsOfTopics(controllers, [...wanted.keys()])) {
    const { topic, partitionId } = partition
    const count = wanted.get(topic)!
    if (isMoving(partition) || partition.replicas.length === count) continue
    const replicas = replicasFor(partition.replicas, count, candidates, given, drainedBrokers)
    if (replicas === undefined)
      throw new ServerError(
        'TOPICS_DIFFER',
        `topic "${topic}" cannot have ${count} replicas: only ${candidates.length} brokers are available`,
        'Lower the replication factor, or start more brokers',
      )
    chosen.push({ topic, partition: partitionId, replicas: [...replicas] })
  }
  return chosen
}

/** A broker that can take replicas. */
interface Candidate {
  readonly brokerId: number
  readonly rack: string | null
}

/**
 * Chooses `count` replicas for a partition. Existing replicas stay in order, and the last ones are dropped first. New replicas go to
 * racks without one, then to the brokers that were given the fewest so far.
 *
 * @param given - the number of new replicas per broker; updated by this call
 * @param drained - brokers that are chosen only if the others are too few
 * @returns undefined if there are too few brokers
 */
export function replicasFor(
  replicas: readonly number[],
  count: number,
  candidates: readonly Candidate[],
  given: Map<number, number>,
  drained: readonly number[] = [],
): readonly number[] | undefined {
  const chosen = replicas.slice(0, count)
  const rackOf = (id: number): string | null =>
    candidates.find(({ brokerId }) => brokerId === id)?.rack ?? null
  while (chosen.length < count) {
    const racks = new Set(chosen.map(rackOf))
    const weight = ({ brokerId, rack }: Candidate): number =>
      (drained.includes(brokerId) ? 1e12 : 0) + (racks.has(rack) ? 1_000_000 : 0) + (given.get(brokerId) ?? 0)
    const [next] = candidates
      .filter(({ brokerId }) => !chosen.includes(brokerId))
      .toSorted((a, b) => weight(a) - weight(b) || a.brokerId - b.brokerId)
    if (next === undefined) return undefined
    chosen.push(next.brokerId)
    given.set(next.brokerId, (given.get(next.brokerId) ?? 0) + 1)
  }
  return chosen
}
