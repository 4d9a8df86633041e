import type { NodeId, ReadIndexRequest } from '../../messages.ts'
import { refuse } from '../refusals.ts'
import type { Replica } from '../state/replica.ts'
import type { Leader, PendingRead, Reader } from '../state/roles.ts'
import { heldByMajority, majority } from '../voters/quorum.ts'
import { progressOfVoter } from './progress.ts'
import { hasLease } from './read-lease.ts'

/**
 * Read-index reads (Raft §6.4) in a protocol where followers pull.
 *
 * Each read belongs to a round. Fetch responses carry the latest round, and a follower's next fetch echoes it, which proves
 * that the fetch was sent in this epoch after the read arrived. Once a majority has echoed it, no other leader can have
 * committed before the read, so everything committed is below this leader's high watermark. A lease skips the round: see
 * `read-lease.ts`.
 */
export function onRead(replica: Replica, role: Leader, reader: Reader): void {
  // All reads that arrive before the next response is sent share a round.
  if (role.roundSent) role.round += 1
  role.roundSent = false
  role.reads.push({ reader, round: role.round })
  // Release the parked fetches, so that followers confirm the round.
  role.parkedMs = replica.now
}

/**
 * A voter's request shows that it was in this epoch after its reads began, as this node is now. If the two are a majority, no later
 * leader was elected before those reads, and they need no round. That says nothing about any other read. See decision 0090.
 */
export function onReadIndex(
  replica: Replica,
  role: Leader,
  requestId: number,
  request: ReadIndexRequest,
): void {
  const reader = { local: false, requestId } as const
  const voter = request.voter && replica.otherVoters().find(({ id }) => id === request.voter?.id)
  const progress = voter && progressOfVoter(role, voter)
  const isKnownProcess =
    progress?.incarnation !== undefined &&
    progress.incarnation === request.voter?.incarnation &&
    !progress.isSuperseded
  const isMajority = isKnownProcess && replica.isVoter && majority(replica.voters) <= 2
  if (isMajority && replica.highWatermark > role.epochStart) answer(replica, reader)
  else onRead(replica, role, reader)
}

/** Completes the reads whose round a majority has confirmed. */
export function answerReads(replica: Replica, role: Leader): void {
  // Until a record of its own epoch is committed, a leader does not know where its predecessors' commits end.
  if (role.reads.length === 0 || replica.highWatermark <= role.epochStart) return
  const confirmed = hasLease(replica, role) ? role.round : confirmedRound(replica, role)
  while (role.reads[0] !== undefined && role.reads[0].round <= confirmed) {
    const { reader } = role.reads.shift() as PendingRead
    answer(replica, reader)
  }
}

/** Leadership ended, so the read index of these reads cannot be determined. */
export function failReads(replica: Replica, role: Leader, leaderId: NodeId | undefined): void {
  for (const { reader } of role.reads) {
    if (reader.local) replica.outbox.emit({ type: 'read-failed', readId: reader.readId })
    else refuse(replica, reader.requestId, 'read-index', 'NOT_LEADER', leaderId)
  }
  role.reads = []
}

function confirmedRound(replica: Replica, role: Leader): number {
  const { voters } = replica
  return heldByMajority(
    voters,
    { self: replica.self, progress: role.progress },
    { own: role.round, of: ({ readRound }) => readRound, none: 0 },
  )
}

function answer(replica: Replica, reader: Reader): void {
  const { highWatermark: offset, epoch, config } = replica
  if (reader.local) {
    replica.outbox.emit({ type: 'read-index', readId: reader.readId, offset })
    return
  }
  replica.outbox.reply(reader.requestId, { type: 'read-index', epoch, leaderId: config.id, offset })
}
