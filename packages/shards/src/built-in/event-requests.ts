import { type Cancel, sleep } from '@quorate/base'
import { ShardError } from '../errors.ts'
import { blocked, unavailable } from '../leader/leader-ports.ts'
import { maxWaitMs, type Page, type Wanted } from '../protocol/event-apis.ts'
import type { Host } from '../server/extension.ts'
import type { EventFeed } from './event-feed.ts'

/** What a waiting request takes in memory. */
const overheadBytes = { request: 2_048, shard: 128 }
/** The server's time that the parts of a response stand for. So a second has 500 responses, 100,000 stored blocks, or 64 MiB. */
const costMs = { response: 2, storedBlock: 0.01, byte: 1_000 / 2 ** 26 }
/** Several new blocks show that the writers are busy. Each counts as a response, up to this many, so that responses become fewer and larger. */
const maxCountedBlocks = 4
/** An idle server saves up this much. */
const burstMs = 100
/** What a block adds to a response, beside its own bytes. */
const framingBytes = 5

/** One ReadShardEvents. */
export interface EventRequest {
  readonly wanted: readonly Wanted[]
  /** For each of `wanted`, unless this server does not lead it. */
  readonly feeds: readonly (EventFeed | undefined)[]
  readonly waitMs: number
  /** Only a response's first block may exceed it. */
  readonly maxBytes: number
  readonly signal: AbortSignal
  /** Whether its client has yet to read earlier responses. */
  readonly isBlocked: () => boolean
}

/** The requests of subscribers. It responds to one at a time and at a limited rate, so that their number does not slow the writers. */
export class EventRequests {
  readonly #host: Pick<Host, 'clock' | 'limits'>
  /** Those that have news, oldest first. Each builds its response, and resolves with the cost. */
  readonly #due = new Set<() => Promise<number>>()
  #bytes = 0
  #nextTurnMs = -Infinity
  #isServing = false

  constructor(host: Pick<Host, 'clock' | 'limits'>) {
    this.#host = host
  }

  /** @throws SHARD_BUSY, SHARD_UNAVAILABLE */
  async serve(request: EventRequest): Promise<Page[]> {
    const { clock, limits } = this.#host
    const { wanted, feeds, waitMs, signal } = request
    const bytes = overheadBytes.request + wanted.length * overheadBytes.shard
    if (this.#bytes + bytes > limits.subscriberBytes)
      throw new ShardError('SHARD_BUSY', 'too many requests of subscribers are waiting')
    const { promise, resolve, reject } = Promise.withResolvers<Page[]>()
    const turn = async (): Promise<number> => {
      const cost = { ms: costMs.response }
      if (request.isBlocked()) reject(blocked())
      // The subscriber asks again, and finds the next leader if this storage has failed.
      else await this.#pagesOf(request, cost).then(resolve, (error: unknown) => reject(unavailable(error)))
      return cost.ms
    }
    const stopWaiting = (): void => {
      cancel?.()
      for (const feed of feeds) feed?.waiters.delete(wake)
    }
    const wake = (): void => {
      stopWaiting()
      // A longer queue would serve only clients that are about to give up.
      cancel = clock.setTimer(maxWaitMs, () =>
        reject(new ShardError('SHARD_BUSY', 'subscribers ask for more than the server can read and send')),
      )
      this.#due.add(turn)
      if (!this.#isServing) void this.#serveDue()
    }
    const leave = (): void => reject(unavailable(signal.reason))
    let cancel: Cancel | undefined
    if (this.#statesOf(request).some((state) => state !== 'wait')) wake()
    else {
      const pagesNow = (): Page[] => this.#statesOf(request).map((state) => (state === 'check' ? null : []))
      cancel = clock.setTimer(waitMs, () => resolve(pagesNow()))
      for (const feed of feeds) feed!.waiters.add(wake)
    }
    signal.addEventListener('abort', leave)
    this.#bytes += bytes
    try {
      return await promise
    } finally {
      stopWaiting()
      signal.removeEventListener('abort', leave)
      this.#due.delete(turn)
      this.#bytes -= bytes
    }
  }

  async #serveDue(): Promise<void> {
    const { clock } = this.#host
    this.#isServing = true
    for (const turn of this.#due) {
      this.#due.delete(turn)
      this.#nextTurnMs = Math.max(this.#nextTurnMs, clock.now() - burstMs) + (await turn())
      const waitMs = this.#nextTurnMs - clock.now()
      if (waitMs > 0) await sleep(clock, waitMs)
    }
    this.#isServing = false
  }

  #statesOf({ wanted, feeds }: EventRequest): ReturnType<EventFeed['stateOf']>[] {
    const nowMs = this.#host.clock.now()
    return wanted.map((one, index) => feeds[index]?.stateOf(one, nowMs) ?? 'check')
  }

  async #pagesOf(request: EventRequest, cost: { ms: number }): Promise<Page[]> {
    const { clock } = this.#host
    const { maxBytes } = request
    const pages: Page[] = []
    let bytes = 0
    let recentBlocks = 0
    for (const [index, wanted] of request.wanted.entries()) {
      const feed = request.feeds[index]
      // It may have changed during the read of another shard.
      const state = feed?.stateOf(wanted, clock.now()) ?? 'check'
      if (state !== 'news' || bytes >= maxBytes) {
        pages.push(state === 'check' ? null : [])
        continue
      }
      let blocks = feed!.read(wanted[1])
      if (Array.isArray(blocks)) recentBlocks += blocks.length
      else cost.ms += (blocks = await blocks).length * costMs.storedBlock
      let count = 0
      for (const { length } of blocks) {
        // One block fits a frame, but a second one may not.
        const isFirst = bytes === 0
        bytes += framingBytes + length
        if (bytes > maxBytes && !isFirst) break
        cost.ms += length * costMs.byte
        count += 1
      }
      // The replica has been removed.
      pages.push(blocks.length === 0 ? null : blocks.slice(0, count))
    }
    if (recentBlocks > 1) cost.ms += (Math.min(recentBlocks, maxCountedBlocks) - 1) * costMs.response
    return pages
  }
}
