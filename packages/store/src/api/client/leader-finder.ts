import { type Clock, sleep } from '@quorate/base'
import { within } from '@quorate/base/internal'
import type { KnownLeader } from '../../protocol/messages/leader-message.ts'

/** Dependencies of a finder. */
export interface LeaderFinderOptions<Place> {
  /** The nodes to ask, cyclically in this order. Its owner may change the list. */
  readonly places: readonly Place[]
  readonly clock: Clock
  /** Whether a call waits. Without one, a search ends once it has asked each node. */
  readonly isNeeded: () => boolean
  /** Whether the latest list of voters lacks it. It may be an alias or an observer, so it is asked, but the search does not wait for it. */
  readonly isUnlisted: (place: Place) => boolean
  /** @returns the leader that the node there knows, if any @throws if it does not respond */
  readonly ask: (place: Place) => Promise<KnownLeader | undefined>
  /**
   * @param place - the node that has named the leader
   * @param isLate - the response came after the next node was due to be asked
   * @param showsLoss - the node has not responded to the previous question, so frames were lost
   */
  readonly onFound: (
    leader: KnownLeader,
    place: Place,
    isLate: boolean,
    showsLoss: boolean,
    askedMs: number,
  ) => void
}

/** Milliseconds between two questions: nodes need a while to notice that a leader is gone. */
const askAgainMs = 20

/** Milliseconds to wait for one node before the next is asked. */
const answerTimeoutMs = 500

interface Question {
  readonly search: object
  readonly askedMs: number
  isPending: boolean
}

/** Finds the leader by asking the nodes in turn. A node that would replace the leader counts only once every node has been asked. */
export class LeaderFinder<Place> {
  readonly #options: LeaderFinderOptions<Place>
  readonly #closed = new AbortController()
  /** The newest question to each node, while it is in flight. */
  readonly #questions = new Map<Place, Question>()
  #next = 0
  /** Identifies the search in progress. */
  #current: object | undefined
  /** The highest term of the nodes that would take over, until a search ends at another node. */
  #takeoverTerm = 0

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
    const { places, clock, ask, onFound, isNeeded, isUnlisted } = this.#options
    const { signal } = this.#closed
    const isOver = (): boolean => signal.aborted || this.#current !== search
    const take = (
      leader: KnownLeader | undefined,
      place: Place,
      askedMs: number,
      showsLoss: boolean,
    ): void => {
      if (leader === undefined || isOver()) return
      this.#current = undefined
      if (!leader.takesOver) this.#takeoverTerm = 0
      onFound(leader, place, clock.now() - askedMs >= answerTimeoutMs, showsLoss, askedMs)
    }
    for (let turns = 0; !isOver(); turns++) {
      if (turns >= places.length && !isNeeded()) return void (this.#current = undefined)
      if (this.#next > 0) await sleep(clock, askAgainMs, signal).catch(() => undefined)
      if (isOver()) return
      const place = places[this.#next % places.length] as Place
      this.#next += 1
      const askedMs = clock.now()
      const previous = this.#questions.get(place)
      const waits = !isUnlisted(place)
      // A second question before the first is overdue would make a distant node look like a lossy one.
      if (!waits && previous?.search === search && askedMs - previous.askedMs < answerTimeoutMs) continue
      const question = { search, askedMs, isPending: true }
      this.#questions.set(place, question)
      const response = ask(place).finally(() => {
        question.isPending = false
        if (this.#questions.get(place) === question) this.#questions.delete(place)
      })
      const hasAskedAll = places.length === 1 || turns >= places.length
      // A node that fails is skipped, and the caller's deadline reports that no leader was found. A late response still counts,
      // because on a slow link every one is late.
      const taken = response.then(
        (leader) =>
          take(
            this.#prefers(leader) || hasAskedAll ? leader : undefined,
            place,
            askedMs,
            previous?.isPending === true,
          ),
        () => undefined,
      )
      if (waits) await within(clock, answerTimeoutMs, taken)
    }
  }

  /**
   * A client that used each node that takes over in turn would always depose the one that has just done so for it. But their terms
   * expose a deposed leader that cannot read the log. It names itself indefinitely, and would otherwise win every search.
   */
  #prefers(leader: KnownLeader | undefined): boolean {
    if (leader === undefined) return false
    if (!leader.takesOver) return leader.term >= this.#takeoverTerm
    this.#takeoverTerm = Math.max(this.#takeoverTerm, leader.term)
    return false
  }
}
