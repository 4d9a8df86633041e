import type { NodeId } from '@quorate/raft'
import type { NodeProblem } from '@quorate/store/internal'
import type { SimulatedNode } from '../cluster/node.ts'
import type { FaultContext } from './fault-context.ts'
import { keepImpaired } from './lasting-faults.ts'

/** One lasting fault of a voter in a healthy cluster, and the problem that names it. */
export interface Drill {
  /** @param other - a second follower */
  begin(context: FaultContext, victim: SimulatedNode, other: SimulatedNode): void
  names(problem: NodeProblem, victim: NodeId, other: NodeId): boolean
}

const onVictim =
  (expected: string): Drill['names'] =>
  ({ code, nodeId }, victim) =>
    code === expected && nodeId === victim
const isAway: Drill['names'] = ({ code, details }, victim) =>
  code === 'STORE_VOTER_AWAY' && details['nodeId'] === victim

/** Alternates between a bad and a good period, for as long as the node has its fault. */
function flap(
  { cluster }: FaultContext,
  node: SimulatedNode,
  periodsMs: readonly [number, number],
  set: (isBad: boolean) => void,
): void {
  const turn = (isBad: boolean): void => {
    if (node.lastingFault === undefined) return
    set(isBad)
    cluster.time.setTimer(periodsMs[isBad ? 0 : 1], () => turn(!isBad))
  }
  turn(true)
}

/** By the `lastingFault` that the victim gets. */
export const drills = {
  down: { begin: ({ random }, victim) => victim.kill(random.chance(0.5)), names: isAway },
  paused: { begin: keepImpaired, names: isAway },
  deaf: { begin: keepImpaired, names: isAway },
  mute: { begin: keepImpaired, names: isAway },
  slow: { begin: keepImpaired, names: onVictim('STORE_DISK_STALLED') },
  stuck: { begin: keepImpaired, names: onVictim('STORE_NODE_BEHIND') },
  skewed: {
    begin({ random }, { clockFault }) {
      clockFault.syncedOffsetMs! += random.pick([1, 1, -1]) * random.pick([40_000, 1_200_000, 86_400_000])
    },
    names: onVictim('STORE_CLOCK_SKEW'),
  },
  cut: {
    begin({ cluster: { network }, random }, victim, other) {
      network.block(victim.id, other.id)
      if (random.chance(0.5)) network.block(other.id, victim.id)
    },
    names: (problem, victim, other) =>
      problem.nodeId === victim
        ? isAway(problem, other, victim)
        : problem.nodeId === other && isAway(problem, victim, other),
  },
  blocked: {
    begin: (context, victim) =>
      flap(context, victim, [3_000, 1_000], (isBad) => (isBad ? victim.stop() : victim.resume())),
    names: onVictim('STORE_EVENT_LOOP_BLOCKED'),
  },
  flapping: {
    begin(context, victim) {
      const { network, nodes } = context.cluster
      flap(context, victim, [4_000, 6_000], (isBad) => {
        network.heal()
        for (const { id } of isBad ? nodes : []) network.block(id, victim.id)
      })
    },
    // Its own report is out of reach in a bad period.
    names: (...given) => onVictim('STORE_NODE_FLAPPING')(...given) || isAway(...given),
  },
} satisfies Readonly<Record<string, Drill>>
