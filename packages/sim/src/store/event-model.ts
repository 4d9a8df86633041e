import type { Offset } from '@quorate/base'
import { check } from '../checks/violation.ts'
import type { CommittedChange } from './committed-changes.ts'

/** An event of some streams, as the log has it. */
export interface Posted {
  readonly offset: Offset
  readonly id: number
  readonly streams: readonly number[]
}

/** Matches an event that is in all the streams of one of the lists. */
export type Streams = readonly (readonly number[])[]

/** A call of `post`. Each attempt has the same idempotency key. */
export interface Post {
  readonly id: number
  readonly streams: readonly number[]
  readonly unchanged: { readonly streams: Streams; readonly after: Offset } | undefined
}

/** A serial model of the permanent history: one list, searched from its start. Every check throws a `Violation`. */
export class EventModel {
  /** The offset after which the history is complete, once a node has reported it. */
  start: Offset | undefined
  /** Calls that are yet to be repeated. */
  readonly repeatable: Post[] = []
  readonly #events: Posted[] = []
  readonly #posts: Post[] = []
  readonly #offsets = new Map<number, Offset>()

  issue(streams: Post['streams'], unchanged: Post['unchanged']): Post {
    const post = { id: this.#posts.length, streams, unchanged }
    this.#posts.push(post)
    return post
  }

  /** The committed events that match, in a range of offsets. */
  matching(query: Streams, after: Offset, until: Offset = Infinity): Posted[] {
    return this.#events.filter(
      ({ offset, streams }) =>
        offset > after &&
        offset <= until &&
        query.some((all) => all.every((stream) => streams.includes(stream))),
    )
  }

  onCommitted({ records, offset: before }: CommittedChange): void {
    for (const [index, record] of records.entries()) {
      if (record.type !== 'posted') continue
      const { id, streams } = record.data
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
      this.#events.push({ offset, id, streams })
    }
  }

  /** A node reported that its history begins after `start`. */
  begins(start: Offset): void {
    this.start ??= start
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

  /** A caller was told that the condition of `post` failed. @param wasCommitted - before that call began */
  conflicted(post: Post, wasCommitted: boolean): void {
    check(!wasCommitted, 'an idempotency key executes once', () => `post ${post.id} lost its first result`)
    check(
      this.#conflictOf(post) !== undefined,
      'writers with disjoint tags never conflict',
      () => `post ${post.id} failed, and no event matches its condition`,
    )
  }

  #conflictOf(post: Post | undefined): Posted | undefined {
    return post?.unchanged && this.matching(post.unchanged.streams, post.unchanged.after)[0]
  }
}
