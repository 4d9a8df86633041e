import type { Clock } from '@quorate/base'
import type { FetchRequest, NodeId, RaftResponse } from '../../messages.ts'
import type { CoreLoop } from '../core-loop.ts'
import { FetchWindow, type SentFetch } from './fetch-window.ts'

type Send = (request: FetchRequest) => Promise<RaftResponse>

interface Stream {
  readonly window: FetchWindow
  /** The core's latest fetch in it. A stream that was replaced still completes that fetch. */
  asked: PromiseWithResolvers<RaftResponse>
}

/** Connects a voter's {@link FetchWindow} to the transport, and begins a new one when the last cannot continue. */
export class PipelinedFetches {
  readonly #clock: Clock
  readonly #loop: CoreLoop
  #lastId = 0
  #stream: Stream | undefined

  constructor(clock: Clock, loop: CoreLoop) {
    this.#clock = clock
    this.#loop = loop
  }

  /** Sends the core's fetch, and resolves with a response that fits it. */
  fetch(to: NodeId, request: FetchRequest, send: Send): Promise<RaftResponse> {
    const { maxWaitMs, attachment, batchPosition = 0 } = request
    const needsOwnResponse = maxWaitMs === 0 || attachment !== undefined || batchPosition > 0
    if (needsOwnResponse || !this.#loop.core.isVoter) {
      this.#stream = undefined
      return send(request)
    }
    const asked = Promise.withResolvers<RaftResponse>()
    if (this.#stream?.window.isContinuedBy(to, request) === true) this.#stream.asked = asked
    else {
      this.#lastId += 1
      this.#stream = { window: new FetchWindow(this.#lastId, to, request), asked }
    }
    const stream = this.#stream
    for (const sent of stream.window.fetch(request, this.#clock.now())) this.#send(stream, sent, send)
    this.#settle(stream)
    return asked.promise
  }

  #send(stream: Stream, sent: SentFetch, send: Send): void {
    send(sent.request).then(
      (response) => {
        stream.window.received(sent, response, this.#clock.now())
        this.#settle(stream)
      },
      (error: unknown) => {
        stream.window.failed(error)
        this.#settle(stream)
      },
    )
  }

  #settle({ window, asked }: Stream): void {
    try {
      const outcome = window.take()
      if (outcome === undefined) return
      if ('error' in outcome) asked.reject(outcome.error)
      else asked.resolve(outcome.response)
    } catch (error) {
      this.#loop.fail(error as Error)
    }
  }
}
