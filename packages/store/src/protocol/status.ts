import type { StoreProblem } from '../problems/problem.ts'

/** A member of a quorum, as {@link StoreStatus} lists it. */
export interface MemberStatus {
  readonly id: number
  readonly address?: string
  readonly isVoter: boolean
  readonly isLeader: boolean
  /** The offset of its image. Absent unless it has responded within a second, from the directory with which it is a member. */
  readonly offset?: number
  /** Its own `ready`, under the same condition. */
  readonly ready?: boolean
  /**
   * What another member has last said about itself, with up to 20 of its problems, causes first. It is at most a few seconds old. Absent for this
   * node, and for a member that it does not reach.
   */
  readonly status?: Omit<StoreStatus, 'members' | 'spareVoters'>
}

/** How far the archive is, as one node knows it. A follower's knowledge can be five seconds old. */
export interface ArchiveStatus {
  /** The part of the bucket that this store writes to. Absent until the store has a write, and the bucket has responded. */
  readonly lineage?: string
  /** The latest offset that can be restored, or 0. */
  readonly offset: number
  /** The age of the oldest write after that offset, in milliseconds; 0 if there is none. */
  readonly lagMs: number
}

/** The state of one node, as plain data. */
export interface StoreStatus {
  /** On a `log` backend, a random number that lasts until the store is closed; -1 for an observer in memory. */
  readonly nodeId: number
  /** The version of Quorate that the node runs, such as `0.14.0`. */
  readonly release?: string
  /** An observer does not vote with the directory that it runs on. */
  readonly role: 'leader' | 'follower' | 'observer'
  /** Absent while this node knows no leader. */
  readonly leaderId?: number
  /**
   * Whether to send requests to this node: it knows a leader, has caught up with the log and the event index, and votes if `peers`
   * lists it. It is false once the node drains, closes or fails. A failed projection or consumer does not change it.
   */
  readonly ready: boolean
  /** The offset of the image. */
  readonly offset: number
  /** The event index has every event up to this offset. Absent without a permanent history, or without a directory. */
  readonly indexedOffset?: number
  /** The projections that run on this node. */
  readonly projections: readonly { readonly name: string; readonly offset: number }[]
  /** The voters, this node, and on the leader the observers, ordered by id. Empty on a `log` backend. */
  readonly members: readonly MemberStatus[]
  /**
   * How many more voters may stop, whichever they are, while a majority stays ready and connected. A voter counts once it has been
   * ready, fit to lead and in contact with the others for some seconds. Absent on a `log` backend.
   */
  readonly spareVoters?: number
  /** The offsets that a rewrite of the history has yet to copy; 0 once the new index serves. */
  readonly rewriteRemaining: number
  readonly purge: {
    /** 2 while a purge copies the history, 1 while this node deletes its old files, and otherwise 0. */
    readonly stepsRemaining: number
    /** The time of the oldest erasure that waits for a purge, in milliseconds since 1970. */
    readonly unpurgedSinceMs?: number
  }
  /** The free bytes of the node's disk. Absent if it does not measure them. */
  readonly freeBytes?: number
  /** Absent without the option `archive`. */
  readonly archive?: ArchiveStatus
  /** Oldest first, and at most 100. A problem leaves the list when it ends. */
  readonly problems: readonly StoreProblem[]
}

/** What a node tells another for its status. */
export interface Readiness extends Pick<StoreStatus, 'offset' | 'ready'> {
  readonly directoryId: string
  readonly quorumId?: string | undefined
  readonly restoredAt?: number | undefined
  /** The rest is sent only in version 3. `VoterState` explains these two. */
  readonly isSteady?: boolean | undefined
  readonly doubts?: readonly number[] | undefined
  /** Its own wall clock, even if it knows that to be wrong. */
  readonly timeMs?: number | undefined
  /** Its wall clock at its start. Another value shows a restart. */
  readonly startedMs?: number | undefined
  readonly status?: MemberStatus['status'] | undefined
}
