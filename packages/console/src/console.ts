import {
  type Cancel,
  type Clock,
  errorCode,
  limitRepeats,
  type Logger,
  silentLogger,
  systemClock,
} from '@quorate/base'
import type { Controller } from '@quorate/controller'
import type { Store } from '@quorate/store'
import { page } from './assets.ts'
import { BrokerLink, type Connect } from './brokers/broker-link.ts'
import { ConsoleError } from './errors.ts'
import { event, LiveUpdates, tickMs } from './live.ts'
import { Comparisons } from './metadata/comparisons.ts'
import { PastImages } from './metadata/past-images.ts'
import { QuorumSampler } from './metadata/quorum-sampler.ts'
import { type ConsoleReply, reply } from './reply.ts'
import type { Viewer } from './viewer.ts'
import { prepare } from './views/prepare.ts'
import type { Sources } from './views/view.ts'

/** Options of {@link openConsole}. */
export interface ConsoleOptions {
  /** This node's replica of the metadata. It must be a member or an observer of the quorum. */
  readonly store: Store<Controller>
  /** Connects to the first end point of a broker, which must serve `consoleHandlers`. */
  readonly connect: Connect
  /** Milliseconds without a fetch after which a node is shown as unreachable. @default 3_000 */
  readonly unreachableAfterMs?: number
  /** @default systemClock */
  readonly clock?: Clock
  /** @default silentLogger */
  readonly logger?: Logger
}

/** An authenticated GET request. */
export interface ConsoleRequest {
  /** The path and the query string. */
  readonly url: string
  /** Whether the client accepts `text/event-stream`, and so wants updates: every second, or less often on a busy node. */
  readonly isLive: boolean
  readonly viewer: Viewer
}

/** The console of one node. */
export interface WebConsole extends AsyncDisposable {
  /** Serves `/` and `/api/...`. It never rejects: a failure is a response with a CONSOLE code. */
  respond(request: ConsoleRequest): Promise<ConsoleReply>
  /** Ends the streams and closes the connections to brokers. Idempotent. */
  close(): Promise<void>
}

interface Outcome {
  readonly status: number
  readonly json: string
}

/** Requests other than streams that may run at once. */
const maxRunning = 32

/** Starts sampling the quorum's lag, and keeping images for comparisons. */
export function openConsole(options: ConsoleOptions): WebConsole {
  return new NodeConsole(options)
}

class NodeConsole implements WebConsole {
  readonly #sources: Sources
  readonly #clock: Clock
  readonly #logger: Logger
  readonly #live: LiveUpdates
  readonly #closing = new AbortController()
  #cancelTick: Cancel | undefined
  #running = 0

  constructor(options: ConsoleOptions) {
    const { store, connect, unreachableAfterMs = 3_000, clock = systemClock } = options
    const logger = limitRepeats(options.logger ?? silentLogger, clock)
    const images = new PastImages(store, logger)
    this.#clock = clock
    this.#live = new LiveUpdates(clock)
    this.#logger = logger
    this.#sources = {
      store,
      images,
      brokers: new BrokerLink(store, connect),
      quorum: new QuorumSampler({ store, clock, logger, unreachableAfterMs }),
      comparisons: new Comparisons(images, clock, this.#closing.signal),
    }
    this.#tick()
  }

  async respond(request: ConsoleRequest): Promise<ConsoleReply> {
    const { url, isLive, viewer } = request
    if (url.split('?')[0] === '/') return reply('text/html', page)
    const isBusy = isLive ? this.#live.isFull : this.#running >= maxRunning
    if (isBusy || this.#closing.signal.aborted) {
      const message = 'This node has too many open pages, or is stopping. Close some, or use another node.'
      const { status, json } = this.#failure(new ConsoleError('CONSOLE_UNAVAILABLE', message))
      // A browser cannot read the body of a failed stream.
      return isLive ? reply('text/event-stream', event(json)) : reply('application/json', json, status)
    }
    if (isLive) {
      const { nodeId } = this.#sources.store.members.view()
      const first = JSON.stringify({ session: { nodeId, principal: viewer.principal ?? null } })
      const updates = this.#live.stream(first, async () => (await this.#read(request)).json)
      return reply('text/event-stream', updates)
    }
    this.#running += 1
    const { status, json } = await this.#read(request).finally(() => (this.#running -= 1))
    return reply('application/json', json, status)
  }

  close(): Promise<void> {
    this.#closing.abort(new ConsoleError('CONSOLE_UNAVAILABLE', 'This node is stopping.'))
    this.#cancelTick?.()
    this.#live.close()
    return this.#sources.brokers.close()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #read({ url, isLive, viewer }: ConsoleRequest): Promise<Outcome> {
    try {
      const { key, read } = prepare(url, viewer, this.#sources)
      const compute = async () => ({ status: 200, json: JSON.stringify({ data: await read() }) })
      return await (isLive ? this.#live.shared(key, compute) : compute())
    } catch (error) {
      if (errorCode(error) === 'CONSOLE_FORBIDDEN') {
        const { principal, host } = viewer
        this.#logger.warn({ principal, host, url }, 'denied a console request')
      }
      return this.#failure(error)
    }
  }

  #failure(error: unknown): Outcome {
    if (error instanceof ConsoleError)
      return {
        status: error.status,
        json: JSON.stringify({ error: { code: error.code, message: error.message } }),
      }
    if (!this.#closing.signal.aborted) this.#logger.error({ err: error }, 'a console request failed')
    return this.#failure(new ConsoleError('CONSOLE_UNAVAILABLE', "The request failed. See this node's log."))
  }

  #tick(): void {
    this.#cancelTick = this.#clock.setTimer(tickMs, () => this.#tick())
    try {
      this.#sources.images.sample()
      this.#sources.quorum.sample()
    } catch (err) {
      this.#logger.warn({ err }, 'the console cannot sample the metadata')
    }
    this.#live.tick()
  }
}
