import type { FetchRequest, RaftRefusal, Voter } from '../../messages.ts'
import type { Confirmation } from '../state/outbox.ts'
import type { Replica } from '../state/replica.ts'
import type { Leader } from '../state/roles.ts'
import { findVoter } from '../voters/quorum.ts'
import { warnOfDuplicateProcess, warnOfRollback } from '../warnings.ts'

/*
 * Raft assumes that a voter is one process on a disk that never loses an acknowledged write. Copying or restoring a directory
 * breaks that assumption, so the leader checks each fetch against what it has seen of the voter.
 *
 * Each process draws a random incarnation. When a voter's incarnation changes, the leader holds the fetch and asks which process
 * answers at the voter's address. That process is the one that votes, so only its acknowledgements count.
 */

/** A process that has exited can have a fetch or two in flight. One that sends this many is running. */
const fetchesOfLiveProcess = 3

/** Serve the fetch, refuse it, or first ask which process answers at the voter's address. */
export type IdentityVerdict = 'serve' | RaftRefusal | { readonly ask: Voter }

/** Decides whether a fetch comes from the voter that it names. `confirmation` is the result of an earlier `ask`. */
export function checkIdentity(
  replica: Replica,
  role: Leader,
  request: FetchRequest,
  confirmation: Confirmation | undefined,
): IdentityVerdict {
  const { replicaId: id, replicaDirectoryId: directoryId, incarnation, fetchOffset } = request
  const { evidence } = replica
  const known = role.progress.get(id)
  const progress = known?.directoryId === directoryId ? known : undefined
  const isSameProcess = progress !== undefined && progress.incarnation === incarnation
  if (isSameProcess && confirmation === undefined && !progress.isSuperseded) return 'serve'
  const voter = findVoter(replica.voters, id, { directoryId, isJoiner: request.isJoiner === true })
  if (voter === undefined || replica.isSelf(voter)) return 'serve'

  const refused = evidence.countIfSuperseded(id, incarnation, request.stream)
  if (refused >= fetchesOfLiveProcess) warnOfDuplicateProcess(replica, id, directoryId)
  if (refused > 0) return refusalFor(request, 'DUPLICATE_PROCESS')

  let stored = evidence.storedBy(id, directoryId)
  if (fetchOffset < stored) warnOfRollback(replica, id, fetchOffset, stored)
  else if (progress !== undefined && !isSameProcess) {
    // The answer says nothing about a process that was first seen after the question was sent.
    if (confirmation === undefined || confirmation.incarnation !== progress.incarnation) return { ask: voter }
    const running = incarnationIn(confirmation)
    if (running !== undefined && running !== incarnation) {
      evidence.supersede(id, incarnation)
      if (incarnation === undefined) warnOfDuplicateProcess(replica, id, directoryId)
      return refusalFor(request, 'DUPLICATE_PROCESS')
    }
    stored = progress.endOffset
    if (running !== undefined) {
      evidence.supersede(id, progress.incarnation)
      progress.isSuperseded = true
      // Without an answer, this may be a late fetch from a process that has exited.
      if (fetchOffset < stored) warnOfRollback(replica, id, fetchOffset, stored)
    }
  }
  return fetchOffset < stored ? refusalFor(request, 'VOTER_ROLLED_BACK') : 'serve'
}

/** Leadership ends: keeps what the voters acknowledged, for the next time this node leads. */
export function keepEvidence({ evidence, voters, highWatermark }: Replica, role: Leader): void {
  for (const voter of voters) {
    const progress = role.progress.get(voter.id)
    if (progress === undefined || progress.directoryId !== voter.directoryId) continue
    evidence.noteStored(voter, Math.min(progress.endOffset, highWatermark))
  }
}

function incarnationIn({ response }: Confirmation): number | undefined {
  return response?.type === 'begin-quorum-epoch' && response.error === undefined
    ? response.incarnation
    : undefined
}

/** A sender without an incarnation, or its transport, predates these refusals and cannot decode them. */
function refusalFor({ incarnation }: FetchRequest, refusal: RaftRefusal): RaftRefusal {
  return incarnation === undefined ? 'INVALID_REQUEST' : refusal
}
