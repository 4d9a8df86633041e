import type { EventOf, EventType } from './events.ts'
import type { Entity, EntityEvents } from './parts.ts'

/** How an entity finds its events, and what it makes of them. */
export interface EntityOptions<Events extends EntityEvents, Key, State> {
  /** Its events have all of these tags. The key is the input of the command, or what `get` or `load` is given. */
  readonly tags: (key: Key) => readonly string[]
  /** The state without any event. Use plain data: an instance of a class warns, and one that `evolve` changes is refused. */
  readonly initial: State
  /**
   * For each event, the next state. A state is frozen, so return a new one. It must depend on its arguments alone. Of a key that is an
   * object, it gets the fields that `tags` has read. Each distinct value of a field that it reads costs a read of the whole stream.
   */
  readonly evolve: {
    readonly [Type in EventType<Events>]: (
      state: NoInfer<State>,
      event: Extract<EventOf<Events>, { readonly type: Type }>,
      key: NoInfer<Key>,
    ) => NoInfer<State>
  }
  /**
   * What to do at an event with these tags whose type the definition lacks, as after a rollback. An earlier or later version of one
   * of the entity's own events always fails.
   * @default 'fail', with STORE_EVENT_UNREADABLE
   */
  readonly unknown?: 'fail' | 'skip'
  /** Only events after this offset count. A store whose history begins later needs it. @default 0 */
  readonly after?: number
}

/** What `entity` stores beside its type. */
export interface EntityBody {
  readonly options: EntityOptions<EntityEvents, never, unknown>
}

/**
 * Declares a state that is derived from events. A command that uses it reads the state after every earlier event, including
 * uncommitted ones and its own, so writers neither conflict nor retry. It needs permanent history, and stores nothing.
 *
 *     const balance = entity({ Deposited }, {
 *       tags: ({ account }: { account: string }) => [`account:${account}`],
 *       initial: 0,
 *       evolve: { Deposited: (sum, { data }) => sum + data.cents },
 *     })
 *
 * The definition must have its events, and need not have the entity.
 */
export function entity<Events extends EntityEvents, State, Key = unknown>(
  events: Events,
  options: EntityOptions<Events, Key, State>,
): Entity<State, Key, Events> {
  return Object.assign({ kind: 'entity', uses: events } as const, { options })
}
