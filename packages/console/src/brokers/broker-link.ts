import { errorCode } from '@quorate/base'
import type { ReplicasHealth } from '@quorate/broker'
import { storageApis } from '@quorate/broker/internal'
import type { ControllerImage } from '@quorate/controller'
import { ConsoleError } from '@quorate/monitor/internal'
import type { Api, RpcClient } from '@quorate/transport'
import type { Addressed } from './apis.ts'

/** Creates a client with this node's transport and credentials. With the port -1, `host` is the whole address. */
export type Connect = (address: { readonly host: string; readonly port: number }) => RpcClient

/** Short, so that a page with an unreachable broker still updates. */
const timeoutMs = 2_000

const causes: Readonly<Record<string, string>> = {
  RPC_UNKNOWN_API: 'has no "kafka" section',
  RPC_UNSUPPORTED_VERSION: 'runs another release than this node',
}

/** Sends requests to brokers, including the one on this node. It connects on first use. */
export class BrokerLink {
  readonly #store: { readonly image: ControllerImage }
  readonly #connect: Connect
  readonly #clients = new Map<number, { readonly address: string; readonly client: RpcClient }>()
  #isClosed = false

  constructor(store: { readonly image: ControllerImage }, connect: Connect) {
    this.#store = store
    this.#connect = connect
  }

  /** @throws CONSOLE_UNAVAILABLE */
  async request<Request, Response>(
    brokerId: number,
    api: Api<Addressed<Request>, Response>,
    body: Request,
  ): Promise<Response> {
    try {
      const client = await this.#clientOf(brokerId)
      return await client.request(api, { clusterId: this.#store.image.clusterId, body }, { timeoutMs })
    } catch (cause) {
      const code = errorCode(cause)
      if (code === undefined || cause instanceof ConsoleError) throw cause
      // The broker's own message could name a resource that the viewer may not see.
      const what = causes[code] ?? `is unavailable (${code})`
      throw new ConsoleError('CONSOLE_UNAVAILABLE', `Broker ${brokerId} ${what}.`, { cause })
    }
  }

  /** The responses of the brokers that are available. Each of the others adds to `warnings`. */
  async requestEach<Request, Response>(
    brokerIds: Iterable<number>,
    api: Api<Addressed<Request>, Response>,
    bodyOf: (brokerId: number) => Request,
    warnings: Set<string>,
  ): Promise<(readonly [brokerId: number, Response])[]> {
    const ask = async (id: number) => {
      try {
        return [[id, await this.request(id, api, bodyOf(id))] as const]
      } catch (error) {
        if (!(error instanceof ConsoleError)) throw error
        warnings.add(error.message)
        return []
      }
    }
    return (await Promise.all(Array.from(brokerIds, ask))).flat()
  }

  /** The health of a broker's storage; `undefined` if it has none or does not respond, which other parts of a page show. */
  async health(brokerId: number): Promise<ReplicasHealth | undefined> {
    try {
      const health = await (await this.#clientOf(brokerId)).request(storageApis.health, {}, { timeoutMs })
      return health.brokerId === brokerId ? health : undefined
    } catch (error) {
      if (errorCode(error) === undefined) throw error
      return undefined
    }
  }

  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all(Array.from(this.#clients.values(), ({ client }) => client.close()))
  }

  async #clientOf(brokerId: number): Promise<RpcClient> {
    const [endPoint] = this.#store.image.brokers.get(brokerId)?.endPoints ?? []
    if (endPoint === undefined || this.#isClosed)
      throw new ConsoleError('CONSOLE_UNAVAILABLE', `Broker ${brokerId} is unavailable.`)
    const address = `${endPoint.host} ${endPoint.port}`
    const known = this.#clients.get(brokerId)
    if (known?.address === address) return known.client
    const client = this.#connect(endPoint)
    this.#clients.set(brokerId, { address, client })
    await known?.client.close()
    return client
  }
}
