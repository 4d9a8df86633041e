import type { Change, ChangesOptions } from '../node/watch/change.ts'
import type { Attempt, Execute } from '../state-machine/commands/execute.ts'
import type { Definition, Image, RowChanges, Scope } from '../schema/definition/parts.ts'
import type { Store } from '../assembly/store.ts'

/** The operations on a part of a definition, whether it is a whole store or a scope in one. */
export interface StorePart<D extends Definition> {
  readonly image: Image<D>
  readonly execute: Execute<D>
  readonly attempt: Attempt<D>
  /** See `Store.restoredAt`. */
  readonly restoredAt?: number
  /** See `Store.barrier`. */
  barrier(options?: { readonly signal?: AbortSignal }): Promise<number>
  changes(options?: ChangesOptions): AsyncIterable<Omit<Change<D>, 'records'>>
}

/**
 * Presents a scope of `store` as a store. It is for packages that bring their own definition.
 *
 *     const store = await openStore({ locks: scope(1, coordination), flags }, { path })
 *     const cluster = await joinCluster({ store: partOf(store, 'locks') })
 */
export function partOf<D extends Definition, Name extends keyof D & string>(
  store: Store<D>,
  name: Name,
): D[Name] extends Scope<infer Inner> ? StorePart<Inner> : never
export function partOf<Inner extends Definition>(
  store: Store<Readonly<Record<string, Scope<Inner>>>>,
  name: string,
): StorePart<Inner> {
  return {
    get image() {
      return store.image[name] as Image<Inner>
    },
    get restoredAt() {
      return store.restoredAt
    },
    barrier: (options) => store.barrier(options),
    execute: store.execute[name] as Execute<Inner>,
    attempt: store.attempt[name] as Attempt<Inner>,
    async *changes(options) {
      for await (const change of store.changes(options)) {
        yield {
          offset: change.offset,
          reset: change.reset,
          image: change.image[name] as Image<Inner>,
          get rows() {
            return change.rows[name] as RowChanges<Inner>
          },
        }
      }
    },
  }
}
