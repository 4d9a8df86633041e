import { type Clock, sleep } from '@quorate/base'
import { within } from '@quorate/base/internal'
import type { KnownLeader } from '../../protocol/messages/leader-message.ts'

/** Dependencies of a finder. */
export interface LeaderFinderOptions<Place> {
  /** The nodes to ask, cyclically in this order. Its owner may change the list. */
  readonly places: readonly Place[]
  readonly clock: Clock
  /** @returns the leader that the node there knows, if any @throws if it does not respond */
  readonly ask: (place: Place) => Promise<KnownLeader | undefined>
  /** @param isLate - the response came after the next node was due to be asked */
  readonly onFound: (leader: KnownLeader, isLate: boolean) => void
}

/** Milliseconds between two questions: nodes need a while to notice that a leader is gone. */
const askAgainMs = 20

/** Milliseconds to wait for one node before the next is asked. */
const answerTimeoutMs = 500

/** Finds the leader by asking the nodes in turn. */
export class LeaderFinder<Place> {
  readonly #options: LeaderFinderOptions<Place>
  readonly #closed = new AbortController()
  #next = 0
  /** Identifies the search in progress. */
  #current: object | undefined

  constructor(options: LeaderFinderOptions<Place>) {
    this.#options = options
  }

  /** Looks for the current leader, unless a search is in progress. */
  search(): void {
    if (this.#current !== undefined || this.#closed.signal.aborted) return
    this.#current = {}
    void this.#search(this.#current)
  }

  close(): void {
    this.#closed.abort()
  }

  async #search(search: object): Promise<void> {
    const { places, clock, ask, onFound } = this.#options
    const { signal } = this.#closed
    const isOver = (): boolean => signal.aborted || this.#current !== search
    const take = (leader: KnownLeader | undefined, askedMs: number): void => {
      if (leader === undefined || isOver()) return
      this.#current = undefined
      onFound(leader, clock.now() - askedMs >= answerTimeoutMs)
    }
    while (!isOver()) {
      if (this.#next > 0) await sleep(clock, askAgainMs, signal).catch(() => undefined)
      if (isOver()) return
      const place = places[this.#next % places.length] as Place
      this.#next += 1
      const askedMs = clock.now()
      // A node that fails is skipped, and the caller's deadline reports that no leader was found. A late response still counts,
      // because on a slow link every one is late.
      await within(
        clock,
        answerTimeoutMs,
        ask(place).then(
          (leader) => take(leader, askedMs),
          () => undefined,
        ),
      )
    }
  }
}
