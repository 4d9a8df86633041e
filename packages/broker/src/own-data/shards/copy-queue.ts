/** One copy's claim to a place in a {@link CopyQueue}. */
export interface CopyPlace {
  /** Whether it waits for its turn. */
  readonly isQueued: boolean
  /** Resolves when the copy may start, or after `release`. */
  readonly ready: Promise<void>
  /** Lets the copy start now, beyond the limit. It still counts, so others wait until fewer than the limit run. */
  skipQueue(): void
  /** Gives up the place, whether or not the copy has started. It is idempotent. */
  release(): void
}

/** The copies to one follower. A replica has at most one entry here. */
interface Copies {
  readonly running: Set<CopyPlace>
  readonly queued: Set<CopyPlace>
}

/** Limits the copies that run at once for each follower, and starts the others in the order of their arrival. */
export class CopyQueue {
  readonly #limit: number
  readonly #byFollower = new Map<number, Copies>()

  constructor(limit: number) {
    this.#limit = limit
  }

  /** The caller must release the place. */
  enter(brokerId: number): CopyPlace {
    const copies: Copies = this.#byFollower.getOrInsertComputed(brokerId, () => ({
      running: new Set(),
      queued: new Set(),
    }))
    const { running, queued } = copies
    const { promise: ready, resolve } = Promise.withResolvers<void>()
    const place = {
      isQueued: true,
      ready,
      skipQueue: (): void => {
        if (!queued.delete(place)) return
        running.add(place)
        place.isQueued = false
        resolve()
      },
      release: (): void => {
        place.skipQueue()
        if (!running.delete(place)) return
        if (running.size < this.#limit) queued.values().next().value?.skipQueue()
        if (running.size === 0) this.#byFollower.delete(brokerId)
      },
    }
    queued.add(place)
    if (running.size < this.#limit) place.skipQueue()
    return place
  }
}
