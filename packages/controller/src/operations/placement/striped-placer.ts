import type { Random } from '@quorate/base'

/** A broker that may get replicas. */
export interface UsableBroker {
  readonly brokerId: number
  /** Brokers without a rack share one. */
  readonly rack: string | undefined
  readonly fenced: boolean
}

/** What {@link placePartitions} places. */
export interface PlacementRequest {
  /** At least one of them is not fenced. */
  readonly brokers: readonly UsableBroker[]
  /** At least 1. */
  readonly partitions: number
  /** At most as many as there are `brokers`. */
  readonly replicationFactor: number
  readonly random: Random
}

interface Rack {
  readonly unfenced: readonly UsableBroker[]
  readonly fenced: readonly UsableBroker[]
}

/**
 * Chooses the replicas of new partitions, preferred leader first.
 *
 * The goals, by priority: distinct brokers and an unfenced leader; as many racks as possible; an even spread of replicas and
 * leaders; unfenced brokers before fenced ones in a rack.
 *
 * Racks, and the brokers within each, are striped: the first rack advances with each partition, and after every rack has been
 * first, the first broker of each advances too. The starting point is random.
 */
export function placePartitions({
  brokers,
  partitions,
  random,
  replicationFactor,
}: PlacementRequest): number[][] {
  const racks = racksOf(brokers, random)
  const start = Math.floor(random() * racks.length)
  const largest = Math.max(...racks.map(({ fenced, unfenced }) => fenced.length + unfenced.length))
  const placed: number[][] = []
  for (let i = 0; i < partitions; i++) placed.push(place(racks, largest, start + i, replicationFactor))
  return placed
}

function racksOf(brokers: readonly UsableBroker[], random: Random): readonly Rack[] {
  const byRack = Map.groupBy(brokers, ({ rack }) => rack ?? '')
  return Array.from(byRack)
    .toSorted(([a], [b]) => (a < b ? -1 : 1))
    .map(([, members]) => ({
      unfenced: shuffled(
        members.filter(({ fenced }) => !fenced),
        random,
      ),
      fenced: shuffled(
        members.filter(({ fenced }) => fenced),
        random,
      ),
    }))
}

/**
 * The replicas of a partition: the first broker of each rack, then the second of each, until there are enough, in the order of a
 * stripe. The first of them that can lead comes first.
 */
function place(racks: readonly Rack[], largest: number, stripe: number, replicationFactor: number): number[] {
  const turn = Math.floor(stripe / racks.length)
  const replicas: number[] = []
  let canLead = false
  for (let index = 0; index < largest; index++) {
    for (let step = 0; step < racks.length; step++) {
      const broker = brokerAt(racks[(stripe + step) % racks.length], turn, index)
      if (broker === undefined) continue
      if (canLead || broker.fenced || replicas.length === 0) replicas.push(broker.brokerId)
      else replicas.unshift(broker.brokerId)
      canLead ||= !broker.fenced
      if (canLead && replicas.length >= replicationFactor) return replicas.slice(0, replicationFactor)
    }
  }
  return replicas
}

/** The broker at `index` of a rack: unfenced ones first, each group rotated in each round. */
function brokerAt(rack: Rack | undefined, turn: number, index: number): UsableBroker | undefined {
  if (rack === undefined) return undefined
  const { fenced, unfenced } = rack
  if (index < unfenced.length) return unfenced[(turn + index) % unfenced.length]
  const beyond = index - unfenced.length
  return beyond < fenced.length ? fenced[(turn + beyond) % fenced.length] : undefined
}

/** A Fisher-Yates shuffle. */
function shuffled<Item>(items: readonly Item[], random: Random): readonly Item[] {
  const rest = [...items]
  return items.map(() => rest.splice(Math.floor(random() * rest.length), 1)[0]!)
}
