import type { Epoch, Offset, SnapshotId, Vote } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import type { NodeId } from '../messages.ts'
import type { RoleName } from '../status.ts'
import type { Effect } from './effects.ts'
import type { BatchesSent, Event } from './events.ts'
import { tellCommits } from './leader/fetches.ts'
import { progressOf } from './leader/contact.ts'
import { onWritten, propose } from './leader/leader.ts'
import { onRead } from './leader/reads.ts'
import { onBatchesSent } from './leader/streams.ts'
import { Replica, type ReplicaStart } from './state/replica.ts'
import { onRequest } from './requests.ts'
import { onFailure, onResponse } from './responses.ts'
import { RoleMachine } from './role-machine.ts'
import type { ReplicaProgress } from './state/roles.ts'
import { onComplete, onRefused, onStored } from './follower/snapshot-pull.ts'
import { awaitedVoters } from './election/bootstrap.ts'
import { beginTransfer } from './leader/transfer.ts'
import { beginVoterChange, cancelVoterChange } from './leader/voter-change.ts'
import { type VoterChange } from './state/roles.ts'
import type { VoterHistory } from './voters/voter-history.ts'

/** The time of a step: monotonic for deadlines, wall-clock for the timestamps of batches. In milliseconds. */
export interface StepTime {
  readonly now: number
  readonly wallTime: number
}

/**
 * The consensus core: a deterministic state machine, `step(event) -> effects`.
 *
 * It uses no promises, clock, disk or network. The same events, times and randomness give the same effects. The driver performs
 * the effects in order and reports their results as events.
 */
export class Core {
  readonly #machine: RoleMachine
  /** When `tick` is due; `Infinity` for never. */
  #deadlineMs = Infinity
  #hasBegun = false

  /** A node does nothing before its first event, `begin`. */
  constructor(start: ReplicaStart, time: StepTime) {
    this.#machine = new RoleMachine(new Replica(start))
    this.#setTime(time)
  }

  get role(): RoleName {
    return this.#machine.role.name
  }

  get epoch(): Epoch {
    return this.#replica.epoch
  }

  get leaderId(): NodeId | undefined {
    return this.#machine.leaderId
  }

  /** The time of the last response from a leader, on the driver's monotonic clock; `-Infinity` if there was none. */
  get leaderHeardMs(): number {
    return this.#replica.leaderHeardMs
  }

  /** The target of a leadership transfer in progress. Proposals are refused meanwhile. */
  get transferringTo(): NodeId | undefined {
    const { role } = this.#machine
    return role.name === 'leader' ? role.transfer?.to : undefined
  }

  /** Whether a follower has not yet been sent the latest commit. The driver then sends `settled` after performing the effects. */
  get hasUntoldCommits(): boolean {
    const { role } = this.#machine
    const { highWatermark } = this.#replica
    if (role.name !== 'leader') return false
    if (role.streams.size > 0 && role.settledOffset < highWatermark) return true
    return role.parked.some((fetch) => fetch.highWatermark < highWatermark)
  }

  /** The vote this node gave in its epoch. */
  get vote(): Vote | undefined {
    return this.#replica.vote
  }

  /** The quorum that this node belongs to, once it knows a committed record. */
  get quorumId(): string | undefined {
    return this.#replica.quorumId
  }

