import type { NodeId } from '../../messages.ts'
import type { Replica } from '../state/replica.ts'
import type { Prospective } from '../state/roles.ts'
import { majority } from '../voters/quorum.ts'
import { warnOfQuorumRequest } from '../warnings.ts'

/** Election timeouts for which an empty majority waits for the other voters: one of them may have a log and be slow to start. */
const bootstrapTimeouts = 10

/**
 * Whether a node with a majority of pre-votes must wait, because a quorum may exist. A majority that lost its disks can vote for an
 * empty log, while a voter that has not responded yet holds all the data.
 *
 * The wait counts only while a majority responds. If it ran out while this node was cut off, the first majority afterwards would
 * win a race against that voter's response.
 */
export function waitsToBootstrap(replica: Replica, role: Prospective): boolean {
  if (replica.quorumId !== undefined || role.unheard.size === 0) return false
  const { waitForAllVoters, electionTimeoutMs } = replica.config
  replica.bootstrapMs = Math.min(replica.bootstrapMs, replica.now + bootstrapTimeouts * electionTimeoutMs)
  return waitForAllVoters === true || replica.now < replica.bootstrapMs || suspectsQuorum(replica)
}

/**
 * A candidate or leader of some quorum has addressed another disk at this node's address, so this is probably not a first start.
 * Any process can send a request, so this node only waits: it joins no quorum, and stores nothing.
 */
export function onRequestForOtherDisk(replica: Replica, sender: NodeId, quorumId: string): void {
  if (replica.quorumId !== undefined) return
  replica.suspectsQuorumUntilMs = replica.now + bootstrapTimeouts * replica.config.electionTimeoutMs
  if (suspectsQuorum(replica)) warnOfQuorumRequest(replica, sender, quorumId)
}

/**
 * Whether such a request is recent, and a voter that may have the log does not respond. This node then grants no pre-vote to
 * an empty log either, because the other empty voters may not get those requests.
 */
export function suspectsQuorum({ now, quorumId, suspectsQuorumUntilMs, silentVoters }: Replica): boolean {
  return quorumId === undefined && now < suspectsQuorumUntilMs && silentVoters.size > 0
}

/** The voters that keep a majority from bootstrapping. Empty unless this node has no log, and a majority responds. */
export function awaitedVoters({ quorumId, log, voters, silentVoters }: Replica): NodeId[] {
  if (quorumId !== undefined || log.endOffset > 0) return []
  const silent = voters.map(({ id }) => id).filter((id) => silentVoters.has(id))
  return voters.length - silent.length >= majority(voters) ? silent : []
}
