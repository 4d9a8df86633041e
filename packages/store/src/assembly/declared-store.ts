import { assertInvariant } from '@quorate/base/internal'
import type { ChangesOptions } from '../node/watch/change.ts'
import type { ChangeReader } from '../node/watch/following.ts'
import type { HistoryOptions } from '../node/watch/history.ts'
import type { Asker } from '../protocol/asker.ts'
import type { Members } from '../protocol/members.ts'
import type { Any } from '../schema/definition/any.ts'
import type { Definition, Image } from '../schema/definition/parts.ts'
import { type Identified, identityKey, type StoreIdentity } from './store-identity.ts'
import type { Store } from './store.ts'

/** The key under which our own functions find the node behind a store. */
export const nodeKey: unique symbol = Symbol('node')

type Cancellable = { readonly signal?: AbortSignal }

/** What users get: the members that `Store` declares, and no other, so that no program comes to depend on a node's parts. */
export class DeclaredStore<D extends Definition> implements Store<D>, Identified {
  readonly execute: Store<D>['execute']
  readonly attempt: Store<D>['attempt']
  readonly consume: Store<D>['consume']
  readonly consumers: Store<D>['consumers']
  readonly failed: Promise<Error>
  readonly [identityKey]: StoreIdentity
  readonly #inner: Store<D>

  constructor(inner: Store<D> & Identified) {
    this.execute = inner.execute
    this.attempt = inner.attempt
    this.consume = inner.consume.bind(inner)
    this.consumers = inner.consumers
    this.failed = inner.failed
    this[identityKey] = inner[identityKey]
    this.#inner = inner
  }

  get [nodeKey](): Store<D> {
    return this.#inner
  }

  get image(): Image<D> {
    return this.#inner.image
  }

  get offset(): number {
    return this.#inner.offset
  }

  get restoredAt(): number {
    return this.#inner.restoredAt
  }

  get historyStart(): number | undefined {
    return this.#inner.historyStart
  }

  get members(): Members {
    return this.#inner.members
  }

  onBehalfOf(asker: Asker): ReturnType<Store<D>['onBehalfOf']> {
    return this.#inner.onBehalfOf(asker)
  }

  within(transaction: object): ReturnType<Store<D>['within']> {
    return this.#inner.within(transaction)
  }

  changes(options?: ChangesOptions): ReturnType<Store<D>['changes']> {
    return this.#inner.changes(options)
  }

  follow(readers: readonly ChangeReader<D>[], options?: ChangesOptions): ReturnType<Store<D>['follow']> {
    return this.#inner.follow(readers, options)
  }

  history(options?: HistoryOptions): ReturnType<Store<D>['history']> {
    return this.#inner.history(options)
  }

  events(options?: Any): AsyncIterable<Any> {
    return this.#inner.events(options)
  }

  subscribe(options?: Any): AsyncIterable<Any> {
    return this.#inner.subscribe(options)
  }

  load(entity: Any, key?: unknown): Promise<Any> {
    return this.#inner.load(entity, key)
  }

  project(projection: Any): Promise<Any> {
    return this.#inner.project(projection)
  }

  barrier(options?: Cancellable): ReturnType<Store<D>['barrier']> {
    return this.#inner.barrier(options)
  }

  hasQuorum(): ReturnType<Store<D>['hasQuorum']> {
    return this.#inner.hasQuorum()
  }

  status(): ReturnType<Store<D>['status']> {
    return this.#inner.status()
  }

  snapshot(): ReturnType<Store<D>['snapshot']> {
    return this.#inner.snapshot()
  }

  purge(options?: Cancellable): ReturnType<Store<D>['purge']> {
    return this.#inner.purge(options)
  }

  close(): ReturnType<Store<D>['close']> {
    return this.#inner.close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }
}

/**
 * The identity of a store. Only a user's own stand-in for a store has none.
 *
 * @throws INVARIANT_BROKEN if one of our stores lacks it, because the caller would skip its check of whose data a disk has
 */
export function identityOf(store: object): StoreIdentity | undefined {
  const identity = (store as Partial<Identified>)[identityKey]
  assertInvariant(identity !== undefined || !(nodeKey in store), 'a store has its identity')
  return identity
}
