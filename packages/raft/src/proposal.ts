import type { Epoch, Offset } from '@quorate/base'

/**
 * The final outcome of a proposal. `committed`: a majority has stored it, and this node has applied it. `rejected`: this
 * attempt was not and will never be committed. `unknown`: it may be committed now or later, so a retry outside a session may
 * duplicate it.
 *
 * A rejection does not settle an earlier attempt. After `unknown` in a session, repeat the same payload and sequence until it is
 * `committed`.
 */
export type Outcome = Committed | Rejected | OutcomeUnknown

/** The position of a proposal. An epoch and an offset identify one batch, because a node leads an epoch only once. */
export interface ProposalPosition {
  readonly epoch: Epoch
  readonly baseOffset: Offset
  readonly lastOffset: Offset
}

/** The proposal is committed. */
export interface Committed extends ProposalPosition {
  readonly status: 'committed'
}

/**
 * This attempt was certainly not committed; an earlier one whose outcome was `unknown` may be. `error` says why: RAFT_OVERWRITTEN
 * (another leader's batch was committed in its place), or what `propose` throws.
 */
export interface Rejected {
  readonly status: 'rejected'
  readonly error: Error
}

/**
 * This node cannot determine the outcome. `error` is RAFT_OUTCOME_UNKNOWN (leadership was lost and the next leader did
 * not settle it within `outcomeTimeoutMs`), RAFT_CLOSED, RAFT_FAILED, or the signal's reason.
 */
export interface OutcomeUnknown {
  readonly status: 'unknown'
  readonly error: Error
}

/** The position that a proposal will have if it is committed, and its outcome. */
export interface Proposal extends ProposalPosition {
  /**
   * The outcome. Never rejects. Resolves when a majority has stored the proposal, and at the latest `outcomeTimeoutMs`
   * after this node loses leadership or when it closes. It is tracked only once accessed.
   */
  readonly outcome: Promise<Outcome>
}

/** Identifies a session. It is the offset of the batch that opened it, so it is never reused. */
export type SessionId = Offset

/** A proposal's place in its session. */
export interface SessionSequence {
  readonly id: SessionId
  /** 1 for the first proposal of a session, then consecutive. */
  readonly sequence: number
}
