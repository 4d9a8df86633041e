import type { Clock } from '@quorate/base'
import type { NodeId, RaftRequest, RaftResponse } from '../messages.ts'
import { DeliveryError, type RaftRequestHandler, type RaftTransport } from '../ports.ts'

/** An in-process network of Raft nodes that can be partitioned. */
export class MemoryNetwork {
  readonly #clock: Clock
  readonly #handlers = new Map<NodeId, RaftRequestHandler>()
  readonly #isolated = new Set<NodeId>()

  /** @param clock - measures request timeouts */
  constructor(clock: Clock) {
    this.#clock = clock
  }

  /** The transport of node `id`. */
  transport(id: NodeId): RaftTransport {
    const transport: RaftTransport = {
      request: (to, request, { timeoutMs }) => this.#send(id, to, request, timeoutMs),
      serve: (handler) => {
        this.#handlers.set(id, handler)
        return () => {
          if (this.#handlers.get(id) === handler) this.#handlers.delete(id)
        }
      },
    }
    // The flags are not enumerable, because a wrapper that spreads this object may refuse their fields.
    return Object.defineProperties(transport, {
      carriesReadVoter: { value: true },
      carriesFetchStreams: { value: true },
    })
  }

  /** Silently drops all messages to and from node `id`, so requests time out. */
  isolate(id: NodeId): void {
    this.#isolated.add(id)
  }

  /** Ends the isolation of node `id`. */
  reconnect(id: NodeId): void {
    this.#isolated.delete(id)
  }

  #send(from: NodeId, to: NodeId, request: RaftRequest, timeoutMs: number): Promise<RaftResponse> {
    const { promise, resolve, reject } = Promise.withResolvers<RaftResponse>()
    const isCut = (): boolean => this.#isolated.has(from) || this.#isolated.has(to)
    const cancel = this.#clock.setTimer(timeoutMs, () =>
      reject(new DeliveryError('timeout', `node ${to} did not respond within ${timeoutMs} ms`)),
    )
    if (isCut()) return promise
    const handler = this.#handlers.get(to)
    if (handler === undefined) {
      cancel()
      reject(new DeliveryError('refused', `node ${to} is not running`))
      return promise
    }
    void handler(request).then((response) => {
      if (isCut()) return
      cancel()
      resolve(response)
    })
    return promise
  }
}
