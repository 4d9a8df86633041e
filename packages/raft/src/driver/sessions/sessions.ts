import type { Batch, Epoch, Offset } from '@quorate/base'
import { RaftError } from '../../errors.ts'
import type { ProposalPosition } from '../../proposal.ts'
import { hasHeader } from './session-header.ts'
import { type SessionId, type SessionSequence } from '../../proposal.ts'
import { SessionTable, sessionWindow } from './session-table.ts'

/** An epoch that this node leads, and the offset of its first batch. */
interface LedEpoch {
  readonly epoch: Epoch
  readonly epochStart: Offset
}

/** The state against which a proposal is checked before it is appended. */
export interface SessionContext {
  /** The epoch that this node leads. */
  readonly epoch: Epoch
  readonly appliedOffset: Offset
}

/**
 * Deduplicates the proposals of sessions.
 *
 * A leader knows its whole log: the committed part from the table, and the rest from its own appends. It therefore finds a
 * repeated proposal and never appends it again.
 */
export class Sessions {
  readonly table = new SessionTable()
  /** What this leader appended in its epoch and is not applied yet, by session, in order. */
  readonly #inFlight = new Map<SessionId, SessionProposal[]>()
  #led: LedEpoch | undefined

  /** This node leads an epoch that begins at `epochStart`; without an argument, it does not lead. */
  leads({ epoch, epochStart }: { readonly epoch: Epoch; readonly epochStart?: Offset }): void {
    this.#led = epochStart === undefined ? undefined : { epoch, epochStart }
    this.#inFlight.clear()
  }

  /**
   * The position of the proposal, if it is a repeat.
   *
   * A deposed leader may not know what was committed since. Session errors therefore carry this node's epoch, so that a client
   * that has seen a later one can ask another node.
   *
   * @throws RAFT_NOT_LEADER (earlier epochs are not applied yet), RAFT_SESSION_EXPIRED, RAFT_SEQUENCE_OUT_OF_ORDER,
   *   RAFT_OVERLOADED
   */
  find(place: SessionSequence, context: SessionContext): SessionProposal | undefined {
    const { id, sequence } = place
    const details = { ...place, epoch: context.epoch }
    this.assertReady(context)
    const committed = this.table.lastSequence(id)
    if (committed === undefined) {
      throw new RaftError('RAFT_SESSION_EXPIRED', `session ${id} does not exist or has expired`, details)
    }
    const inFlight = this.#inFlight.get(id) ?? []
    const last = inFlight.at(-1)?.sequence ?? committed
    if (sequence === last + 1) {
      if (inFlight.length < sessionWindow) return undefined
      throw new RaftError(
        'RAFT_OVERLOADED',
        `${sessionWindow} proposals of session ${id} are already in flight`,
        {
          ...place,
        },
      )
    }
    const pending = inFlight.find((proposal) => proposal.sequence === sequence)
    if (pending !== undefined) return pending
    const position = this.table.find(place)
    if (position !== undefined) return { sequence, position, isCommitted: true }
    const message = `session ${id} is at ${last}: ${sequence} is not the next, and not one of the last ${sessionWindow}`
    throw new RaftError('RAFT_SEQUENCE_OUT_OF_ORDER', message, { ...details, lastSequence: last })
  }

  /** A new leader knows its sessions only after applying its log. @throws RAFT_NOT_LEADER */
  assertReady({ epoch, appliedOffset }: SessionContext): void {
    if (this.#led?.epoch === epoch && appliedOffset > this.#led.epochStart) return
    throw new RaftError(
      'RAFT_NOT_LEADER',
      'this node has not applied everything before its epoch yet; try again',
    )
  }

  /** The proposal is appended. */
  appended({ id, sequence }: SessionSequence, position: ProposalPosition): void {
    const inFlight = this.#inFlight.get(id) ?? []
    inFlight.push({ sequence, position, isCommitted: false })
    this.#inFlight.set(id, inFlight)
  }

  /** Applies committed proposals. */
  apply(batches: readonly Batch[]): void {
    for (const batch of batches) {
      if (!hasHeader(batch)) continue
      this.table.apply(batch)
      this.#settle(batch)
    }
  }

  #settle({ baseOffset }: Batch): void {
    for (const [id, inFlight] of this.#inFlight) {
      if (inFlight[0]?.position.baseOffset !== baseOffset) continue
      inFlight.shift()
      if (inFlight.length === 0) this.#inFlight.delete(id)
      return
    }
  }
}

/** A proposal of a session, and where it is. */
export interface SessionProposal {
  readonly sequence: number
  readonly position: ProposalPosition
  readonly isCommitted: boolean
}
