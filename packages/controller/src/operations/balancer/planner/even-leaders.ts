import { isEven } from './holding.ts'
import type { Host, Layout } from './layout.ts'
import { bestOfSample } from './sample.ts'
import type { Steps } from './steps.ts'

/** The partitions whose preferred leadership one broker can pass to another. */
interface Link {
  /** It also has those that have got another preferred leader since. */
  readonly partitions: number[]
  count: number
}

type Links = ReadonlyMap<Host, Map<Host, Link>>

/**
 * Evens the preferred leaders by reordering replicas, which copies nothing. Two brokers may share no partition, so a leadership
 * travels along a chain of brokers, each of which gains one and loses one.
 */
export function* evenLeaders(layout: Layout, tolerance: number): Steps {
  const hosts = layout.targets()
  const counts = hosts.map(({ leaderships }) => leaderships.count)
  if (layout.isPlanFull || hosts.length === 0 || isEven(Math.max(...counts), Math.min(...counts), tolerance))
    return
  const mean = counts.reduce((sum, count) => sum + count) / hosts.length
  const links: Links = new Map(hosts.map((host) => [host, new Map()]))
  for (let partition = 0; partition < layout.size; partition++) {
    if (layout.budget.spend(15)) yield
    if (layout.isMovable(partition)) link(layout, links, partition, 1)
  }
  const sources = new Set(hosts)
  while (sources.size > 0 && !layout.isPlanFull) {
    const source = [...sources].reduce((a, b) => (b.leaderships.count > a.leaderships.count ? b : a))
    const chain = yield* chainFrom(layout, links, source, mean)
    if (chain.length === 0) sources.delete(source)
    for (const [from, to] of chain) if (!layout.isPlanFull) yield* pass(layout, links, from, to)
  }
}

/** Gives each partition that is copied anyway the preferred leader that has the fewest of its topic. */
export function* spreadLeaders(layout: Layout): Steps {
  for (const partition of layout.changed.keys()) {
    if (layout.budget.spend(100)) yield
    if (!layout.isMovable(partition) || !layout.isCopied(partition)) continue
    const led = (host: Host): number => host.leaderships.countIn(layout.topicOf(partition))
    const replicas = layout.replicasOf(partition)
    const least = replicas.reduce((a, b) => (b.role === 'target' && led(b) < led(a) ? b : a))
    if (led(replicas[0]!) - led(least) >= 2) layout.prefer(partition, least)
  }
}

function link(layout: Layout, links: Links, partition: number, change: 1 | -1): void {
  const replicas = layout.replicasOf(partition)
  const own = links.get(replicas[0]!)
  if (own === undefined) return
  for (const host of replicas) {
    if (host === replicas[0] || host.role !== 'target') continue
    const found = own.getOrInsertComputed(host, () => ({ partitions: [], count: 0 }))
    found.count += change
    if (change === 1) found.partitions.push(partition)
    else if (found.count === 0) own.delete(host)
  }
}

/** The shortest chain to a broker below the mean, or else to the lowest one; empty if none has at least two fewer than `source`. */
function* chainFrom(layout: Layout, links: Links, source: Host, mean: number): Steps<[Host, Host][]> {
  const previous = new Map([[source, source]])
  let lowest = source
  const isBetter = (): boolean => source.leaderships.count - lowest.leaderships.count >= 2
  for (const host of previous.keys()) {
    const own = links.get(host)!
    if (layout.budget.spend(4 * own.size + 10)) yield
    for (const next of own.keys()) {
      if (previous.has(next)) continue
      previous.set(next, host)
      if (next.leaderships.count < lowest.leaderships.count) lowest = next
    }
    if (previous.size === links.size || (isBetter() && lowest.leaderships.count < mean)) break
  }
  if (!isBetter()) return []
  const chain: [Host, Host][] = []
  for (let host = lowest; host !== source; host = previous.get(host)!) chain.push([previous.get(host)!, host])
  return chain
}

function* pass(layout: Layout, links: Links, from: Host, to: Host): Steps {
  const scoreOf = (partition: number): number | undefined => {
    if (layout.replicasOf(partition)[0] !== from) return undefined
    const topic = layout.topicOf(partition)
    return (
      from.leaderships.countIn(topic) -
      to.leaderships.countIn(topic) +
      (layout.changed.has(partition) ? 0.5 : 0)
    )
  }
  const { partitions, count } = links.get(from)!.get(to)!
  const partition = (yield* bestOfSample(partitions, count, layout.budget, scoreOf))!
  link(layout, links, partition, -1)
  layout.prefer(partition, to)
  link(layout, links, partition, 1)
  if (layout.budget.spend(links.size + 100)) yield
}