  /** See `RaftStatus.awaitedVoters`. @internal */
  get awaitedVoters(): readonly NodeId[] {
    return this.leaderId === undefined ? awaitedVoters(this.#replica) : []
  }

  /** The newest snapshot on this node's disk. */
  get latestSnapshot(): SnapshotId | undefined {
    return this.#replica.latestSnapshot
  }

  /** Whether this node and its directory are among the current voters. */
  get isVoter(): boolean {
    return this.#replica.isVoter
  }

  /** Whether this node stores the log without committing it, in order to load a later snapshot. */
  get isSkipping(): boolean {
    return this.#replica.skipTo !== undefined || this.#replica.isLoadDeferred
  }

  /** Where the log begins: at 0, or at the end of a snapshot. */
  get startOffset(): Offset {
    return this.#replica.log.startOffset
  }

  get highWatermark(): Offset {
    return this.#replica.highWatermark
  }

  /** The end offset of the log, including writes that are not durable yet: the offset of the next proposal. */
  get endOffset(): Offset {
    return this.#replica.log.endOffset
  }

  /** Epoch of the last batch, 0 while the log is empty. */
  get lastEpoch(): Epoch {
    return this.#replica.log.lastEpoch
  }

  get durableEndOffset(): Offset {
    return this.#replica.log.durableEndOffset
  }

  /** The current voters and the earlier sets in the log. */
  get voterHistory(): VoterHistory {
    return this.#replica.voterHistory
  }

  /** The voter change that this leader has not finished. */
  get voterChange(): VoterChange | undefined {
    const { role } = this.#machine
    return role.name === 'leader' ? role.change : undefined
  }

  /** Epoch of the batch that holds `offset`; 0 if the offset is outside the log. */
  epochAt(offset: Offset): Epoch {
    return this.#replica.log.epochAt(offset)
  }

  /** When the driver must send a `tick` at the latest. */
  get deadlineMs(): number {
    return this.#deadlineMs
  }

  /** The replication progress of each replica. Empty unless this node is the leader. */
  get progress(): readonly ReplicaProgress[] {
    const { role } = this.#machine
    return role.name === 'leader' ? progressOf(this.#replica, role) : []
  }

  /** Processes one event and returns its effects. */
  step(event: Event | BatchesSent, time: StepTime): Effect[] {
    this.#setTime(time)
    assertInvariant(
      this.#hasBegun !== (event.type === 'begin'),
      'a node is started once, before any other event',
    )
    this.#handle(event)
    // A node takes its first action at its first tick, so that the driver is ready for it.
    if (event.type !== 'begin') this.#machine.settle()
    this.#deadlineMs = this.#machine.deadlineMs
    return this.#replica.outbox.takeEffects()
  }

  get #replica(): Replica {
    return this.#machine.replica
  }

  #setTime({ now, wallTime }: StepTime): void {
    this.#replica.now = now
    this.#replica.wallTime = wallTime
  }

  #handle(event: Event | BatchesSent): void {
    const { role } = this.#machine
    switch (event.type) {
      case 'begin':
        this.#hasBegun = true
        if (event.resumedAt !== undefined) this.#replica.resumeAt(event.resumedAt)
        return this.#machine.begin(event.voters)
      case 'tick':
        return
      case 'written':
        this.#replica.log.written(event.id)
        if (role.name === 'leader') onWritten(this.#replica, role)
        return
      case 'settled':
        if (role.name === 'leader') tellCommits(this.#replica, role)
        return
      case 'batches-sent':
        if (role.name === 'leader') onBatchesSent(this.#replica, role, event.requestId, event.response)
        return
      case 'checkpoint':
        return this.#replica.checkpoint()
      case 'snapshot-stored':
        return onStored(this.#replica, event.snapshotId, event.position)
      case 'snapshot-complete':
        return onComplete(
          this.#replica,
          role.name === 'follower' ? role : undefined,
          event.snapshotId,
          event.named,
        )
      case 'snapshot-refused':
        return onRefused(this.#replica, role.name === 'follower' ? role : undefined, event.snapshotId)
      case 'snapshot-made':
        this.#replica.latestSnapshot = event.snapshotId
        this.#replica.retainsLog = event.retainsLog === true
        return event.oldest && this.#replica.log.moveStart(event.oldest)
      case 'propose':
        assertInvariant(role.name === 'leader', 'only a leader appends')
        return propose(this.#replica, role, event.payload)
      case 'read':
        assertInvariant(role.name === 'leader', 'only a leader answers reads')
        return onRead(this.#replica, role, { local: true, readId: event.readId })
      case 'transfer':
        assertInvariant(role.name === 'leader', 'only a leader hands leadership over')
        return beginTransfer(this.#replica, role, event.to)
      case 'change-voters':
        assertInvariant(role.name === 'leader', 'only a leader changes the voters')
        return beginVoterChange(this.#replica, role, event)
      case 'cancel-voter-change':
        if (role.name === 'leader') cancelVoterChange(role, event.changeId)
        return
      case 'fitness':
        this.#replica.isFit = event.isFit
        return
      case 'resign':
        if (role.name === 'leader') this.#machine.become({ to: 'resigned' })
        return
      case 'request':
        return onRequest(this.#machine, event.requestId, event.request)
      case 'response':
        return onResponse(this.#machine, event.correlationId, event.response)
      case 'failure':
        return onFailure(this.#machine, event.correlationId, event.reason)
    }
  }
}
