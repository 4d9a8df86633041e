import type { Offset } from '@quorate/base'
import type { SessionName } from '../../protocol/batch-codec.ts'
import { Session } from './session.ts'

/** Sessions that are remembered; the one that was silent the longest is forgotten first. Part of the format: nodes must agree. */
export const maxSessions = 10_000

/** What is known of a command: its result, or why there is none. */
export type Recollection<Answer> =
  | { readonly kind: 'new' }
  | { readonly kind: 'answered'; readonly answer: Answer }
  /** The sender already has the result, so this is a late duplicate. */
  | { readonly kind: 'acknowledged' }
  /** The session was evicted, so it is unknown whether this command was executed before. */
  | { readonly kind: 'session-expired' }

/** The id of a session that no client has. Its birth is the offset of the latest restore, which every release keeps in snapshots. */
const restoreMarker = Number.MAX_SAFE_INTEGER

/** Sessions whose results may still share their memory. Most results are acknowledged before so many other sessions have got one. */
const maxRecent = 32

const isNew = { kind: 'new' } as const

/**
 * Results by session, for retried commands.
 *
 * An unknown session may be new or evicted. It is new if it was born after the last use of every evicted session. Otherwise it
 * counts as evicted, and its owner must open a new one.
 */
export class Sessions<Answer> {
  /** In the order in which they were first heard of, on every node alike. */
  readonly #sessions = new Map<number, Session<Answer>>()
  #forgottenBefore: Offset = 0
  /** The calls of a run share one lookup. */
  #last: { readonly id: number; readonly session: Session<Answer> } | undefined
  readonly #recent: Session<Answer>[] = []

  recall({ id, bornAt }: SessionName, sequence: number): Recollection<Answer> {
    const session = this.#find(id)
    if (session === undefined) return bornAt < this.#forgottenBefore ? { kind: 'session-expired' } : isNew
    if (sequence < session.acknowledged) return { kind: 'acknowledged' }
    const answer = session.get(sequence)
    return answer === undefined ? isNew : { kind: 'answered', answer }
  }

  /**
   * Retains `answer` until its sender acknowledges it. `acknowledged` is the sender's current acknowledgement.
   *
   * @param detach - returns an equal result that keeps nothing else in memory. It is applied later to the results that stay, as the last
   *   one of a closed client does
   */
  keep(
    name: SessionName,
    sequence: number,
    acknowledged: number,
    answer: Answer,
    offset: Offset,
    detach?: (answer: Answer) => Answer,
  ): void {
    const session = this.#find(name.id) ?? this.#begin(name, offset)
    session.lastUsedAt = offset
    session.set(sequence, answer)
    session.acknowledge(acknowledged)
    const { recentFrom } = session
    if (detach === undefined || (recentFrom !== undefined && recentFrom <= sequence)) return
    session.recentFrom = sequence
    if (recentFrom === undefined && this.#recent.push(session) > maxRecent)
      this.#recent.shift()!.compact(detach)
  }

  /** Discards the result of one command, which may then be executed again. */
  drop({ id }: SessionName, sequence: number): void {
    this.#sessions.get(id)?.delete(sequence)
  }

  /** Replaces every result. No command is executed again because of it. */
  replaceAnswers(replace: (answer: Answer) => Answer): void {
    for (const session of this.#sessions.values())
      for (const [sequence, answer] of session) session.set(sequence, replace(answer))
  }

  /** Everything there is, in the order that `restore` needs. */
  *entries(): Generator<SessionEntry<Answer>, void, undefined> {
    for (const [id, session] of this.#sessions) {
      const { bornAt, acknowledged, lastUsedAt } = session
      yield { id, bornAt, acknowledged, lastUsedAt, answers: [...session] }
    }
  }

  get forgottenBefore(): Offset {
    return this.#forgottenBefore
  }

  /** The offset at which the store resumed after its latest restore or recovery; 0 if there was none. */
  get restoredAt(): Offset {
    return this.#sessions.get(restoreMarker)?.bornAt ?? 0
  }

  /** The offset of the last write before `restoredAt`; 0 if release 0.9 or earlier has made that jump. */
  get restoredFrom(): Offset {
    return this.#sessions.get(restoreMarker)?.acknowledged ?? 0
  }

  /** A copy for a store whose offset jumps from `from` to `offset`. */
  withRestoreAt(offset: Offset, from: Offset): Sessions<Answer> {
    // It is never the least recently used, so it is never evicted.
    const marker = {
      id: restoreMarker,
      bornAt: offset,
      // Two jumps without a write between them count as one.
      acknowledged: from === this.restoredAt ? this.restoredFrom : from,
      lastUsedAt: restoreMarker,
      answers: [],
    }
    return Sessions.restore([...this.entries(), marker], this.#forgottenBefore)
  }

  static restore<Answer>(entries: Iterable<SessionEntry<Answer>>, forgottenBefore: Offset): Sessions<Answer> {
    const sessions = new Sessions<Answer>()
    for (const { id, bornAt, acknowledged, lastUsedAt, answers } of entries) {
      const session = new Session<Answer>(bornAt, acknowledged, lastUsedAt)
      for (const [sequence, answer] of answers) session.set(sequence, answer)
      sessions.#sessions.set(id, session)
    }
    sessions.#forgottenBefore = forgottenBefore
    return sessions
  }

  #find(id: number): Session<Answer> | undefined {
    if (this.#last?.id === id) return this.#last.session
    const session = this.#sessions.get(id)
    this.#last = session && { id, session }
    return session
  }

  #begin({ id, bornAt }: SessionName, offset: Offset): Session<Answer> {
    if (this.#sessions.size >= maxSessions) this.#forgetOldest()
    const session = new Session<Answer>(bornAt, 0, offset)
    this.#sessions.set(id, session)
    return session
  }

  /** Of several that were used last at the same offset, the one that was first heard of goes. */
  #forgetOldest(): void {
    let oldestId = 0
    let oldestAt = Infinity
    for (const [id, { lastUsedAt }] of this.#sessions)
      if (lastUsedAt < oldestAt) {
        oldestId = id
        oldestAt = lastUsedAt
      }
    this.#sessions.delete(oldestId)
    this.#last = undefined
    this.#forgottenBefore = oldestAt
  }
}

/** A session as a snapshot has it. */
export interface SessionEntry<Answer> extends SessionName {
  readonly acknowledged: number
  readonly lastUsedAt: Offset
  readonly answers: readonly (readonly [sequence: number, answer: Answer])[]
}
