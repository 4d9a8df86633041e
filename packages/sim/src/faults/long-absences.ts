import type { SimulatedNode } from '../cluster/node.ts'
import type { FaultContext } from './fault-context.ts'

/** Pauses a process for a session timeout or longer. */
export function pauseForLong(context: FaultContext): void {
  const node = chooseNode(context)
  if (node === undefined) return
  node.stop()
  context.cluster.time.setTimer(absenceMs(context), () => node.resume())
}

/** Isolates a running process for as long. In half of the cases a firewall refuses connections to it. */
export function cutOffForLong(context: FaultContext): void {
  const node = chooseNode(context)
  if (node !== undefined) cutOff(context, node, context.random.chance(0.5))
}

/**
 * Puts the leader behind such a firewall. The others elect a new one immediately, while it keeps leading until its check-quorum
 * fails.
 */
export function supplantLeader(context: FaultContext): void {
  const { cluster, random, electionTimeoutMs } = context
  // Not immediately: a leader does not respond until its latest writes are committed.
  cluster.time.setTimer(random.between(0.3, 1) * electionTimeoutMs, () => {
    const { leader } = cluster
    if (leader !== undefined) cutOff(context, leader, true)
  })
}

function cutOff(context: FaultContext, node: SimulatedNode, isRefused: boolean): void {
  const { cluster } = context
  const { network, time } = cluster
  cluster.traceFault(node.id, 'long partition')
  cluster.reach.partitions += 1
  network.heal()
  const others = cluster.nodes.filter((other) => other !== node)
  if (isRefused) network.reset(node.id)
  for (const { id } of others) network[isRefused ? 'refuse' : 'block'](id, node.id)
  // The refused nodes must notice first.
  time.setTimer(isRefused ? 2 * network.faults.maxDelayMs : 0, () => {
    for (const { id } of others) network.block(node.id, id)
  })
  time.setTimer(absenceMs(context), () => network.heal())
}

function chooseNode({ cluster, random }: FaultContext): SimulatedNode | undefined {
  return random.chance(0.5) ? cluster.leader : random.pick(cluster.nodes)
}

function absenceMs({ random, electionTimeoutMs }: FaultContext): number {
  return random.between(8, 20) * electionTimeoutMs
}
