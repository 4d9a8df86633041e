import type { Clock } from '@quorate/base'
import type { SeededRandom } from '@quorate/base/testing'
import type { Bucket } from '@quorate/store'

/** A bucket over `objects`, each of whose requests goes through `send`. */
export function bucketOf(
  objects: Map<string, Uint8Array>,
  send: <Result>(request: () => Result) => Promise<Result>,
  onStored?: (name: string) => void,
): Bucket {
  const about = <Result>(name: string, request: () => Result): Promise<Result> =>
    validName.test(name) ? send(request) : Promise.reject(invalid(name))
  return {
    put(name, given) {
      // The caller may reuse its buffer before the request arrives.
      const bytes = new Uint8Array(given)
      return about(name, () => {
        objects.set(name, bytes)
        onStored?.(name)
      })
    },
    get: (name) => about(name, () => objects.get(name)),
    delete: (name) => about(name, () => void objects.delete(name)),
    async *list(folder, { after = '' } = {}) {
      if (!validName.test(folder.slice(0, -1))) throw invalid(folder)
      for (let last = after; ;) {
        const isNext = (name: string): boolean => name.startsWith(folder) && name > last
        const page = await send(() => [...objects.keys()].filter(isNext).toSorted().slice(0, pageNames))
        yield* page
        if (page.length < pageNames) return
        last = page.at(-1)!
      }
    },
  }
}

const pageNames = 20

/** What `directoryBucket` and `s3Bucket` accept. */
const validName = /^[a-z0-9-]+(?:\/[a-z0-9-]+)*$/

function invalid(name: string): TypeError {
  return new TypeError(`${JSON.stringify(name)} is not a valid name`)
}

/** An object store that fails, delays and repeats requests, and is sometimes away. */
export class SimulatedBucket {
  readonly objects = new Map<string, Uint8Array>()
  /** Every name that it has had. */
  readonly everStored = new Set<string>()
  hasFaults = true
  /** The requests that have failed or were repeated. */
  faults = 0
  readonly #random: SeededRandom
  readonly #nowMs: () => number
  readonly #faultRate: number
  #awayUntilMs = 0
  /** Requests that take effect once more, or for the first time although they have failed, before the next request after that time. */
  #late: { readonly atMs: number; readonly request: () => unknown }[] = []

  constructor(random: SeededRandom, nowMs: () => number) {
    this.#random = random
    this.#nowMs = nowMs
    this.#faultRate = random.pick([0.002, 0.02, 0.08])
  }

  /** Refuses every request for that long, unless its faults end before. */
  goAway(forMs: number): void {
    this.#awayUntilMs = this.#nowMs() + forMs
  }

  /** The bucket as one process reaches it. */
  on(clock: Clock): Bucket {
    return bucketOf(
      this.objects,
      (request) => this.#send(clock, request),
      (name) => this.everStored.add(name),
    )
  }

  #send<Result>(clock: Clock, request: () => Result): Promise<Result> {
    const random = this.#random
    const isFaulty = this.hasFaults && random.chance(this.#faultRate)
    const fault = isFaulty
      ? random.pick(['refused', 'refused', 'unanswered', 'late', 'repeated', 'slow', 'away'] as const)
      : undefined
    this.faults += Number(isFaulty)
    return new Promise((resolve, reject) =>
      clock.setTimer(random.between(0, fault === 'slow' ? 5_000 : 20), () => {
        const nowMs = this.#nowMs()
        const late = this.#late.filter(({ atMs }) => atMs <= nowMs)
        this.#late = this.#late.filter(({ atMs }) => atMs > nowMs)
        for (const each of late) each.request()
        if (fault === 'away') this.#awayUntilMs = nowMs + random.pick([1_000, 5_000, 30_000])
        if (fault === 'late' || fault === 'repeated')
          this.#late.push({ atMs: nowMs + random.between(0, 5_000), request })
        if (fault === 'refused' || fault === 'late' || (this.hasFaults && nowMs < this.#awayUntilMs))
          return reject(new Error('refused'))
        const result = request()
        if (fault === 'unanswered') reject(new Error('the response was lost'))
        else resolve(result)
      }),
    )
  }
}
