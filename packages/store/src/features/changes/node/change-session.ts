import type { Clock } from '@quorate/base'
import type { State } from '../../../state-machine/image/state.ts'
import type { RowSelection } from '../row-selection.ts'
import { ChangePages } from './change-pages.ts'
import type { RecentKey, Watcher } from './recent-changes.ts'

/** Dependencies of a {@link ChangeSession}. */
export interface ChangeSessionOptions {
  readonly id: number
  readonly principal: string | undefined
  readonly selection: RowSelection
  readonly clock: Clock
  /** The memory of the keys that wait for the client. Beyond it, the next change is a reset. */
  readonly maxPendingBytes: number
  /** Its memory has grown by `bytes`, which may be negative. */
  readonly onResized: (bytes: number) => void
  readonly onFailure: (error: unknown) => void
}

/** What a node keeps for one iteration of a client: its selection, and the keys that have changed since its last change. */
export class ChangeSession implements Watcher {
  readonly id: number
  readonly principal: string | undefined
  readonly selection: RowSelection
  readonly fail: Watcher['fail']
  /** The number of the last poll. */
  polls = 0
  /** When the node last responded; undefined while it has a request. */
  idleSinceMs: number | undefined
  /** The change of which the client has not got the last page. */
  pages: ChangePages | undefined
  /** Set when the node closes, if the client has all of its changes up to this offset. */
  finalOffset: number | undefined
  readonly #options: ChangeSessionOptions
  /** By id; undefined if they were too many. */
  #pending: Map<string, RecentKey> | undefined = new Map()
  #pendingBytes = 0
  /** The memory of the keys in `pages`. */
  #sendingBytes = 0
  #wake: (() => void) | undefined

  constructor(options: ChangeSessionOptions) {
    this.#options = options
    this.id = options.id
    this.principal = options.principal
    this.selection = options.selection
    this.fail = options.onFailure
  }

  get hasChanges(): boolean {
    return this.#pending?.size !== 0
  }

  add(key: RecentKey): void {
    // The first change of a key says whether the client has the row.
    if (this.#pending === undefined || this.#pending.has(key.id)) return
    this.#pending.set(key.id, key)
    this.#pendingBytes += key.bytes
    this.#options.onResized(key.bytes)
    if (this.#pendingBytes > this.#options.maxPendingBytes) this.#dropPending()
    this.wake()
  }

  /** Begins the change that leads to `state`, up to which the session has got the keys. */
  begin(state: State): void {
    this.pages = new ChangePages(state, this.selection, this.#pending && [this.#pending.values()])
    this.#sendingBytes = this.#pendingBytes
    this.#pending = new Map()
    this.#pendingBytes = 0
  }

  /** Releases the change in `pages`, and its state. */
  finish(): void {
    this.#options.onResized(-this.#sendingBytes)
    this.#sendingBytes = 0
    this.pages = undefined
  }

  /** Resolves when a key is added, after `waitMs`, or on {@link wake}. */
  async wait(waitMs: number): Promise<void> {
    const { promise, resolve } = Promise.withResolvers<void>()
    const cancel = this.#options.clock.setTimer(waitMs, resolve)
    this.#wake = resolve
    await promise
    this.#wake = undefined
    cancel()
  }

  wake(): void {
    this.#wake?.()
  }

  /** Releases its memory. */
  end(): void {
    this.finish()
    this.#dropPending()
    this.wake()
  }

  #dropPending(): void {
    this.#options.onResized(-this.#pendingBytes)
    this.#pending = undefined
    this.#pendingBytes = 0
  }
}
