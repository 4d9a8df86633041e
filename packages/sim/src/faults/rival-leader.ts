import type { Cluster } from '../cluster/cluster.ts'
import type { SimulatedNode } from '../cluster/node.ts'
import { readFromLeaders } from '../cluster/workload.ts'
import type { FaultContext } from './fault-context.ts'

/** The participants: the old leader, the voters whose promises its lease needs, and all nodes but the leader. */
interface Roles {
  readonly leader: SimulatedNode
  readonly promised: readonly SimulatedNode[]
  readonly others: readonly SimulatedNode[]
}

type Way = (context: FaultContext, roles: Roles) => void

/**
 * Elects a new leader as early as possible, while the old one trusts its lease for as long as it may. Both get writes and reads
 * throughout, which exposes any error in the lease.
 *
 * The leader loses all voters except those that its lease needs. The promises of the others soon expire, so safety depends on
 * these few promises, and on how long each side assumes that they last.
 */
export function electRival(context: FaultContext): void {
  const { cluster, random, electionTimeoutMs } = context
  const { leader, network, time } = cluster
  const followers = random.shuffled(cluster.voters.filter((voter) => voter !== leader))
  if (leader === undefined || followers.length === 0) return
  const names = Object.keys(ways) as (keyof typeof ways)[]
  const way = random.pick(names.filter((name) => name !== 'minority' || cluster.voters.length >= 5))
  cluster.traceFault(leader.id, `rival leader by ${way}`)
  cluster.reach.rivalLeaders += 1
  network.heal()
  const promised = followers.slice(0, Math.floor(cluster.voters.length / 2))
  // Not immediately: a candidate that is to win without the promising voters must have the latest writes.
  time.setTimer(random() * electionTimeoutMs, () => {
    for (const voter of followers) if (!promised.includes(voter)) cutOff(cluster, voter, leader)
  })
  const others = cluster.nodes.filter((node) => node !== leader)
  const { fetchTimeoutMs } = cluster.options.tuning
  // With writes, the promising voters get ahead of the others and keep renewing their promises. Without, any node may win.
  const isBusy = random.chance(0.6)
  time.setTimer(random.between(0.5, 1.8) * fetchTimeoutMs, () => {
    const delayMs = random() * electionTimeoutMs
    if (isBusy) writeAndRead(context, delayMs)
    time.setTimer(delayMs, () => {
      writeAndRead(context, 4 * electionTimeoutMs)
      if (leader.isLeader) ways[way](context, { leader, promised, others })
    })
  })
  time.setTimer(random.between(1.8, 2.2) * fetchTimeoutMs + 5 * electionTimeoutMs, () => {
    network.heal()
    for (const node of cluster.nodes) void node.start()
  })
}

const ways = {
  /** A firewall refuses connections to the leader, which falsely suggests that its process is dead. */
  firewall: ({ cluster, random }, { leader, others }) => {
    if (random.chance(0.7)) cluster.network.reset(leader.id)
    turnAway(cluster, leader, others)
    // Block the leader's inbound traffic only after the others have been refused.
    cluster.time.setTimer(2 * cluster.network.faults.maxDelayMs, () => {
      if (random.chance(0.3)) return
      for (const { id } of others) cluster.network.block(leader.id, id)
    })
  },
  /** The promising voters crash behind a firewall and restart before the lease expires, having forgotten their promises. */
  restart: ({ cluster, random, electionTimeoutMs }, { leader, promised, others }) => {
    turnAway(cluster, leader, others)
    for (const voter of promised) {
      voter.kill(random.chance(0.3))
      cluster.time.setTimer(random() * random() * electionTimeoutMs, () => void voter.start())
    }
  },
  /**
   * Pauses the leader with the latest promises still in its sockets, and blocks all later messages. When it resumes, it
   * receives promises that look new but are old.
   */
  pause: ({ cluster, random, electionTimeoutMs }, { leader, others }) => {
    const { time, network, options } = cluster
    leader.write(random.upTo(4))
    time.setTimer(random() * network.faults.maxDelayMs, () => leader.stop())
    const roundTripMs = 2 * (network.faults.maxDelayMs + options.disk.maxSyncMs)
    time.setTimer(roundTripMs, () => turnAway(cluster, leader, others))
    time.setTimer(roundTripMs + random.between(1.6, 2.9) * electionTimeoutMs, () => leader.resume())
  },
  /** One voter stays with the leader and keeps reading, while a firewall makes the rest elect another. */
  minority: ({ cluster, electionTimeoutMs }, { leader, promised, others }) => {
    const reader = promised[0]!
    const rest = others.filter((node) => node !== reader)
    turnAway(cluster, leader, rest)
    cluster.network.reset(leader.id)
    for (const node of rest) cutOff(cluster, node, reader)
    // The resets must arrive first, but the leader must not learn of the new epoch.
    cluster.time.setTimer(2 * cluster.network.faults.maxDelayMs, () => {
      for (const { id } of rest) cluster.network.block(leader.id, id)
    })
    for (let delayMs = 0; delayMs < 3 * electionTimeoutMs; delayMs += electionTimeoutMs / 8)
      cluster.time.setTimer(delayMs, () => reader.read())
  },
} as const satisfies Readonly<Record<string, Way>>

function turnAway({ network }: Cluster, leader: SimulatedNode, others: readonly SimulatedNode[]): void {
  for (const { id } of others) network.refuse(id, leader.id)
}

function cutOff({ network }: Cluster, node: SimulatedNode, other: SimulatedNode): void {
  network.block(node.id, other.id)
  network.block(other.id, node.id)
}

/** For `durationMs`, writes to the latest leader and reads from every node that considers itself leader. */
function writeAndRead({ cluster, random, electionTimeoutMs }: FaultContext, durationMs: number): void {
  const pauseMs = electionTimeoutMs / 16
  for (let delayMs = 0; delayMs < durationMs; delayMs += pauseMs) {
    cluster.time.setTimer(delayMs, () => {
      if (random.chance(0.7)) cluster.leader?.write(random.upTo(4))
      readFromLeaders(cluster)
    })
  }
}
