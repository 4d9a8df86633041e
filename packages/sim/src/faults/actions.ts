import type { SimulatedNode } from '../cluster/node.ts'
import type { FaultContext } from './fault-context.ts'
import { joinHalfway } from './joining-halfway.ts'
import { cutOffForLong, pauseForLong, supplantLeader } from './long-absences.ts'
import {
  addVoter,
  changeCutOff,
  formatVoter,
  isExpendable,
  removeLeader,
  removeVoter,
  replaceDisk,
} from './membership.ts'
import { makeSnapshot, resign, transferLeadership } from './operators.ts'
import { type PartitionShape, partitionShapes } from './partitions.ts'
import { electRival } from './rival-leader.ts'

type Action = (context: FaultContext) => void

/** Adds one of the known partition shapes to any existing partition. */
function partition({ cluster, random }: FaultContext, shape: PartitionShape): void {
  const nodes = cluster.nodes.map(({ id }) => id)
  const leader = cluster.leader?.id ?? random.pick(cluster.voterIds)
  cluster.traceFault(0, `partition ${shape}`)
  cluster.reach.partitions += 1
  const links = partitionShapes[shape]({ nodes, voters: cluster.voterIds, leader }, random)
  for (const [from, to] of links) if (from !== to) cluster.network.block(from, to)
}

function partitionSomehow(context: FaultContext): void {
  partition(context, context.random.pick(Object.keys(partitionShapes) as PartitionShape[]))
}

function heal({ cluster }: FaultContext): void {
  cluster.traceFault(0, 'heal')
  cluster.network.heal()
}

function killLeader({ cluster, random }: FaultContext): void {
  cluster.leader?.kill(random.chance(0.3))
}

function startAll({ cluster }: FaultContext): void {
  for (const node of cluster.nodes) void node.start()
}

/** The process dies and another starts soon. */
function killAndStart({ cluster, random, electionTimeoutMs }: FaultContext, node: SimulatedNode): void {
  if (!node.isUp) return
  node.kill(random.chance(0.3))
  cluster.time.setTimer(random() * random() * electionTimeoutMs, () => void node.start())
}

/** Corrupts one batch on a voter's disk, provided that a majority of disks stays intact. Any observer may be hit. */
function damage({ cluster, random }: FaultContext): void {
  const node = random.pick(cluster.nodes)
  if ((!node.isDamaged && !isExpendable(cluster, node)) || !node.disk.damage()) return
  node.isDamaged = true
  cluster.traceFault(node.id, 'damage')
}

function misdirect({ cluster, random }: FaultContext): void {
  const node = random.pick(cluster.nodes)
  cluster.traceFault(node.id, 'misdirected')
  node.disk.misdirect()
}

/** Damages a snapshot, under the same condition: others may be needed to bring the node back. */
function damageSnapshot({ cluster, random }: FaultContext): void {
  const node = random.pick(cluster.nodes)
  if ((!node.isDamaged && !isExpendable(cluster, node)) || !node.disk.snapshots.damage()) return
  node.isDamaged = true
  cluster.reach.snapshotsDamaged += 1
  cluster.traceFault(node.id, 'snapshot damaged')
}

function fillDisk({ cluster, random }: FaultContext): void {
  const node = random.pick(cluster.nodes)
  cluster.traceFault(node.id, 'disk full')
  node.disk.failNextWrite()
}

function slowDisk({ cluster, random, electionTimeoutMs }: FaultContext): void {
  const node = random.pick(cluster.nodes)
  cluster.traceFault(node.id, 'disk slow')
  cluster.reach.slowDisks += 1
  node.speed = { minSyncMs: 0, maxSyncMs: random() * 2 * electionTimeoutMs }
  cluster.time.setTimer(random.between(1, 10) * electionTimeoutMs, () => {
    node.speed = cluster.options.disk
  })
}

/** A link loses most of its capacity for a while. */
function slowLink({ cluster, random, electionTimeoutMs }: FaultContext): void {
  const { links } = cluster.network
  const node = random.chance(0.5) ? cluster.leader : random.pick(cluster.nodes)
  if (links === undefined || node === undefined) return
  cluster.traceFault(node.id, 'link slow')
  cluster.reach.slowLinks += 1
  links.throttle(node.id, random.pick([0.05, 0.25]))
  cluster.time.setTimer(random.between(1, 20) * electionTimeoutMs, () => links.throttle(node.id, 1))
}

