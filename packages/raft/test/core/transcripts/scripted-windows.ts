import type { Effect } from '../../../src/core/effects.ts'
import type { BatchesSent, Event } from '../../../src/core/events.ts'
import { FetchWindow, type SentFetch } from '../../../src/driver/peers/fetch-window.ts'
import type { DeliveryFailure } from '../../../src/ports.ts'
import type { CoreHarness } from '../harness.ts'

interface Stream {
  readonly window: FetchWindow
  /** Of the core's fetch. */
  correlationId: number
}

/** Puts a `FetchWindow` between a core and the scripted network, as `PipelinedFetches` does with promises. */
export class ScriptedWindows {
  /** By correlation ids that are negative, unlike the core's. */
  readonly #sent = new Map<number, { readonly stream: Stream; readonly fetch: SentFetch }>()
  #stream: Stream | undefined
  #lastId = 0

  step(node: CoreHarness, event: Event | BatchesSent): Effect[] {
    const sent = 'correlationId' in event ? this.#sent.get(event.correlationId) : undefined
    if (sent === undefined) return node.step(event).flatMap((effect) => this.#perform(node, effect))
    if (event.type === 'response') sent.stream.window.received(sent.fetch, event.response, node.nowMs)
    if (event.type === 'failure') sent.stream.window.failed(event.reason)
    return this.#settle(node, sent.stream)
  }

  #perform(node: CoreHarness, effect: Effect): Effect[] {
    if (effect.type !== 'request' || effect.request.type !== 'fetch') return [effect]
    const { to, request, correlationId } = effect
    if (this.#stream?.window.isContinuedBy(to, request) === true) this.#stream.correlationId = correlationId
    else this.#stream = { window: new FetchWindow(++this.#lastId, to, request), correlationId }
    const stream = this.#stream
    const fetches = stream.window.fetch(request, node.nowMs).map((fetch) => {
      const id = -1 - this.#sent.size
      this.#sent.set(id, { stream, fetch })
      return Object.assign({}, effect, { correlationId: id, request: fetch.request })
    })
    return [...fetches, ...this.#settle(node, stream)]
  }

  #settle(node: CoreHarness, { window, correlationId }: Stream): Effect[] {
    const outcome = window.take()
    if (outcome === undefined) return []
    if ('response' in outcome) return this.step(node, { type: 'response', correlationId, ...outcome })
    return this.step(node, { type: 'failure', correlationId, reason: outcome.error as DeliveryFailure })
  }
}
