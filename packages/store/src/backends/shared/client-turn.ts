import type { Clock } from '@quorate/base'
import type { Leader } from './entry-codec.ts'

/** Milliseconds in which a client can learn of a new term, and commit its command. */
const maxTurnMs = 250

/**
 * The time between a takeover for a client and the new leader's next entry, in which no other node takes over for a command.
 *
 * A command is valid in one term only, so a client must send it again to the node that has taken over for it. Without this
 * wait, the commands of another node could keep deposing that leader before the client has returned.
 */
export class ClientTurn {
  readonly #clock: Clock
  #endMs = -Infinity
  #turns = 0
  /** The turn for which this node's own commands have waited. */
  #awaited: number | undefined

  constructor(clock: Clock) {
    this.#clock = clock
  }

  get isRunning(): boolean {
    return this.#clock.now() < this.#endMs
  }

  /** Whether this node's own commands must wait. They wait for one turn only, because busy clients leave no gap between theirs. */
  holdsOwn(): boolean {
    if (this.isRunning && (this.#awaited ??= this.#turns) === this.#turns) return true
    this.#awaited = undefined
    return false
  }

  /** An entry was read while `previous` led. @param leader - the one that the entry names, if it begins a term */
  onEntry(previous: Leader | undefined, leader: Leader | undefined): void {
    const begins = leader !== undefined && leader.isForItself !== true && isTakeover(previous, leader.nodeId)
    if (begins) this.#turns += 1
    this.#endMs = begins ? this.#clock.now() + maxTurnMs : -Infinity
  }
}

/** Whether a term of `nodeId` deposes another node. */
export function isTakeover(previous: Leader | undefined, nodeId: number): boolean {
  return ![0, nodeId].includes(previous?.nodeId ?? 0)
}
