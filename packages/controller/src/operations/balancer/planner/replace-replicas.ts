import { moveKey } from '../../../state/balancer-rows.ts'
import { isBelowMinimum } from '../../../state/minimum-isr.ts'
import type { Partition } from '../../../state/partition.ts'
import type { PlanInput } from './input.ts'
import { gives, type Host, type Layout, type MoveReason, receives } from './layout.ts'
import { readUnits, type Steps } from './steps.ts'
import type { Survey } from './survey.ts'

/** Ranking one broker as a target. */
const rankUnits = 8

/** Replaces lost and drained replicas, the smallest ISR first. */
export function* replaceLeaving({ layout, needy, moving, obstacles }: Survey, input: PlanInput): Steps {
  const running = layout.hosts.filter(({ role }) => role === 'target' || role === 'busy')
  const withRoom = running.filter(({ isLow }) => !isLow)
  const withoutRoom = layout.hosts.filter(
    (host) => host.role === 'full' || (host.isLow && running.includes(host)),
  )
  for (const partitions of needy) {
    for (const partition of partitions ?? []) {
      if (layout.isPlanFull) return
      if (layout.budget.spend(rankUnits * (running.length + 10))) yield
      const move = moving.get(partition)
      // With one free broker, a lost replica needs it more than a drained one.
      const sources = layout
        .replicasOf(partition)
        .toSorted((a, b) => Number(b.role === 'lost') - Number(a.role === 'lost'))
      for (const source of sources) {
        const reason = reasonToLeave(layout, source, move, input)
        if (reason === undefined) continue
        const bestOf = (hosts: readonly Host[]): Host | undefined => {
          // Otherwise two brokers would pass a copy that fits neither back and forth.
          const candidates = reason === 'full' ? hosts.filter(({ hasDropped }) => !hasDropped) : hosts
          return bestTarget(layout, partition, source, candidates, move?.removingReplicas)
        }
        let target = bestOf(withRoom)
        if (target === undefined && withRoom.length < running.length) {
          if (layout.budget.spend(3 * readUnits)) yield
          if (isNeeded(layout, partition, source, input)) target = bestOf(running)
        }
        if (target !== undefined) layout.replace(partition, source, target, reason)
        // The stall of a copy that has no room names its disk.
        else if (reason !== 'full') {
          const low = withoutRoom.find((host) => !layout.has(partition, host))
          obstacles.add('noBroker', layout, partition, source, low?.brokerId)
        }
      }
    }
  }
}

function reasonToLeave(
  layout: Layout,
  host: Host,
  move: Partition | undefined,
  { paused }: PlanInput,
): MoveReason | undefined {
  if (host.isLeaving) return host.role === 'drained' ? 'drained' : 'lost'
  if (move?.addingReplicas.includes(host.brokerId) !== true) return undefined
  if (host.role !== 'full' && paused.get(moveKey(move)) !== host.brokerId) return undefined
  // Any other copy waits for space. It may be the only sign that the disk is full, so it would be cancelled and started forever.
  return move.removingReplicas.some((id) => layout.host(id).isLeaving) ? 'full' : undefined
}

/** Whether the partition stays below its minimum ISR unless `source` is replaced, even once the other copies have caught up. */
function isNeeded(layout: Layout, number: number, source: Host, { rows, minimumOf }: PlanInput): boolean {
  const { topicId, start } = layout.topicOf(number)
  const partition = rows.get([topicId, number - start])!
  const { isr, replicas, addingReplicas } = partition
  const minimum = minimumOf(topicId)
  if (isr.includes(source.brokerId) || !isBelowMinimum(partition, minimum)) return false
  const isComing = (host: Host): boolean =>
    host !== source &&
    !host.isLeaving &&
    !isr.includes(host.brokerId) &&
    (addingReplicas.includes(host.brokerId) || !replicas.includes(host.brokerId))
  return isr.length + layout.replicasOf(number).filter(isComing).length < minimum
}

/** Moves replicas to racks that have at least two fewer of their partition. */
export function* spreadOverRacks(layout: Layout): Steps {
  const targets = layout.hosts.filter(receives)
  const sizes = Array.from(
    Map.groupBy(targets, ({ rack }) => rack),
    ([rack, { length }]) => ({ rack, length }),
  )
  if (new Set(layout.hosts.filter(gives).map(({ rack }) => rack)).size < 2) return
  const crowdedIn = (partition: number): Host[] =>
    layout.replicasOf(partition).filter((host) => {
      const beside = gives(host) ? layout.inRack(partition, host.rack, host) : 0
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
    Number(a.hasDropped) - Number(b.hasDropped) ||
    layout.inRack(partition, a.rack, source) - layout.inRack(partition, b.rack, source) ||
    Number(withCopy.includes(b.brokerId)) - Number(withCopy.includes(a.brokerId)) ||
    a.replicas.count - b.replicas.count ||
    a.replicas.countIn(topic) - b.replicas.countIn(topic)
  let best: Host | undefined
  for (const host of candidates)
    if (!layout.has(partition, host) && (best === undefined || compare(host, best) < 0)) best = host
  return best
}
