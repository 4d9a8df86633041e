import { gives, type Host, type Layout, receives } from './layout.ts'
import { isEven } from './holding.ts'
import { bestOfSample } from './sample.ts'
import type { Steps } from './steps.ts'

/**
 * Moves replicas from the fullest broker to the emptiest one that the racks allow, while those differ by two or more, and by
 * more than the tolerance. Each move lowers the sum of the squared counts, so this ends.
 */
export function* evenReplicas(layout: Layout, tolerance: number): Steps {
  // A move can give a broker something to pass on, so only a round without any proves that none is left.
  while (yield* round(layout, tolerance));
}

/** @returns whether it has moved a replica */
function* round(layout: Layout, tolerance: number): Steps<boolean> {
  const hosts = layout.hosts.filter(gives)
  const refused = new Map(hosts.map((host) => [host, new Set<Host>()]))
  let hasMoved = false
  while (refused.size > 0 && !layout.isPlanFull) {
    if (layout.budget.spend(5 * hosts.length + 100)) yield
    hosts.sort((a, b) => a.replicas.count - b.replicas.count)
    const source = hosts.findLast((host) => refused.has(host))!
    const tried = refused.get(source)!
    const target = hosts.find((host) => receives(host) && !tried.has(host))
    if (target === undefined || isEven(source.replicas.count, target.replicas.count, tolerance)) {
      refused.delete(source)
      continue
    }
    const { partition, fitsRack } = yield* choose(layout, source, target)
    if (partition !== undefined) {
      layout.replace(partition, source, target, 'replicas')
      hasMoved = true
    } else if (fitsRack) tried.add(target)
    else for (const host of hosts) if (host.rack === target.rack && host !== source) tried.add(host)
  }
  return hasMoved
}

interface Choice {
  readonly partition: number | undefined
  /** Whether any replica of the source may move to the target's rack. */
  readonly fitsRack: boolean
}

function* choose(layout: Layout, source: Host, target: Host): Steps<Choice> {
  let fitsRack = false
  const scoreOf = (partition: number): number | undefined => {
    if (!layout.isMovable(partition) || !layout.has(partition, source)) return undefined
    if (layout.inRack(partition, target.rack, source) > layout.inRack(partition, source.rack, source))
      return undefined
    fitsRack = true
    if (layout.has(partition, target)) return undefined
    if (layout.had(partition, target)) return Infinity
    const topic = layout.topicOf(partition)
    // A leadership that moves with its replica saves an election later.
    const leads = layout.replicasOf(partition)[0] === source
    const shouldLead =
      source.leaderships.count * target.replicas.count >= target.leaderships.count * source.replicas.count
    return source.replicas.countIn(topic) - target.replicas.countIn(topic) + (leads === shouldLead ? 0.5 : 0)
  }
  const { gained, original, count } = source.replicas
  // Redirecting a planned copy costs no further one.
  const partition =
    (yield* bestOfSample(gained, count, layout.budget, scoreOf)) ??
    (yield* bestOfSample(original, count, layout.budget, scoreOf))
  return { partition, fitsRack }
}
