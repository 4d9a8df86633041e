import type { Cancel } from '@quorate/base'
import { type Api, type BodyCodec, defineApi, RpcError } from '@quorate/transport'
import type { CoordinatorLink } from '../replicas/coordinator-link.ts'
import { PeerClients, type PeerClientsOptions } from './peer-clients.ts'

type Handler = (request: Uint8Array) => Promise<Uint8Array>

const bytes: BodyCodec<Uint8Array> = {
  byteLength: ({ length }) => length,
  write: (body, into, at) => into.set(body, at),
  // The transport may reuse its buffer.
  read: (body) => new Uint8Array(body),
}

export const coordinatorApi: Api<Uint8Array, Uint8Array> = defineApi({
  key: 1_035,
  name: 'coordinator-request',
  versions: [{ request: bytes, response: bytes }],
})

/** Has its own connections, so that a marker never waits for a replica fetch of several megabytes. */
export class Coordinators implements CoordinatorLink {
  readonly maxBatchBytes: number
  readonly #clients: PeerClients
  #handler: Handler | undefined
  #isClosed = false

  constructor(options: PeerClientsOptions, maxBatchBytes: number) {
    this.maxBatchBytes = maxBatchBytes
    this.#clients = new PeerClients(options)
  }

  static async receive(link: CoordinatorLink | undefined, request: Uint8Array): Promise<Uint8Array> {
    const handler = link !== undefined && #handler in link ? link.#handler : undefined
    if (handler === undefined) throw notServing('no coordinator is running at this address')
    return handler(request)
  }

  serve(handler: Handler): Cancel {
    this.#handler = handler
    return () => {
      if (this.#handler === handler) this.#handler = undefined
    }
  }

  async request(brokerId: number, request: Uint8Array, timeoutMs: number): Promise<Uint8Array> {
    if (this.#isClosed) throw notServing('the broker has stopped')
    return this.#clients.of(brokerId).request(coordinatorApi, request, { timeoutMs })
  }

  close(): Promise<void> {
    this.#isClosed = true
    return this.#clients.close()
  }
}

function notServing(message: string): RpcError {
  return new RpcError('BROKER_NOT_SERVING', message, {}, { retriable: true })
}
