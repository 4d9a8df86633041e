import { LogError } from '../errors.ts'

/** Room for requests that wait to be written or are in flight. */
export class QueueRoom {
  readonly #maxQueueBytes: number
  #queuedBytes = 0

  constructor(maxQueueBytes: number) {
    this.#maxQueueBytes = maxQueueBytes
  }

  /** @throws LOG_BATCH_TOO_LARGE (it would never fit), LOG_QUEUE_FULL (it does not fit now) */
  enter(bytes: number): void {
    const [queuedBytes, maxQueueBytes] = [this.#queuedBytes, this.#maxQueueBytes]
    if (bytes > maxQueueBytes) {
      const message = `a write of ${bytes} bytes is above maxQueueBytes (${maxQueueBytes}): split it or raise the limit`
      throw new LogError('LOG_BATCH_TOO_LARGE', message, { bytes, maxQueueBytes })
    }
    if (queuedBytes + bytes > maxQueueBytes) {
      const message = `${queuedBytes} bytes are queued (maxQueueBytes ${maxQueueBytes}): await earlier writes`
      throw new LogError('LOG_QUEUE_FULL', message, { bytes, queuedBytes, maxQueueBytes })
    }
    this.#queuedBytes += bytes
  }

  /** Gives back what `enter` took. */
  leave(bytes: number): void {
    this.#queuedBytes -= bytes
  }
}
