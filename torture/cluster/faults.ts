import { setTimeout as delay } from 'node:timers/promises'
import { StoreError } from '@quorate/store'
import { choose, type FaultCounts, killOrStop } from '../campaign/faults.ts'
import type { Random } from '../random.ts'
import type { Client, Cluster } from './cluster.ts'
import type { Node } from './node.ts'

/** How often each thing was done to a cluster. */
export interface ClusterFaults extends FaultCounts {
  /** Of links, in one direction or both. */
  cuts: number
}

/** What is broken, and by whom. */
export interface BreakOptions {
  readonly cluster: Cluster
  readonly client: Client
  /** Id of the active controller, if any node knows it. */
  readonly activeId: () => number | undefined
  readonly random: Random
  readonly signal: AbortSignal
  /** The faults continue after the signal until each of these has happened. */
  readonly required?: readonly (keyof ClusterFaults)[] | undefined
}

/** Milliseconds between two faults, at least and at most. */
const pauseMs = [200, 1_500] as const
/** Milliseconds that a link is cut, at least and at most: some outlast a session, some do not. */
const cutMs = [200, 6_000] as const
/** Faults at a time. With more nothing would ever be decided. */
const mostAtOnce = 2

/** Breaks processes and links until the signal aborts, and leaves all of them whole. @throws Error if a node does not start again */
export async function breakCluster(options: BreakOptions): Promise<ClusterFaults> {
  const { cluster, client, activeId, random, signal, required = [] } = options
  const counts: ClusterFaults = { kills: 0, stops: 0, restarts: 0, transfers: 0, leaders: 0, cuts: 0 }
  /** Nodes that something is done to. */
  const broken = new Set<Node>()
  const underWay = new Set<Promise<void>>()
  const failures: Error[] = []
  const begin = (nodes: readonly Node[], breakNode: (node: Node) => Promise<void>): void => {
    for (const node of nodes) broken.add(node)
    const done = Promise.all(nodes.map(async (node) => breakNode(node).finally(() => broken.delete(node))))
      .then(() => undefined)
      .catch((error: Error) => void failures.push(error))
      .finally(() => underWay.delete(done))
    underWay.add(done)
  }

  while ((!signal.aborted || required.some((kind) => counts[kind] === 0)) && failures.length === 0) {
    await delay(random.between(...pauseMs))
    const [kind, mayEndQuorum] = [random.between(1, 100), random.chance(10)]
    // Where a controller is gone the others are mostly spared, or nothing would ever be decided.
    const isWeak = cluster.controllers.some((node) => broken.has(node))
    const candidates = isWeak && !mayEndQuorum ? cluster.brokers : cluster.nodes
    const whole = candidates.filter((node) => !broken.has(node))
    const active = whole.find(({ id }) => id === activeId()) ?? whole[0]
    if (underWay.size >= mostAtOnce || active === undefined || whole.length < 2) continue
    if (kind <= 20) await failOver(client, counts)
    else if (kind <= 60) {
      const chosen = choose(whole, active, random)
      if (chosen.some(({ id }) => id === activeId())) counts.leaders += 1
      begin(chosen, (node) => killOrStop(node, random, counts))
    } else {
      counts.cuts += 1
      begin([random.chance(40) ? active : random.pick(whole)], (node) => cutLinks(cluster, node, random))
    }
  }
  await Promise.all(underWay)
  if (failures.length > 0) throw failures[0]
  return counts
}

/** Has another controller take over, if there is one that can. */
async function failOver(client: Client, counts: ClusterFaults): Promise<void> {
  try {
    await client.members.transferLeadership()
    counts.transfers += 1
  } catch (error) {
    if (!(error instanceof StoreError)) throw error
  }
}

/** `node` cannot send, or hear, or both: to and from all others, or one of them. */
async function cutLinks({ nodes, controllers, network }: Cluster, node: Node, random: Random): Promise<void> {
  // Brokers have nothing to say to each other.
  const partners = node.role === 'broker' ? controllers : nodes
  const others = partners.filter((other) => other !== node).map(({ id }) => id)
  const chosen = random.chance(50) ? others : [random.pick(others)]
  const [sends, hears] = random.pick([
    [false, false],
    [true, false],
    [false, true],
  ] as const)
  const heals = [
    sends ? [] : [network.cut([node.id], chosen)],
    hears ? [] : [network.cut(chosen, [node.id])],
  ].flat()
  await delay(random.between(...cutMs))
  for (const heal of heals) heal()
}
