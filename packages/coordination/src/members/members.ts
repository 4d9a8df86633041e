import { isDeepStrictEqual } from 'node:util'
import type { CoordinationStore } from '../coordination-store.ts'

/** A live instance of the service. */
export interface Member<Info = unknown> {
  /** Never reused. An instance that lost its session returns with a new id. */
  readonly id: number
  readonly instance: string
  /** The `info` that it joined with, or last passed to `describe`. */
  readonly info: Info
}

/** The membership changes since the last step. */
export interface MemberChange<Info = unknown> {
  readonly added: readonly Member<Info>[]
  readonly removed: readonly Member<Info>[]
  /** Members whose `info` changed. */
  readonly changed: readonly Member<Info>[]
}

/** The live instances, from the local replica. */
export class Members<Info = unknown> implements Iterable<Member<Info>> {
  readonly #store: CoordinationStore

  constructor(store: CoordinationStore) {
    this.#store = store
  }

  get size(): number {
    return this.#store.image.sessions.size
  }

  *[Symbol.iterator](): Generator<Member<Info>, void, undefined> {
    for (const session of this.#store.image.sessions) yield memberOf<Info>(session)
  }

  /** Yields membership changes. The first step adds every current member. */
  async *changes(
    options: { readonly signal?: AbortSignal } = {},
  ): AsyncGenerator<MemberChange<Info>, void, undefined> {
    let known = new Map<number, Member<Info>>()
    for await (const { image, rows, reset } of this.#store.changes({ ...options, readLog: false })) {
      if (!reset && [...rows.sessions].length === 0) continue
      const before = known
      known = new Map(Array.from(image.sessions, (session) => [session.id, memberOf<Info>(session)]))
      const members = [...known.values()]
      const step = {
        added: members.filter(({ id }) => !before.has(id)),
        removed: [...before.values()].filter(({ id }) => !known.has(id)),
        changed: members.filter(
          ({ id, info }) => before.has(id) && !isDeepStrictEqual(info, before.get(id)?.info),
        ),
      }
      if (reset || step.added.length + step.removed.length + step.changed.length > 0) yield step
    }
  }
}

function memberOf<Info>({ id, instance, info }: Member): Member<Info> {
  return { id, instance, info: info as Info }
}
