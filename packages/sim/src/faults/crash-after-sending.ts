import type { RaftRequest, RaftResponse } from '@quorate/raft'
import type { Cluster } from '../cluster/cluster.ts'
import type { Listener } from '../cluster/monitor.ts'
import type { SimulatedNode } from '../cluster/node.ts'

/** Kinds of messages that a process may die right after sending. */
export type SentKind = 'anything' | 'vote-request' | 'granted-vote' | 'fetch' | 'batches'

/** How often processes crash after an action. */
export interface CrashOptions {
  readonly after: SentKind
  /** Share of such messages whose sender dies. */
  readonly rate: number
  /** Share of the snapshots whose completion the process does not survive. */
  readonly snapshotRate: number
  /** The longest downtime, in milliseconds. */
  readonly absenceMs: number
}

/**
 * Crashes processes right after they send a message or complete a snapshot, when losing state does the most harm. Another
 * process starts soon.
 */
export function crashAfterSending(cluster: Cluster, options: CrashOptions): Listener {
  const { after, rate, snapshotRate } = options
  const { reach } = cluster
  return {
    onSent: (id, request, response) => {
      if (after !== 'anything' && after !== kindOf(request, response)) return
      if (mayCrash(cluster, id, rate, options)) reach.crashesAfterSending += 1
    },
    onSnapshot: (id) => {
      if (mayCrash(cluster, id, snapshotRate, options)) reach.crashesAfterSnapshot += 1
    },
  }
}

function kindOf(request: RaftRequest, response: RaftResponse | undefined): SentKind {
  const isPreVote = request.type === 'vote' && request.preVote
  if (response === undefined) {
    if (request.type === 'fetch') return 'fetch'
    return request.type === 'vote' && !isPreVote ? 'vote-request' : 'anything'
  }
  if (response.type === 'vote' && response.granted && !isPreVote) return 'granted-vote'
  return response.type === 'fetch' && response.batches.length > 0 ? 'batches' : 'anything'
}

/** With probability `rate`, crashes the process of node `id` before the next event. */
function mayCrash(cluster: Cluster, id: number, rate: number, { absenceMs }: CrashOptions): boolean {
  const { random, time, nodes } = cluster
  if (rate === 0 || !random.chance(rate)) return false
  const node = nodes.find((other) => other.id === id) as SimulatedNode
  const { process } = node
  time.setTimer(0, () => {
    if (process === undefined || node.process !== process) return
    node.kill()
    time.setTimer(random() * random() * absenceMs, () => void node.start())
  })
  return true
}
