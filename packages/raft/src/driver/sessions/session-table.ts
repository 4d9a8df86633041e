import {
  type Batch,
  type Check,
  type Epoch,
  integer,
  list,
  nextOffset,
  type Offset,
  tuple,
} from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import type { ProposalPosition } from '../../proposal.ts'
import { headerOf } from './session-header.ts'
import { type SessionId, type SessionSequence } from '../../proposal.ts'

/** The number of recent proposals whose positions a session remembers, and so the limit of those in flight. */
export const sessionWindow = 16

/** What is known of a session. */
interface Session {
  readonly lastSequence: number
  /** The positions of the latest proposals, oldest first. */
  readonly recent: readonly ProposalPosition[]
}

/** The table as plain data: `[id, last sequence, [epoch, base offset, last offset] of the newest proposals]`, least recently used first. */
export type SessionData = readonly (readonly [
  SessionId,
  number,
  readonly (readonly [Epoch, Offset, Offset])[],
])[]

const positionSchema = tuple(integer(0), integer(0), integer(0))

/** Checks a table that was read from a snapshot. */
export const sessionsSchema: Check<SessionData> = list(
  tuple(integer(0), integer(0), list(positionSchema, { max: sessionWindow })),
)

/**
 * The latest proposals of each session. It is derived from the committed log, so it is equal on all nodes at the same offset.
 *
 * The batch that opened the newest session sets the limit. The least recently used session, in log order, is evicted first. An
 * evicted session is never mistaken for a new one, because its id is the offset at which it was opened.
 */
export class SessionTable {
  /** Least recently used first. */
  #sessions = new Map<SessionId, Session>()

  get size(): number {
    return this.#sessions.size
  }

  /** Sequence of the last proposal of a session, 0 for none; `undefined` if there is no such session. */
  lastSequence(id: SessionId): number | undefined {
    return this.#sessions.get(id)?.lastSequence
  }

  /** The position of a proposal; `undefined` if it is unknown or forgotten. */
  find({ id, sequence }: SessionSequence): ProposalPosition | undefined {
    const session = this.#sessions.get(id)
    if (session === undefined || sequence > session.lastSequence) return undefined
    return session.recent.at(sequence - session.lastSequence - 1)
  }

  /** Applies a committed batch that has a session header. */
  apply(batch: Batch): void {
    const header = headerOf(batch)
    if (header.opens) return this.#open(batch.baseOffset, header.maxSessions)
    const { id, sequence } = header
    const session = this.#sessions.get(id)
    // The session was evicted after this proposal was accepted. It is applied, and cannot be repeated.
    if (session === undefined) return
    assertInvariant(
      sequence === session.lastSequence + 1,
      'a session’s proposals are committed in order, once each',
    )
    const { epoch, baseOffset } = batch
    const position = { epoch, baseOffset, lastOffset: nextOffset(batch) - 1 }
    this.#sessions.delete(id)
    this.#sessions.set(id, {
      lastSequence: sequence,
      recent: [...session.recent, position].slice(-sessionWindow),
    })
  }

  /** As plain data, for a snapshot: the same on every node at the same offset. */
  toData(): SessionData {
    return [...this.#sessions].map(([id, { lastSequence, recent }]) => [
      id,
      lastSequence,
      recent.map(({ epoch, baseOffset, lastOffset }) => [epoch, baseOffset, lastOffset]),
    ])
  }

  /** Replaces the table with what {@link toData} gave. */
  load(data: SessionData): void {
    this.#sessions = new Map(
      data.map(([id, lastSequence, recent]) => [
        id,
        {
          lastSequence,
          recent: recent.map(([epoch, baseOffset, lastOffset]) => ({ epoch, baseOffset, lastOffset })),
        },
      ]),
    )
  }

  #open(id: SessionId, maxSessions: number): void {
    this.#sessions.set(id, { lastSequence: 0, recent: [] })
    for (const oldest of this.#sessions.keys()) {
      if (this.#sessions.size <= maxSessions) break
      this.#sessions.delete(oldest)
    }
  }
}
