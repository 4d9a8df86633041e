import { type CancelSignal, type Clock, fields, type Random } from '@quorate/base'
import type { NodeId } from '@quorate/raft'
import { defineApi, handle, type RpcClient, rpcClient, serveRpc, type Transport } from '@quorate/transport'
import { loopback } from './loopback.ts'

const address = 'peer'
const carry = defineApi({
  key: 1_000,
  name: 'carry',
  versions: [{ request: fields({}), response: fields({}) }],
})

/**
 * The connections between processes, each kept by the real RPC client. A request enters the network only after that client has
 * carried it, so a connection that has fallen silent loses every request until the client replaces it.
 */
export class Connections {
  readonly #transport = loopback()
  readonly #random: Random
  readonly #silenceTimeoutMs: number
  /** By the clock of the process, and by peer. */
  readonly #clients = new WeakMap<Clock, Map<NodeId, RpcClient>>()
  #open: { isSilent: boolean }[] = []

  private constructor(random: Random, silenceTimeoutMs: number) {
    this.#random = random
    this.#silenceTimeoutMs = silenceTimeoutMs
  }

  static async open(random: Random, silenceTimeoutMs: number): Promise<Connections> {
    const connections = new Connections(random, silenceTimeoutMs)
    await serveRpc({ transport: connections.#transport, address, handlers: [handle(carry, () => ({}))] })
    return connections
  }

  /** Nothing arrives any more on the connections that are open now, and none of them closes. @returns their number */
  silence(): number {
    const open = this.#open.splice(0)
    for (const connection of open) connection.isSilent = true
    return open.length
  }

  /** @returns whether the connection of the process with `clock` has carried a request to `to` */
  carry(clock: Clock, to: NodeId, timeoutMs: number): Promise<boolean> {
    const clients = this.#clients.getOrInsertComputed(clock, () => new Map())
    const client = clients.getOrInsertComputed(to, () => this.#newClient(clock))
    return client.request(carry, {}, { timeoutMs }).then(
      () => true,
      () => false,
    )
  }

  #newClient(clock: Clock): RpcClient {
    const connect: Transport['connect'] = async () => {
      const [connection, state] = [await this.#transport.connect(address), { isSilent: false }]
      this.#open.push(state)
      return {
        ...connection,
        request: (frame, options) =>
          state.isSilent ? unanswered(options?.signal) : connection.request(frame, options),
      }
    }
    const [transport, random] = [{ ...this.#transport, connect }, this.#random]
    return rpcClient({ transport, address, clock, random, silenceTimeoutMs: this.#silenceTimeoutMs })
  }
}

function unanswered(signal: CancelSignal | undefined): Promise<never> {
  return new Promise((_, reject) =>
    signal?.addEventListener('abort', () => reject(signal.reason), { once: true }),
  )
}
