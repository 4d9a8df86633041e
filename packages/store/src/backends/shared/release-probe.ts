import type { Cancel, Clock } from '@quorate/base'
import type { Leader } from './entry-codec.ts'

/** The address of a resignation that is a probe. Part of the format. */
const probeAddress = 'probe'
/** Milliseconds that the log stays without a leader: longer than any `pollIntervalMs`, and shorter than a takeover. */
const probeMs = 1_500
/** Milliseconds for which a found process is assumed to be still running. */
const foundMs = 3_000

/** Whether a resignation is a probe, to which this release does not react. */
export function isProbe({ nodeId, address }: Leader): boolean {
  return nodeId === 0 && address === probeAddress
}

/**
 * Finds processes of release c3848d5 or earlier on a shared log, which has no list of members.
 *
 * The leader resigns with a marked entry. Such a process ignores the mark and claims the leadership at once, while later
 * releases wait. If no claim arrives, the former leader takes over again.
 */
export class ReleaseProbe {
  /** The leader must append {@link entry} next. */
  isDue = false
  readonly #clock: Clock
  readonly #claim: () => void
  /** Set while this node's probe is the last change of leader. */
  #cancelWait: Cancel | undefined
  /** A term that no older process can have seen begin. The first entry of a log starts one. */
  #clearTerm = 1
  #foundAtMs = -Infinity

  constructor(clock: Clock, claim: () => void) {
    this.#clock = clock
    this.#claim = claim
  }

  /** Whether an older process is running, for the leader of `term`. If that is unknown, a probe becomes due. */
  verdict(term: number): boolean | undefined {
    if (term === this.#clearTerm) return false
    if (this.#clock.now() - this.#foundAtMs < foundMs) return true
    this.isDue = true
    return undefined
  }

  entry(term: number): Leader {
    return { term, nodeId: 0, address: probeAddress }
  }

  /** An entry changed the leader. @param isOwn - this node appended it */
  leaderChanged(leader: Leader, isOwn: boolean): void {
    if (this.#cancelWait !== undefined && isOwn) this.#clearTerm = leader.term
    else if (this.#cancelWait !== undefined) this.#foundAtMs = this.#clock.now()
    this.cancel()
    if (isOwn && isProbe(leader)) this.#cancelWait = this.#clock.setTimer(probeMs, this.#claim)
  }

  cancel(): void {
    this.isDue = false
    this.#cancelWait?.()
    this.#cancelWait = undefined
  }
}
