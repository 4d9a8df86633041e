import type { EventOf, EventType, StoredEvent } from '../../schema/definition/events.ts'
import type { Definition, Image, Synchronous, Tx, Uses } from '../../schema/definition/parts.ts'

/** The name of the handler for erasure notices. */
export const noticeType = '.erased'

/** Options of {@link projection}. */
export interface ProjectionOptions {
  /**
   * Change it to have the projection built again. A change of its tables or of the text of its handlers has that effect too, but
   * one of the functions that they call does not.
   * @default none: it is built again at every start
   */
  readonly version?: number | string
  /**
   * With `'version'`, the text of its handlers and of their events' `tags` and upcasts is ignored, so a new build keeps the
   * checkpoint. A declared change still has it built again: of its tables, or of its events' fields or `tagsVersion`.
   * @default 'text'
   */
  readonly rebuildOn?: 'text' | 'version'
  /** What to do at an event of a handled type whose record id the definition lacks. @default 'fail' */
  readonly unknown?: 'fail' | 'skip'
  /** Only events with all of these tags are handled. @default any tags */
  readonly tags?: readonly string[]
  /** Only events after this offset are handled. A store whose history begins later needs it. @default 0 */
  readonly after?: number
}

/** A read model that is derived from events. See {@link projection}. */
export interface Projection<Tables extends Uses> {
  readonly kind: 'projection'
  readonly name: string
  readonly tables: Tables
  readonly handlers: Readonly<Record<string, ((tx: never, event: never) => unknown) | undefined>>
  readonly options: ProjectionOptions
}

/** A projection that a node keeps up to date. */
export interface RunningProjection<Tables extends Uses> extends AsyncDisposable {
  /**
   * The tables after every event that the store had at `offset`. It is immutable, and never has a part of a command. After an erasure,
   * it stays at an earlier offset, with the erased data, until the new tables have passed the erasure.
   */
  readonly image: Image<Tables>
  /**
   * The offset of `image`. It lags behind the store's offset, and far behind while the projection is built,
   * or rebuilt after an erasure. It goes back only if the projection's files are damaged.
   */
  readonly offset: number
  /**
   * Resolves with the image once it has every event up to `offset`.
   *
   * @throws STORE_PROJECTION_FAILED, STORE_EVENT_UNREADABLE, STORE_CLOSED, or the signal's reason; STORE_DISK_FULL while its disk tables cannot be written
   */
  reached(offset: number, options?: { readonly signal?: AbortSignal }): Promise<Image<Tables>>
  /**
   * Resolves with STORE_PROJECTION_FAILED if the projection stops on an error, which is its `cause`, or with
   * STORE_EVENT_UNREADABLE. The image stays as it was before the command of the event at `details.offset`, or before a rebuild.
   */
  readonly failed: Promise<Error>
  /** Stops it, and saves a checkpoint. Idempotent. */
  close(): Promise<void>
}

/**
 * Declares a read model: tables of its own, and a handler for each event that changes them. `store.project` runs it.
 *
 *     const deposits = projection('deposits', { Deposited }, { rows }, {
 *       Deposited: (tx, { offset, data }) => tx.rows.set({ offset, ...data }),
 *       '.erased': (tx, { data }) => data.removed.forEach((offset) => tx.rows.delete(offset)),
 *     })
 *
 * Handlers must be synchronous and deterministic. As in an event's `changes`, no transform runs on their writes.
 *
 * After an erasure of events that it has handled, it is built again, unless it has a handler `'.erased'`. That gets the offsets of the
 * events that no longer match, and the masked events that do, in parts, before any further event. It must leave the tables as a rebuild
 * would, and ignore an offset that it does not know.
 *
 * @param name - identifies its checkpoint: 1 to 255 bytes
 * @param _events - the store's definition, or the events of it under the same names. It types the handlers
 */
export function projection<Events extends Definition, Tables extends Uses>(
  name: string,
  _events: Events,
  tables: Tables,
  handlers: {
    readonly [Type in EventType<Events>]?: (
      tx: Tx<Tables>,
      event: Extract<EventOf<Events>, { readonly type: Type }>,
    ) => Synchronous | void
  } & {
    readonly '.erased'?: (
      tx: Tx<Tables>,
      notice: StoredEvent<
        '.erased',
        { readonly removed: readonly number[]; readonly masked: readonly EventOf<Events>[] }
      >,
    ) => Synchronous | void
  },
  options: ProjectionOptions = {},
): Projection<Tables> {
  return { kind: 'projection', name, tables, handlers: { ...handlers }, options: { ...options } }
}
