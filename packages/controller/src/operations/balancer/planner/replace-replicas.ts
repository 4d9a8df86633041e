import type { Partition } from '../../../state/partition.ts'
import type { Host, Layout, MoveReason } from './layout.ts'
import type { Steps } from './steps.ts'
import type { Survey } from './survey.ts'

/** Ranking one broker as a target. */
const rankUnits = 8

/** Replaces lost and drained replicas, the smallest ISR first. */
export function* replaceLeaving({ layout, needy, moving, obstacles }: Survey): Steps {
  const candidates = layout.hosts.filter(({ role }) => role === 'target' || role === 'busy')
  for (const partitions of needy) {
    for (const partition of partitions ?? []) {
      if (layout.isPlanFull) return
      if (layout.budget.spend(rankUnits * (candidates.length + 10))) yield
      const running = moving.get(partition)
      // With one free broker, a lost replica needs it more than a drained one.
      const sources = layout
        .replicasOf(partition)
        .toSorted((a, b) => Number(b.role === 'lost') - Number(a.role === 'lost'))
      for (const source of sources) {
        const reason = reasonToLeave(layout, source, running)
        if (reason === undefined) continue
        const target = bestTarget(layout, partition, source, candidates, running?.removingReplicas)
        if (target === undefined) obstacles.add('noBroker', layout, partition, source)
        else layout.replace(partition, source, target, reason)
      }
    }
  }
}

function reasonToLeave(layout: Layout, host: Host, running: Partition | undefined): MoveReason | undefined {
  if (host.isLeaving) return host.role === 'drained' ? 'drained' : 'lost'
  if (host.role !== 'full' || running?.addingReplicas.includes(host.brokerId) !== true) return undefined
  // Any other copy waits for space. It may be the only sign that the disk is full, so it would be cancelled and started forever.
  return running.removingReplicas.some((id) => layout.host(id).isLeaving) ? 'full' : undefined
}

/** Moves replicas to racks that have at least two fewer of their partition. */
export function* spreadOverRacks(layout: Layout): Steps {
  const targets = layout.targets()
  const sizes = Array.from(
    Map.groupBy(targets, ({ rack }) => rack),
    ([rack, { length }]) => ({ rack, length }),
  )
  if (sizes.length < 2) return
  const crowdedIn = (partition: number): Host[] =>
    layout.replicasOf(partition).filter((host) => {
      const beside = host.role === 'target' ? layout.inRack(partition, host.rack, host) : 0
      return (
        beside > 0 &&
        sizes.some(({ rack, length }) => layout.inRack(partition, rack, host) < Math.min(beside, length))
      )
    })
  for (let partition = 0; partition < layout.size && !layout.isPlanFull; partition++) {
    if (layout.budget.spend(10)) yield
    if (!layout.isMovable(partition)) continue
    for (let crowded = crowdedIn(partition); crowded.length > 0; crowded = crowdedIn(partition)) {
      const source = crowded.reduce((a, b) => (b.replicas.count >= a.replicas.count ? b : a))
      layout.replace(partition, source, bestTarget(layout, partition, source, targets)!, 'racks')
      if (layout.budget.spend(rankUnits * (targets.length + 10))) yield
    }
  }
}

/** @param withCopy - brokers that still have the partition's data */
function bestTarget(
  layout: Layout,
  partition: number,
  source: Host,
  candidates: readonly Host[],
  withCopy: readonly number[] = [],
): Host | undefined {
  const topic = layout.topicOf(partition)
  const compare = (a: Host, b: Host): number =>
    Number(a.role === 'busy') - Number(b.role === 'busy') ||
    layout.inRack(partition, a.rack, source) - layout.inRack(partition, b.rack, source) ||
    Number(withCopy.includes(b.brokerId)) - Number(withCopy.includes(a.brokerId)) ||
    a.replicas.count - b.replicas.count ||
    a.replicas.countIn(topic) - b.replicas.countIn(topic)
  let best: Host | undefined
  for (const host of candidates)
    if (!layout.has(partition, host) && (best === undefined || compare(host, best) < 0)) best = host
  return best
}
