import type { Cancel, Clock } from '@quorate/base'

/** Dependencies of a {@link FileCollector}. */
export interface FileCollectorOptions {
  readonly heap: { usedBytes(): number; collect(what: 'all'): void }
  readonly clock: Clock
  /** Releases the earlier states that the node keeps for subscribers. */
  readonly releaseStates: () => void
  /** Whether the node refuses writes for want of room, or soon will. */
  readonly isDiskShort: () => boolean
}

const minDelayMs = 2_000
const maxDelayMs = 60_000
/** The time between collections is at least this multiple of the last one's pause. */
const restFactor = 50
/** Up to this size, a collection is too short to disturb the node. */
const smallHeapBytes = 256 * 2 ** 20

/**
 * Collects garbage while replaced files are open. Only a full collection shows that no image reads them, and an idle node, or one
 * that refuses writes, allocates too little to cause one.
 */
export class FileCollector {
  readonly #options: FileCollectorOptions
  #heldBytes = 0
  /** The collections since a file was last replaced. */
  #attempts = 0
  #collectedAtMs = -Infinity
  #pauseMs = 0
  #cancel: Cancel | undefined
  #isClosed = false

  constructor(options: FileCollectorOptions) {
    this.#options = options
  }

  /** Sets the total size of the replaced files that are still open. */
  held(bytes: number): void {
    if (bytes > this.#heldBytes) this.#attempts = 0
    this.#heldBytes = bytes
    if (bytes > 0 && !this.#isClosed)
      this.#cancel ??= this.#options.clock.setTimer(minDelayMs, () => this.#check())
  }

  close(): void {
    this.#isClosed = true
    this.#cancel?.()
  }

  #check(): void {
    const { heap, clock, releaseStates, isDiskShort } = this.#options
    this.#cancel = undefined
    this.held(this.#heldBytes)
    const startMs = clock.now()
    const isShort = isDiskShort()
    // Back off after each collection: the files that it has left open belong to an image that a caller keeps.
    const delayMs = isShort ? 0 : Math.min(maxDelayMs, (minDelayMs / 2) * 2 ** this.#attempts)
    if (
      this.#heldBytes === 0 ||
      startMs < this.#collectedAtMs + Math.max(delayMs, restFactor * this.#pauseMs)
    )
      return
    if (!isShort && heap.usedBytes() > Math.max(smallHeapBytes, this.#heldBytes)) return
    // Release the earlier states only at the second attempt, or if the disk is short. A busy node drops them
    // anyway, and without them a resuming subscriber has to read the log.
    if (this.#attempts++ === 1 || isShort) releaseStates()
    heap.collect('all')
    this.#collectedAtMs = clock.now()
    this.#pauseMs = this.#collectedAtMs - startMs
  }
}
