import type { TroubleSource } from './problem.ts'

/** What a built-in log backend knows about itself. It is no part of the `Ordering` port, which others implement. */
export interface BackendHealth {
  readonly troubles: TroubleSource
  /** False while this node cannot do its part. */
  readonly isReady: () => boolean
  /** True until a node that began without records has caught up once, even across restarts. @default it has the log when it opens */
  readonly isEmpty?: () => boolean
  /** For the message of STORE_NO_LEADER, if the backend knows the cause. */
  readonly whyNoLeader?: () => string | undefined
  /** See `RaftStatus.pendingWrite`. @default the log is not on this node's disk */
  readonly pendingWrite?: () => number | undefined
  /** See `SharedLog.wallTime`. */
  readonly wallTime?: () => number | undefined
}

const known = new WeakMap<object, BackendHealth>()

export function reportHealth(backend: object, health: BackendHealth): void {
  known.set(backend, health)
}

/** Undefined for a backend that is not built in. */
export function healthOf(backend: object): BackendHealth | undefined {
  return known.get(backend)
}
