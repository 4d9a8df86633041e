import type { Change } from './change.ts'
import type { Definition } from '../../schema/definition/parts.ts'

/** A subscriber for `follow`. */
export interface ChangeReader<D extends Definition> {
  /** A unique name, for logs and events. */
  readonly name: string
  /**
   * Processes a change. If it throws or rejects, the error is logged, and the reader gets the change again, merged with
   * later ones, after 0.1 to 10 seconds.
   *
   * `signal` aborts when the subscription is closing, which waits for this call.
   */
  readonly read: (change: Change<D>, options: { readonly signal: AbortSignal }) => void | Promise<void>
}

/** A subscriber of Quorate's own packages. */
export interface InternalReader<D extends Definition> extends ChangeReader<D> {
  /** Its first image may take any time without being reported as a stall. Its owner must show that it is not ready yet. */
  readonly startsSlowly?: boolean
}

/** A running subscription. */
export interface Following extends AsyncDisposable {
  /**
   * Resolves once every reader has processed the changes up to `offset`.
   *
   * @throws STORE_CLOSED if the subscription ends first; the signal's reason
   */
  reached(offset: number, options?: { readonly signal?: AbortSignal }): Promise<void>
  /** Stops the delivery. @returns when running reads have settled, so a reader must not await it */
  close(): Promise<void>
}