/** Stalls the leader's disk for longer than its timeout. */
function stallDisk({ cluster, random, electionTimeoutMs }: FaultContext): void {
  const { leader } = cluster
  if (leader === undefined) return
  cluster.traceFault(leader.id, 'disk stalls')
  const stallMs = random.between(3, 6) * electionTimeoutMs
  leader.speed = { minSyncMs: stallMs, maxSyncMs: 2 * stallMs }
  leader.write(random.upTo(4))
  cluster.time.setTimer(stallMs, () => {
    leader.speed = cluster.options.disk
  })
}

function pause({ cluster, random, electionTimeoutMs }: FaultContext): void {
  const node = random.chance(0.5) ? cluster.leader : random.pick(cluster.nodes)
  if (node === undefined) return
  node.stop()
  cluster.time.setTimer(random() * random() * 20 * electionTimeoutMs, () => node.resume())
}

/** Pauses a process briefly. What arrives meanwhile is handled in one event-loop tick. */
function pauseBriefly({ cluster, random, electionTimeoutMs }: FaultContext): void {
  const node = random.pick(cluster.nodes)
  node.stop()
  cluster.time.setTimer(random() * electionTimeoutMs * 0.5, () => node.resume())
}

function jumpClock({ cluster, random }: FaultContext): void {
  const node = random.pick(cluster.nodes)
  cluster.traceFault(node.id, 'clock jump')
  cluster.reach.clockJumps += 1
  node.clockFault.wallOffsetMs += random.between(-3_600_000, 3_600_000)
  node.maxWallOffsetMs = Math.max(node.maxWallOffsetMs, node.clockFault.wallOffsetMs)
}

/** Restarts the nodes gracefully, one at a time, as an upgrade does. */
function rollingRestart({ cluster, random, electionTimeoutMs }: FaultContext): void {
  cluster.traceFault(0, 'rolling restart')
  let delayMs = 0
  for (const node of random.shuffled(cluster.nodes)) {
    cluster.time.setTimer(delayMs, () => node.restart())
    delayMs += random() * 3 * electionTimeoutMs
  }
}

/**
 * Figure 8 of the Raft paper: the leader is partitioned with uncommitted writes while the others elect another; then it
 * returns, and the second leader may fail.
 */
function figure8(context: FaultContext): void {
  const { cluster, random, electionTimeoutMs } = context
  const { leader } = cluster
  if (leader === undefined) return
  cluster.network.heal()
  partition(context, 'leaderWithMinority')
  leader.write(random.upTo(4))
  cluster.time.setTimer(random() * 4 * electionTimeoutMs, () => {
    leader.kill()
    cluster.network.heal()
    const next = cluster.leader
    next?.write(random.upTo(4))
    if (next !== undefined && random.chance(0.5)) {
      cluster.time.setTimer(random() * electionTimeoutMs * 0.2, () => killAndStart(context, next))
    }
    void leader.start()
  })
}

/** Every fault that can be injected. */
export const faultActions = {
  killAndStart: (context) => killAndStart(context, context.random.pick(context.cluster.nodes)),
  killAndStartLeader: (context) => {
    const { leader } = context.cluster
    if (leader !== undefined) killAndStart(context, leader)
  },
  kill: ({ cluster, random }) => random.pick(cluster.nodes).kill(random.chance(0.3)),
  killLeader,
  /** The power fails for all at once. */
  killAll: (context) => {
    context.cluster.traceFault(0, 'power cut')
    for (const node of context.cluster.nodes) killAndStart(context, node)
  },
  start: ({ cluster, random }) => void random.pick(cluster.nodes).start(),
  startAll,
  partition: partitionSomehow,
  isolateLeader: (context) => partition(context, 'isolateLeader'),
  heal,
  pause,
  pauseBriefly,
  pauseForLong,
  cutOffForLong,
  supplantLeader,
  jumpClock,
  fillDisk,
  misdirect,
  slowDisk,
  slowLink,
  stallDisk,
  electRival,
  damage,
  damageSnapshot,
  snapshot: ({ cluster, random }) => makeSnapshot(random.pick(cluster.nodes)),
  resign: ({ cluster }) => resign(cluster),
  transfer: ({ cluster }) => transferLeadership(cluster),
  rollingRestart,
  figure8,
  addVoter,
  removeVoter,
  removeLeader,
  changeCutOff,
  replaceDisk,
  formatVoter,
  joinHalfway,
} as const satisfies Readonly<Record<string, Action>>

/** One of {@link faultActions}. */
export type FaultName = keyof typeof faultActions
