import { LogError } from '@quorate/log'
import { type NamedVoter, RaftError, type RaftNode, type Voter } from '@quorate/raft'
import type { Cluster } from '../cluster/cluster.ts'
import type { SimulatedNode } from '../cluster/node.ts'

/** Makes the leader resign. */
export function resign(cluster: Cluster): void {
  askLeader(cluster, (raft, leader) => {
    leader.isResigning = true
    cluster.reach.resignations += 1
    raft.resign()
  })
}

/** Makes the leader transfer leadership to another voter. */
export function transferLeadership(cluster: Cluster): void {
  askLeader(cluster, (raft, leader) => {
    leader.isResigning = true
    raft.transferLeadership().then(
      () => {
        cluster.reach.transfers += 1
      },
      () => undefined,
    )
  })
}

/** Makes `node` take a snapshot. */
export function makeSnapshot({ process, isStopped }: SimulatedNode): void {
  if (process === undefined || isStopped) return
  process.raft.snapshot().catch((error: unknown) => {
    if (!(error instanceof RaftError) && !(error instanceof LogError)) throw error
  })
}

/** A change of the voters that an operator asks for. */
export interface VoterChange {
  readonly kind: 'add' | 'remove'
  readonly voter: NamedVoter
  /** The resulting voters. */
  readonly planned: readonly Voter[]
  readonly timeoutMs: number
}

/** Makes the leader add or remove a voter. */
export function changeVoters(cluster: Cluster, { kind, voter, planned, timeoutMs }: VoterChange): void {
  const { reach, monitor } = cluster
  askLeader(cluster, (raft, leader) => {
    const isItself = kind === 'remove' && voter.id === leader.id
    if (isItself) leader.isResigning = true
    monitor.trace(leader.id, 'voters', voter.id, -1, -1, kind)
    const plannedVoters = leader.process?.plannedVoters
    plannedVoters?.add(planned)
    const changed =
      kind === 'add' ? raft.addVoter(voter, { timeoutMs }) : raft.removeVoter(voter, { timeoutMs })
    changed
      .then(
        () => {
          if (isItself) reach.leadersRemoved += 1
          reach[kind === 'add' ? 'votersAdded' : 'votersRemoved'] += 1
        },
        ({ code }: RaftError) => {
          reach[code === 'RAFT_CHANGE_UNKNOWN' ? 'voterChangesUnknown' : 'voterChangesRefused'] += 1
        },
      )
      .finally(() => plannedVoters?.delete(planned))
  })
}

/** Calls the leader, if there is one. A paused process does not respond. */
function askLeader({ leader, monitor }: Cluster, ask: (raft: RaftNode, leader: SimulatedNode) => void): void {
  if (leader?.process === undefined || leader.isStopped) return
  ask(leader.process.raft, leader)
  monitor.touch(leader)
}
