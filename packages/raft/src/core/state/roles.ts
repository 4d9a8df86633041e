import type { Epoch, Offset, Vote } from '@quorate/base'
import type { NamedVoter, NodeId } from '../../messages.ts'
import type { Disk } from '../voters/quorum.ts'

/** A round of reads, and when a response named it first or later. */
interface RoundMark {
  readonly round: number
  readonly sentMs: number
}

/** Who is told that a read may go ahead: a call on this node, or a request of another. */
export type Reader =
  | { readonly local: true; readonly readId: number }
  | { readonly local: false; readonly requestId: number }

/** A read that waits until it is certain that this node led after it came. */
export interface PendingRead {
  readonly reader: Reader
  /** Confirmed once a majority has echoed this round. */
  readonly round: number
}

/** No leader is known. A voter waits for one, or for its time to stand; an observer looks for one. */
export interface Unattached {
  readonly name: 'unattached'
  /** Voters stand at this time, observers ask the next voter who leads. */
  deadlineMs: number
  /** An observer's question under way. */
  probe: number | undefined
}

/** Asks whether it would be elected, before it disturbs anyone with a new epoch (KIP-996). */
export interface Prospective {
  readonly name: 'prospective'
  /** The leader it lost touch with; if the others still hear it, it is followed again. */
  readonly lostLeaderId: NodeId | undefined
  /** Voters that have not answered yet. */
  readonly unheard: Set<NodeId>
  readonly granted: Set<NodeId>
  readonly rejected: Set<NodeId>
  readonly deadlineMs: number
}

/** Stands in an epoch of its own making. */
export interface Candidate {
  readonly name: 'candidate'
  readonly granted: Set<NodeId>
  readonly rejected: Set<NodeId>
  deadlineMs: number
}

/** The leader's view of a replica that fetches from it. */
export interface ReplicaProgress extends Disk {
  readonly id: NodeId
  /** The process that sent the latest accepted fetch, if it identified itself. */
  incarnation?: number | undefined
  /** Set once a different process has answered at the voter's address. */
  isSuperseded?: boolean
  /** The replica's durable end offset. */
  endOffset: Offset
  /** Newest round of reads that it has echoed. */
  readRound: number
  lastFetchMs: number
  /** The follower grants no vote before this time, on the leader's clock. */
  leaseEndMs: number
  /** The leader's end offset at that fetch. A follower that has reached it by its next fetch was caught up at this one. */
  leaderEndOffset: Offset
  /** The last time at which it had the leader's whole log. */
  lastCaughtUpMs: number
}

/** A fetch that waits until there is something new. */
export interface ParkedFetch {
  readonly requestId: number
  readonly replicaId: NodeId
  readonly fetchOffset: Offset
  readonly highWatermark: Offset
  /** The round of reads it echoed. */
  readonly readRound: number
  readonly deadlineMs: number
}

/** Appends, counts what a majority holds, and tells. */
export interface Leader {
  readonly name: 'leader'
  /** Offset of the leader change record, the first of this epoch. */
  readonly epochStart: Offset
  /** Everyone who fetched in this epoch, by id. */
  readonly progress: Map<NodeId, ReplicaProgress>
  parked: ParkedFetch[]
  /** When to look at the parked fetches: one has waited long enough then, or there is something for them. */
  parkedMs: number
  /** Reads that wait for their round, the oldest first. */
  reads: PendingRead[]
  /** Newest round of reads, and whether a response has carried its number yet. */
  round: number
  roundSent: boolean
  /** When rounds were sent, the oldest first; what leases are counted from. */
  readonly marks: RoundMark[]
  /** When the write that is the next to finish takes too long; `Infinity` while nothing is being written. */
  diskStallMs: number
  transfer: Transfer | undefined
  change: VoterChange | undefined
  /** Voters that have not answered the announcement nor fetched yet are told again at this time. */
  announceMs: number
  /** Without fetches from a majority by this time, it resigns. */
  checkQuorumMs: number
  /** The earliest of all times at which it has something to do. */
  deadlineMs: number
}

/** Pulls from the leader. */
export interface Follower {
  readonly name: 'follower'
  readonly leaderId: NodeId
  /** Without an answer from the leader by this time, it stands (a voter) or looks for a leader (an observer). */
  deadlineMs: number
  /** The leader is known to be gone, or was not heard again since it was lost: pre-votes against it are granted. */
  leaderGone: boolean
  /** The leader, which gave up, named this node first among those that should stand: it stands without a pre-vote. */
  isSuccessor: boolean
  /** The fetch under way. */
  fetch: number | undefined
  /** Not before this time is the next fetch sent. */
  retryMs: number
  /** Responses in a row that came early and brought nothing. */
  emptyResponses: number
  /** What the leader said is committed, up to the end of the same response; some of it may not be durable yet. */
  leaderHighWatermark: Offset
  /** The leader named the snapshot that is being pulled; the next request asks for a part of it. */
  pulling: boolean
  /** Newest round of reads that the leader named; the next fetch echoes it. */
  readRound: number
}

/** Was leader of this epoch and gave up. It never leads it again, so that an offset and an epoch name one record. */
interface Resigned {
  readonly name: 'resigned'
  readonly deadlineMs: number
}

/** The part a node plays, with what it needs to remember while it plays it. */
export type Role = Unattached | Prospective | Candidate | Leader | Follower | Resigned

/** What a role wants to become. Roles return it; `role-machine.ts` alone carries it out, by the table there. */
export type Transition =
  | { readonly to: 'unattached'; readonly epoch: Epoch; readonly vote?: Vote; readonly delayMs?: number }
  | { readonly to: 'prospective'; readonly lostLeaderId?: NodeId }
  | { readonly to: 'candidate' }
  | { readonly to: 'leader'; readonly grantedBy: readonly NodeId[] }
  | {
      readonly to: 'follower'
      readonly epoch: Epoch
      readonly leaderId: NodeId
      /** It was silent before, and is followed for want of anyone better. */
      readonly inDoubt?: boolean
    }
  | { readonly to: 'resigned'; readonly successor?: NodeId }

/** Leadership on its way to another voter. */
interface Transfer {
  readonly to: NodeId
  /** Taken back unless the other has caught up by then. */
  readonly deadlineMs: number
}

/** A change of the voters under way, of which there is one at most. */
export interface VoterChange {
  readonly changeId: number
  readonly kind: 'add' | 'remove'
  readonly voter: NamedVoter
  readonly deadlineMs: number
  /** Where the record is, once it is appended. */
  recordOffset: Offset | undefined
}
