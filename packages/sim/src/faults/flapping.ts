import { check } from '../checks/violation.ts'
import { writeSome } from '../cluster/workload.ts'
import type { FaultContext } from './fault-context.ts'

/** How long a link flaps, and what is written meanwhile. */
export interface FlappingOptions {
  readonly steps: number
  /** Writes a step makes at most. */
  readonly maxWrites: number
}

/** The ways in which one node's link can flap. */
const looseCables = ['both ways', 'inbound traffic is dropped', 'outbound traffic is dropped'] as const

/**
 * Only one voter's link flaps: inbound, outbound or both. That must not depose a leader that the others can reach (pre-vote,
 * KIP-996; Cloudflare's outage of 2020).
 */
export async function flap(context: FaultContext, { steps, maxWrites }: FlappingOptions): Promise<void> {
  const { cluster, random, electionTimeoutMs } = context
  cluster.monitor.mustKeepLeader = true
  const rule = 'a leader with a quorum stays'
  const isLed = (): boolean =>
    cluster.leader !== undefined &&
    cluster.voters.every(({ status }) => status?.leaderId === cluster.leader?.id)
  check(
    await cluster.run(60 * electionTimeoutMs, isLed),
    rule,
    () => 'no leader is elected, although there is no fault',
  )
  const { leader } = cluster
  const epoch = leader?.status?.epoch
  const flapping = random.pick(cluster.voters.filter((voter) => voter !== leader))
  for (let step = 0; step < steps; step += 1) {
    writeSome(cluster, random, random.chance(0.2) ? maxWrites : 0)
    cluster.network.heal()
    if (random.chance(0.7)) loosen(context, flapping.id)
    await cluster.run(random() * 6 * electionTimeoutMs)
    check(
      leader?.isLeader === true && leader.status?.epoch === epoch,
      rule,
      () => `node ${flapping.id} flaps, and node ${leader?.id} lost leadership of epoch ${epoch}`,
    )
  }
}

function loosen({ cluster, random }: FaultContext, id: number): void {
  const how = random.pick(looseCables)
  cluster.traceFault(id, `flapping link, ${how}`)
  cluster.reach.partitions += 1
  for (const other of cluster.nodes) {
    if (other.id === id) continue
    if (how !== 'inbound traffic is dropped') cluster.network.block(id, other.id)
    if (how !== 'outbound traffic is dropped') cluster.network.block(other.id, id)
  }
}
