import type { Offset } from '@quorate/base'
import { check } from '../checks/violation.ts'
import type { Reach } from '../reach.ts'
import type { CommittedChange } from './committed-changes.ts'
import { type Release, releases } from './ledger.ts'
import { type EventType, streamsOf } from './streams.ts'

/** An event of some streams, as the log has it. */
export interface Posted {
  readonly offset: Offset
  readonly id: number
  readonly type: EventType
  readonly streams: readonly number[]
  /** The first version that has its record id. */
  readonly since: Release
}

/** Matches an event of one of `types` that is in all the streams of one of the lists. */
export interface StreamQuery {
  readonly streams: readonly (readonly number[])[]
  /** Of the tags that name the streams. */
  readonly prefix: string
  readonly types: readonly EventType[] | undefined
}

/** A call that writes one event. Each attempt has the same idempotency key. */
export interface Post {
  readonly id: number
  readonly type: EventType
  readonly streams: readonly number[]
  readonly unchanged: { readonly query: StreamQuery; readonly after: Offset } | undefined
}

/** Whether `release` can decode an event. */
export function canRead(release: Release, { since }: Pick<Posted, 'since'>): boolean {
  return releases.indexOf(release) >= releases.indexOf(since)
}

/** The first version that has the record id of a record, if that matters. */
export function sinceOf(record: CommittedChange['records'][number]): Release {
  if (record.type === 'replied' && !record.data.isUpcast) return 'newest'
  return record.type === 'pinned' || record.type === 'cleared' ? 'newer' : 'older'
}

/** A serial model of the permanent history: one list, searched from its start. Every check throws a `Violation`. */
export class EventModel {
  /** The offset after which the history is complete, once a node has reported it. */
  start: Offset | undefined
  /** The offset of the last committed record. */
  end: Offset = 0
  /** Calls that are yet to be repeated. */
  readonly repeatable: Post[] = []
  readonly #events: Posted[] = []
  readonly #posts: Post[] = []
  readonly #offsets = new Map<number, Offset>()
  readonly #reach: Reach
  /** The leader that switched the history on may not have known the events up to here. They then match every tag. */
  #importedUntil: Offset = Infinity
  #since: Release = 'older'

  constructor(reach: Reach) {
    this.#reach = reach
  }

  issue(call: Omit<Post, 'id'>): Post {
    const post = { id: this.#posts.length, ...call }
    this.#posts.push(post)
    return post
  }

  /** The committed events that match, in a range of offsets. */
  matching(query: StreamQuery, after: Offset, until: Offset = Infinity): Posted[] {
    return this.#events.filter(
      (event) => event.offset > after && event.offset <= until && matches(event, query),
    )
  }

  /** The events after offset `after` that may match any tag. */
  untagged(after: Offset): Posted[] {
    return this.#events.filter(
      ({ offset, since }) => offset > after && offset <= this.#importedUntil && since !== 'older',
    )
  }

  /** Whether `release` can decode every event so far. */
  isReadableBy(release: Release): boolean {
    return canRead(release, { since: this.#since })
  }

  onCommitted({ records, offset: before }: CommittedChange): void {
    this.end = before + records.length
    for (const [index, record] of records.entries()) {
      if (record.type !== 'posted' && record.type !== 'replied' && record.type !== 'pinned') continue
      const { type, data } = record
      const [{ id }, streams, since] = [data, streamsOf(data), sinceOf(record)]
      const offset = before + index + 1
      const [first, conflict] = [this.#offsets.get(id), this.#conflictOf(this.#posts[id])]
      check(
        first === undefined,
        'an idempotency key executes once',
        () => `post ${id} is at ${first} and at ${offset}`,
      )
      check(
        conflict === undefined,
        'a condition holds at its write',
        () => `post ${id} is at ${offset}, and its condition matches the event at ${conflict?.offset}`,
      )
      this.#offsets.set(id, offset)
      this.#events.push({ offset, id, type, streams, since })
      if (!canRead(this.#since, { since })) this.#since = since
      if (since !== 'older') this.#reach[since === 'newer' ? 'eventsOfNewType' : 'eventsOfNewRecordId'] += 1
    }
  }

  /** A node reported that its history begins after `start`. */
  begins(start: Offset): void {
    this.start ??= start
    this.#importedUntil = Math.min(this.#importedUntil, this.end)
    check(
      start === this.start,
      'every node has every event',
      () => `one starts at ${this.start}, one at ${start}`,
    )
  }

  /** A caller was told that `post` is at `offset`. */
  acknowledged({ id }: Post, offset: Offset): void {
    const known = this.#offsets.get(id)
    check(
      known === offset,
      'what is acknowledged is committed',
      () => `post ${id} was acknowledged at ${offset}, and is at ${known}`,
    )
  }

  /** Whether the log has `post`. */
  has({ id }: Post): boolean {
    return this.#offsets.has(id)
  }

  /** A caller was told that the event at `offset` failed the condition of `post`. @param wasCommitted - before that call began */
  conflicted(post: Post, offset: unknown, wasCommitted: boolean): void {
    check(!wasCommitted, 'an idempotency key executes once', () => `post ${post.id} lost its first result`)
    check(
      this.#conflictOf(post) !== undefined || this.untagged(post.unchanged?.after ?? Infinity).length > 0,
      'writers with disjoint tags never conflict',
      () =>
        `post ${post.id} failed, and no event matches its condition ${JSON.stringify(post.unchanged)}; ` +
        `the event at ${String(offset)} is ${JSON.stringify(this.#events.find((event) => event.offset === offset))}`,
    )
  }

  #conflictOf(post: Post | undefined): Posted | undefined {
    return post?.unchanged && this.matching(post.unchanged.query, post.unchanged.after)[0]
  }
}

function matches({ type, streams, since }: Posted, query: StreamQuery): boolean {
  // The only version that can decode this record id does not give that tag.
  if (since === 'newest' && query.prefix === 'topic') return false
  const isInStreams = query.streams.some((all) => all.every((stream) => streams.includes(stream)))
  return isInStreams && (query.types?.includes(type) ?? true)
}
