/** A call's place in {@link CallIsolation}. */
export interface Turn {
  /** The turns that must end before the call begins. */
  readonly earlier: readonly Turn[]
  /** Made when another turn waits for this one. */
  ended?: PromiseWithResolvers<void>
}

/**
 * Lets one call run alone among those of all consumers of a node or a client. The death of a process counts for each of its consumers, so
 * only such a call shows whose event has caused it.
 */
export class CallIsolation {
  readonly #all = new Set<Turn>()
  readonly #alone = new Set<Turn>()

  begin(isAlone: boolean): Turn {
    const turn = { earlier: [...(isAlone ? this.#all : this.#alone)] }
    this.#all.add(turn)
    if (isAlone) this.#alone.add(turn)
    return turn
  }

  /** Resolves when the earlier turns have ended. Call it in the same tick as `begin`. */
  ready({ earlier }: Turn): Promise<unknown> {
    return Promise.all(earlier.map((each) => (each.ended ??= Promise.withResolvers()).promise))
  }

  /** Idempotent. */
  end(turn: Turn): void {
    this.#all.delete(turn)
    this.#alone.delete(turn)
    turn.ended?.resolve()
  }
}
