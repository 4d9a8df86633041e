import type { Clock } from '@quorate/base'
import { within } from '@quorate/base/internal'
import { nodeNotReady } from '../../protocol/not-executed.ts'

/**
 * How far a node has loaded the store.
 *
 * | Phase     | The node                                             | A read of its state | Next phases   |
 * | --------- | ---------------------------------------------------- | ------------------- | ------------- |
 * | replaying | reads its snapshot and its log                       | is refused          | empty, loaded |
 * | copying   | is the target of a restore or a move                 | is refused          | loaded        |
 * | empty     | began without records, and has never caught up       | waits for a barrier | loaded        |
 * | loaded    | has a state that the store has had, which may be old | is served           | none          |
 */
type Phase = 'replaying' | 'copying' | 'empty' | 'loaded'

/** The part of `commandTimeoutMs` for which a read waits. The refusal must reach a client with the same timeout before it gives up. */
const waitShare = 0.9

/** Dependencies of a {@link LoadGate}. */
export interface LoadGateOptions {
  /** It must call {@link LoadGate.confirmed} when it succeeds. */
  readonly barrier: () => Promise<unknown>
  /** Whether the log ends in the middle of a restore. */
  readonly isPartlyRestored: () => boolean
  readonly timing: () => { readonly clock: Clock; readonly commandTimeoutMs: number }
}

/**
 * Keeps other processes from reading a state that a node is still loading, because they would take it for the store's. A node that
 * has caught up once needs no leader after a restart, so a survivor without a quorum serves what it has.
 */
export class LoadGate {
  readonly #options: LoadGateOptions
  #phase: Phase = 'replaying'

  constructor(options: LoadGateOptions) {
    this.#options = options
  }

  get isOpen(): boolean {
    return this.#phase === 'loaded' && !this.#options.isPartlyRestored()
  }

  /** The node starts as the target of a copy. */
  copying(): void {
    this.#phase = 'copying'
  }

  /** The node has applied what its own disk has. */
  replayed(isEmpty: boolean): void {
    if (this.#phase === 'replaying') this.#phase = isEmpty ? 'empty' : 'loaded'
  }

  /** The node has had everything that was committed. */
  confirmed(): void {
    if (this.#phase === 'empty') this.#phase = 'loaded'
  }

  /** A node learns that it leads only after it has applied its whole log, and a target of any leader only after the copy. */
  leadership(isOwn: boolean): void {
    if (isOwn || this.#phase === 'copying') this.#phase = 'loaded'
  }

  /** For a read that confirms its state with the leader, which proves nothing in the middle of a copy. @throws NODE_NOT_READY */
  assertNoCopy(): void {
    if (this.#phase === 'copying' || this.#options.isPartlyRestored())
      throw nodeNotReady('the store is still being restored or moved to this node')
  }

  /** Resolves when the state may be read. @throws NODE_NOT_READY */
  async pass(): Promise<void> {
    if (this.#phase === 'empty') {
      const { clock, commandTimeoutMs } = this.#options.timing()
      // The refusal below reports a failure.
      await within(clock, waitShare * commandTimeoutMs, this.#options.barrier()).catch(() => undefined)
    }
    this.assertNoCopy()
    if (this.#phase === 'replaying') throw nodeNotReady('the node is still loading the store')
    if (this.#phase === 'empty')
      throw nodeNotReady('the node has started empty, and has not caught up with a leader yet')
  }
}
