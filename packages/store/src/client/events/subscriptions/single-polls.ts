import { raceSignal } from '@quorate/base/internal'
import type { Page, PageRequest } from '../../../protocol/history/pages.ts'
import { type Ask, remotePage } from '../remote-pages.ts'

/** Half of the requests that a TCP connection serves at a time by default, so that commands never wait behind polls. */
const maxPolls = 512
/** Beyond this many, a poll waits only briefly, so that the subscriptions take turns. */
const maxLongPolls = 256
const briefMs = 250

/** Sends each page request of a subscription by itself, to a node that offers no session. */
export class SinglePolls {
  readonly #ask: Ask
  readonly #queue = new Set<() => void>()
  #polls = 0

  constructor(ask: Ask) {
    this.#ask = ask
  }

  /** See `remotePage`. */
  async page(request: PageRequest, signal: AbortSignal | undefined): Promise<Page> {
    signal?.throwIfAborted()
    const { promise, resolve } = Promise.withResolvers<Page>()
    const start = (): void => {
      const waitMs = ++this.#polls > maxLongPolls ? Math.min(request.waitMs, briefMs) : request.waitMs
      // The node holds the request until it responds, even if the subscription has ended.
      resolve(remotePage(this.#ask, { ...request, waitMs }, undefined).finally(() => this.#ended()))
    }
    if (this.#polls < maxPolls) start()
    else this.#queue.add(start)
    try {
      return await raceSignal(promise, signal)
    } finally {
      this.#queue.delete(start)
    }
  }

  #ended(): void {
    this.#polls -= 1
    const [next] = this.#queue
    if (next !== undefined && this.#queue.delete(next)) next()
  }
}
