import type { Cancel, Logger } from '@quorate/base'
import type { CoordinatorLink } from '@quorate/broker'
import { maxHoldMs } from '../transactions/transaction-machine.ts'
import {
  decodePeerRequest,
  decodePeerResponse,
  encodePeerRequest,
  encodePeerResponse,
  type PeerRequest,
  type PeerResponse,
  type PeerType,
} from './peer-messages.ts'

export type PeerHandlers = {
  readonly [Type in PeerType]: (request: PeerRequest<Type>) => Promise<PeerResponse<Type>>
}

const timeoutMs = maxHoldMs + 2_000
/** Twice the size of a partition in a request, which leaves room for the longest transactional id. */
const partitionBytes = 64

/** Sends requests to any broker, this one included, and serves those of the others. */
export class Peers {
  readonly close: Cancel
  readonly #brokerId: number
  readonly #link: CoordinatorLink
  readonly #handlers: PeerHandlers
  readonly #logger: Logger

  constructor(brokerId: number, link: CoordinatorLink, handlers: PeerHandlers, logger: Logger) {
    this.#brokerId = brokerId
    this.#link = link
    this.#handlers = handlers
    this.#logger = logger
    this.close = link.serve(async (bytes) => {
      const { name, body } = decodePeerRequest(bytes)
      return encodePeerResponse(name, await handlers[name](body as never))
    })
  }

  /** The partitions that fit one request. The others get no result, so the caller asks for them when it retries. */
  get maxPartitions(): number {
    return Math.ceil(this.#link.maxBatchBytes / partitionBytes)
  }

  /** @returns undefined if no valid response arrived. The outcome is unknown then */
  async request<Type extends PeerType>(
    brokerId: number,
    name: Type,
    request: PeerRequest<Type>,
  ): Promise<PeerResponse<Type> | undefined> {
    if (brokerId === this.#brokerId) return this.#handlers[name](request)
    try {
      const bytes = await this.#link.request(brokerId, encodePeerRequest(name, request), timeoutMs)
      const response = decodePeerResponse(name, bytes)
      if (response.results.length === request.partitions.length) return response
      throw new Error('the response does not have one result for each partition')
    } catch (err) {
      this.#logger.warn(
        { err, brokerId, request: name },
        'a request for a transaction did not reach another broker',
      )
      return undefined
    }
  }
}
