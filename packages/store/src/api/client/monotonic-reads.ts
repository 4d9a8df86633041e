import type { Logger } from '@quorate/base'
import type { Address } from '@quorate/transport'
import { decodeRead } from '../../protocol/messages/read-message.ts'
import type { SteadyNode } from './steady-node.ts'

/** Dependencies of {@link MonotonicReads}. */
export interface MonotonicReadsOptions {
  /** The node at `address` lacks an offset that the client has read. */
  readonly onBehind: (address: Address) => void
  readonly logger: Logger
}

/**
 * Keeps a client's reads from going back while any reachable node is current. The client's writes do not count, or its reads would
 * leave every follower.
 */
export class MonotonicReads {
  readonly #options: MonotonicReadsOptions
  #offset = 0

  constructor(options: MonotonicReadsOptions) {
    this.#options = options
  }

  /** The highest offset that a read has returned, since reads last went back. */
  get offset(): number {
    return this.#offset
  }

  /** Reads from a node that has every offset which was read before the call. If none has, it warns and takes the newest. */
  async read(node: SteadyNode<Address>, message: Uint8Array): Promise<Uint8Array> {
    const { onBehind, logger } = this.#options
    const before = this.#offset
    // Another read may lower the mark meanwhile.
    const least = (): number => Math.min(before, this.#offset)
    const response = await node.ask(message, undefined, (answer, address) => {
      const lag = least() - (offsetOf(answer) ?? Infinity)
      if (lag > 0) onBehind(address)
      return lag
    })
    const offset = offsetOf(response) ?? this.#offset
    const goesBack = offset < least()
    if (goesBack)
      logger.warn(
        { code: 'STORE_NODE_BEHIND', offset, readOffset: least() },
        'every reachable node is behind an earlier read of this client, so its reads go back',
      )
    if (goesBack || offset > this.#offset) this.#offset = offset
    return response
  }

  /** The client has moved to another store, which has other offsets. */
  reset(): void {
    this.#offset = 0
  }
}

/** A failure that does not depend on the state has none. @throws RangeError if the node cannot authorize the read yet */
function offsetOf(response: Uint8Array): number | undefined {
  return decodeRead(response).offset
}
