import { channel } from 'node:diagnostics_channel'
import { defer } from '@quorate/base/internal'
import type { Any } from '../../schema/definition/any.ts'
import type { Store } from '../../assembly/store.ts'

/** The fields of every event. */
export interface StoreEvent {
  readonly store: Store<Any>
  readonly nodeId: number
}

/** The messages published on `node:diagnostics_channel`, by channel name. */
export interface StoreEvents {
  readonly 'quorate:store:leadership-began': StoreEvent & { readonly term: number }
  readonly 'quorate:store:leadership-ended': StoreEvent & { readonly term: number }
  readonly 'quorate:store:snapshot-made': StoreEvent & {
    readonly offset: number
    readonly durationMs: number
  }
  readonly 'quorate:store:snapshot-loaded': StoreEvent & { readonly offset: number }
  readonly 'quorate:store:reader-failed': StoreEvent & {
    readonly reader: string
    readonly offset: number
    readonly error: unknown
  }
  readonly 'quorate:store:diverged': StoreEvent & { readonly offset: number }
  readonly 'quorate:store:stopped': StoreEvent & { readonly error: Error }
}

/** Every event of a store: its channel, its fields besides `store` and `nodeId`, and its meaning. */
export const storeEvents = [
  {
    name: 'quorate:store:leadership-began',
    tells: ['term'],
    help: 'This node became the leader',
  },
  {
    name: 'quorate:store:leadership-ended',
    tells: ['term'],
    help: 'This node is no longer the leader, or is closing',
  },
  {
    name: 'quorate:store:snapshot-made',
    tells: ['offset', 'durationMs'],
    help: 'A snapshot at `offset` is on disk',
  },
  {
    name: 'quorate:store:snapshot-loaded',
    tells: ['offset'],
    help: 'A snapshot replaced the image: at startup, in a restore, or because this node lagged',
  },
  {
    name: 'quorate:store:reader-failed',
    tells: ['reader', 'offset', 'error'],
    help: 'A reader given to `follow` failed at `offset`. It gets the change again',
  },
  {
    name: 'quorate:store:diverged',
    tells: ['offset'],
    help: 'The state of this node differs from that of the majority. It stops',
  },
  {
    name: 'quorate:store:stopped',
    tells: ['error'],
    help: 'The store stopped because of `error`. It is not published after `close`',
  },
] as const satisfies readonly {
  readonly name: keyof StoreEvents
  readonly tells: readonly string[]
  readonly help: string
}[]

/** Publishes the result of `message`, if there are subscribers, after the store's current work. */
export function publish<Name extends keyof StoreEvents>(name: Name, message: () => StoreEvents[Name]): void {
  const events = channel(name)
  if (!events.hasSubscribers) return
  const published = message()
  // A subscriber may close the store, which must not happen in the middle of a step.
  defer.microtask(() => events.publish(published))
}
