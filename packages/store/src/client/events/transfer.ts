import { type Clock, errorCode, type Logger } from '@quorate/base'
import { TransferPace } from '@quorate/base/internal'
import { StoreError } from '../../errors.ts'
import { decodeSlice, encodeRest, type Slice, withSize } from '../../protocol/messages/sized-read.ts'
import type { Ask } from './remote-pages.ts'

/** Dependencies of a {@link Transfer}. */
export interface TransferOptions {
  /** Sends a message to a node. After a timeout, the `cause` of its error is RPC_TIMEOUT. */
  readonly ask: (message: Uint8Array, timeoutMs: number) => Promise<Uint8Array>
  /** Milliseconds that one request waits for its response. A long poll may use half of them. */
  readonly timeoutMs: number
  readonly clock: Clock
  readonly logger: Logger
}

const maxBytes = 4_194_304
const minBytes = 2_048
const maxAttempts = 8
/** A response that was given up still occupies the link, so a request is repeated until the node has been silent for this many timeouts. */
const silentTimeouts = 2.5
/** Responses queue behind each other, so each group of this many concurrent reads adds a timeout. */
const readsPerTimeout = 8
const maxTimeouts = 8

/** Carries the reads of this process to other nodes, in responses that its link delivers in time. See `SizedReads`. */
export class Transfer {
  readonly #options: TransferOptions
  readonly #pace: TransferPace
  /** The requests in flight that are no long polls. They share the size that the pace allows. */
  #reads = 0
  #heardMs = -Infinity

  constructor(options: TransferOptions) {
    this.#options = options
    this.#pace = new TransferPace({ maxBytes, timeoutMs: options.timeoutMs / 2 })
  }

  /** Sends a read that may be repeated. After a timeout, it asks for less. */
  readonly read: Ask = (message) => this.#whole(() => this.#repeated(message))

  /** Sends a long poll, or another read whose caller handles a timeout itself. */
  readonly once: Ask = (message) => this.#whole(() => this.#request(message, this.#reads + 1))

  async #whole(request: () => Promise<Slice>): Promise<Uint8Array> {
    for (let attempt = 1; attempt <= maxAttempts; attempt++) {
      const response = await this.#withRest(await request())
      if (response !== undefined) return response
      this.#options.logger.warn({ attempt }, 'a node has dropped the rest of a response; reading it again')
    }
    throw new StoreError('STORE_UNREACHABLE', 'no node holds a large response until it has arrived')
  }

  /** @returns undefined if the node that responds does not hold the rest */
  async #withRest({ id, totalBytes, bytes }: Slice): Promise<Uint8Array | undefined> {
    const parts = [bytes]
    for (let from = bytes.length; from < totalBytes; from += parts.at(-1)!.length) {
      const next = await this.#repeated(encodeRest(id, from))
      if (next.totalBytes !== totalBytes || next.bytes.length === 0) return undefined
      parts.push(next.bytes)
    }
    return parts.length === 1 ? bytes : Buffer.concat(parts)
  }

  async #repeated(message: Uint8Array): Promise<Slice> {
    const { clock, timeoutMs, logger } = this.#options
    const beganMs = clock.now()
    for (let attempt = 1; ; attempt++) {
      const share = ++this.#reads
      const wasLarge = this.#sizeOf(share) > 2 * minBytes
      try {
        return await this.#request(message, share)
      } catch (err) {
        const isSilent = clock.now() - Math.max(beganMs, this.#heardMs) > silentTimeouts * timeoutMs
        if (!isTimeout(err) || attempt === maxAttempts || (isSilent && !wasLarge)) throw err
        logger.warn({ err }, 'a read got no response in time; asking for less')
      } finally {
        this.#reads -= 1
      }
    }
  }

  /** @param share - the number of requests that share the link, with this one */
  async #request(message: Uint8Array, share: number): Promise<Slice> {
    const { ask, clock, timeoutMs } = this.#options
    const timeouts = Math.min(maxTimeouts, Math.ceil(share / readsPerTimeout))
    const sentMs = clock.now()
    try {
      const response = await ask(withSize(message, this.#sizeOf(share)), timeouts * timeoutMs)
      this.#heardMs = clock.now()
      const slice = decodeSlice(response)
      this.#pace.received(share * response.length, Math.max(0, this.#heardMs - sentMs - slice.heldMs))
      return slice
    } catch (error) {
      if (isTimeout(error)) this.#pace.timedOut()
      throw error
    }
  }

  #sizeOf(share: number): number {
    return Math.max(minBytes, Math.floor(this.#pace.maxBytes / share))
  }
}

function isTimeout(error: unknown): boolean {
  return errorCode((error as Error | undefined)?.cause) === 'RPC_TIMEOUT'
}
