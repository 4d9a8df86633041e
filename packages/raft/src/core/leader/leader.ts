import type { NodeId } from '../../messages.ts'
import { controlBatch, type ControlRecord, ControlRecordType } from '../control-records.ts'
import { firstVoters } from '../election/bootstrap.ts'
import type { NewPayload } from '../events.ts'
import { refuse } from '../refusals.ts'
import type { Replica } from '../state/replica.ts'
import type { Leader, Transition } from '../state/roles.ts'
import { announce } from './announcements.ts'
import { checkQuorumTimeoutMs, extendQuorum } from './check-quorum.ts'
import { givesUpForDisk } from './disk-stall.ts'
import { answerParked } from './fetches.ts'
import { advanceHighWatermark } from './high-watermark.ts'
import { answerReads, failReads } from './reads.ts'
import { tickTransfer } from './transfer.ts'
import { keepEvidence } from './voter-identity.ts'
import { drawQuorumId } from '../voters/quorum-id.ts'
import { failVoterChange, isRemoved, tickVoterChange, voterChangeDeadline } from './voter-change.ts'

/**
 * Leader: appends, answers fetches, and commits what a majority of voters holds durably.
 *
 * | event                                                   | becomes    |
 * |---------------------------------------------------------|------------|
 * | no majority fetched within 1.5 times the fetch timeout (check-quorum) | resigned |
 * | its disk stalls, and the others can go on without it    | resigned   |
 * | asked to resign                                         | resigned   |
 * | its removal from the voters is committed                | resigned   |
 * | a higher epoch is heard of                              | follower, unattached |
 */
export function enterLeader(replica: Replica, grantedBy: readonly NodeId[]): Leader {
  replica.stopSkipping()
  const epochStart = replica.log.endOffset
  const records: ControlRecord[] = [
    {
      type: ControlRecordType.leaderChange,
      version: 0,
      leaderId: replica.config.id,
      voters: replica.voters.map(({ id }) => id),
      grantedBy,
    },
  ]
  if (replica.voterHistory.quorumId === undefined) {
    const quorumId = drawQuorumId(replica.random)
    records.push({ type: ControlRecordType.voters, version: 0, quorumId, voters: firstVoters(replica) })
  }
  replica.append(
    records.map((record, index) => controlBatch(record, epochStart + index, replica.epoch, replica.wallTime)),
  )
  replica.lostElections = 0
  return {
    name: 'leader',
    epochStart,
    progress: new Map(),
    parked: [],
    streams: new Map(),
    settledOffset: 0,
    parkedMs: Infinity,
    reads: [],
    round: 0,
    roundSent: true,
    marks: [],
    diskStallMs: Infinity,
    transfer: undefined,
    change: undefined,
    announceMs: replica.now,
    checkQuorumMs: replica.now + checkQuorumTimeoutMs(replica),
    deadlineMs: replica.now,
  }
}

/** Completes reads and fetches that are due, and runs the check-quorum. */
export function tickLeader(replica: Replica, role: Leader): Transition | undefined {
  if (role.change !== undefined || !replica.areDirectoriesKnown) tickVoterChange(replica, role)
  if (role.reads.length > 0) answerReads(replica, role)
  if (replica.now >= role.parkedMs) answerParked(replica, role)
  if (replica.now >= role.checkQuorumMs && !extendQuorum(replica, role)) return { to: 'resigned' }
  if (role.diskStallMs === Infinity && !replica.log.isDurable) {
    role.diskStallMs = replica.now + replica.config.diskStallTimeoutMs
  }
  if (replica.now >= role.diskStallMs && givesUpForDisk(replica, role)) {
    replica.outbox.emit({ type: 'disk-stalled' })
    return { to: 'resigned' }
  }
  if (replica.now >= role.announceMs) announce(replica, role)
  if (!replica.isVoter && isRemoved(replica)) return { to: 'resigned' }
  const transition = role.transfer === undefined ? undefined : tickTransfer(replica, role)
  role.deadlineMs = nextDeadline(replica, role)
  return transition
}

/** The next deadline of {@link tickLeader}. */
function nextDeadline(
  replica: Replica,
  { announceMs, checkQuorumMs, diskStallMs, parkedMs, transfer, change }: Leader,
): number {
  const transferMs = transfer?.deadlineMs ?? Infinity
  const changeMs = change === undefined ? Infinity : voterChangeDeadline(replica, change)
  return Math.min(announceMs, checkQuorumMs, diskStallMs, parkedMs, transferMs, changeMs)
}

/** Appends one payload as a batch of its own. */
export function propose(
  replica: Replica,
  role: Leader,
  { payload, count, attributes, timestampMs }: NewPayload,
): void {
  const baseOffset = replica.log.endOffset
  replica.append([{ baseOffset, count, epoch: replica.epoch, timestampMs, attributes, payload }])
  role.parkedMs = replica.now
}

/** A write is durable: the disk works, and a majority may hold more. */
export function onWritten(replica: Replica, role: Leader): void {
  role.diskStallMs = Infinity
  advanceHighWatermark(replica, role)
}

/** Fails the parked fetches and pending reads when leadership ends. */
export function leaveLeader(replica: Replica, role: Leader, leaderId: NodeId | undefined): void {
  keepEvidence(replica, role)
  failReads(replica, role, leaderId)
  failVoterChange(replica, role)
  const held = [...role.parked, ...[...role.streams.values()].flatMap((stream) => stream.held)]
  for (const { requestId } of held) refuse(replica, requestId, 'fetch', 'NOT_LEADER', leaderId)
}
