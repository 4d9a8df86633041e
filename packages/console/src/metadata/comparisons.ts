import { type Clock, errorCode, sleep } from '@quorate/base'
import { within } from '@quorate/base/internal'
import { ConsoleError } from '@quorate/monitor/internal'
import { diffImages, type ImageDiff } from './image-diff.ts'
import type { PastImages } from './past-images.ts'

interface Job {
  readonly result: Promise<ImageDiff>
  requestedAtMs: number
}

const maxRemembered = 8
const maxWaitMs = 500
/** A job stops when no page has asked for its result for this long. */
const abandonedAfterMs = 5_000
const pauseMs = 2

/** Compares past images in the background, one pair at a time, and remembers the latest results. */
export class Comparisons {
  readonly #images: PastImages
  readonly #clock: Clock
  readonly #signal: AbortSignal
  readonly #jobs = new Map<string, Job>()
  #running: Promise<unknown> | undefined

  constructor(images: PastImages, clock: Clock, signal: AbortSignal) {
    this.#images = images
    this.#clock = clock
    this.#signal = signal
  }

  /** The difference between two offsets, or undefined if it is not ready yet: ask again. */
  async between(from: number, to: number): Promise<ImageDiff | undefined> {
    const key = `${from} ${to}`
    if (!this.#jobs.has(key) && this.#running !== undefined)
      await within(this.#clock, maxWaitMs, this.#running)
    const job = this.#jobs.get(key) ?? (this.#running === undefined ? this.#start(key, from, to) : undefined)
    if (job === undefined) return undefined
    job.requestedAtMs = this.#clock.now()
    try {
      return await within(this.#clock, maxWaitMs, job.result)
    } catch (cause) {
      this.#jobs.delete(key)
      if (errorCode(cause) !== 'STORE_HISTORY_GONE') throw cause
      throw new ConsoleError('CONSOLE_NOT_FOUND', `Offset ${from} has been compacted.`, { cause })
    }
  }

  #start(key: string, from: number, to: number): Job {
    const pause = async (): Promise<void> => {
      await sleep(this.#clock, pauseMs, this.#signal)
      if (this.#clock.now() - job.requestedAtMs < abandonedAfterMs) return
      this.#jobs.delete(key)
      throw new ConsoleError('CONSOLE_UNAVAILABLE', 'The comparison was abandoned.')
    }
    const job: Job = { result: this.#compare(from, to, pause), requestedAtMs: this.#clock.now() }
    this.#jobs.set(key, job)
    if (this.#jobs.size > maxRemembered) this.#jobs.delete(this.#jobs.keys().next().value!)
    // `between` reports a failure.
    this.#running = job.result.catch(() => undefined).then(() => (this.#running = undefined))
    return job
  }

  async #compare(from: number, to: number, pause: () => Promise<void>): Promise<ImageDiff> {
    const older = await this.#images.advance(this.#images.before(from), from, pause)
    const newer = await this.#images.advance(older, to, pause)
    return diffImages(older.image, newer.image, pause)
  }
}
