import { errorCode, type Logger, sleep } from '@quorate/base'
import { limitRepeats } from '@quorate/base/internal'
import type { Broker, EndPoint } from '@quorate/broker'
import type { Controller } from '@quorate/controller'
import { type HandledApi, type RpcContext, RpcError } from '@quorate/transport'
import { featuresOf } from './cluster/features.ts'
import { type GroupReader, groupReader } from './coordinator/group-reader.ts'
import { withFaults } from './faults.ts'
import { handlers } from './handlers/all-handlers.ts'
import { ClientCall } from './handlers/client-call.ts'
import type { Call, Handler, Services } from './handlers/handler.ts'
import { clientLimits } from './listener/client-limits.ts'
import { bind, type Header } from './listener/kafka-api.ts'
import { type Listener, openListener } from './listener/listener.ts'
import { type KafkaServerOptions, type ParsedOptions, parseOptions } from './options.ts'
import { ClientAccess } from './security/access.ts'
import { startServices, stopServices } from './services.ts'
import { type KafkaTraffic, Traffic } from './traffic.ts'

/** The Kafka listeners of one broker. */
export interface KafkaServer extends AsyncDisposable {
  /** The listeners' addresses, in their order. Add them to the `endPoints` of `openBroker`, so that other brokers advertise them. */
  readonly endPoints: readonly Required<EndPoint>[]
  /** The groups that this broker coordinates; undefined before `serve`. */
  readonly groups: GroupReader | undefined
  /** Live counters of requests and record bytes. */
  readonly traffic: KafkaTraffic
  /** The number of transactional ids that this broker coordinates. */
  readonly transactionalIds: number
  /** The number of consumers' fetch sessions on this broker. */
  readonly fetchSessions: number
  /** The partitions in those sessions, which `maxFetchSessionPartitions` limits. */
  readonly fetchSessionPartitions: number
  /**
   * Starts serving clients. While the broker is fenced, a request closes its connection, so that the client tries another broker.
   *
   * @throws TypeError if the broker was opened without `replication`, or if the server has a broker already
   */
  serve(broker: Broker): void
  /** Stops the coordinators and the listeners. Unless `drain` is false, running requests get a second to finish. Idempotent. */
  close(options?: { readonly drain?: boolean }): Promise<void>
}

/** A request that arrives during startup waits this long for the broker to be unfenced. */
const startupWaitMs = 5_000
const startupPollMs = 20
const drainTimeoutMs = 1_000

/**
 * Binds Kafka listeners. This comes before `openBroker`, which registers their ports; then call {@link KafkaServer.serve}.
 *
 * @throws TypeError for invalid options; TRANSPORT_ADDRESS_IN_USE, TRANSPORT_ADDRESS_INVALID. Nothing is left open then
 */
export async function openKafkaServer<D extends Controller = Controller>(
  options: KafkaServerOptions<D>,
): Promise<KafkaServer> {
  const server = new Server(parseOptions(options))
  try {
    await server.listen()
    return server
  } catch (error) {
    await server.close({ drain: false })
    throw error
  }
}

class Server implements KafkaServer {
  readonly traffic = new Traffic()
  readonly #options: ParsedOptions
  /** For messages that clients can cause at will. */
  readonly #logger: Logger
  readonly #listeners: Listener[] = []
  #services: Services | undefined
  #hasServed = false

  constructor(options: ParsedOptions) {
    this.#options = options
    this.#logger = limitRepeats(options.logger, options.clock)
  }

  get endPoints(): readonly Required<EndPoint>[] {
    return this.#listeners.map(({ endPoint }) => endPoint)
  }

  get groups(): GroupReader | undefined {
    return this.#services && groupReader(this.#services.groups)
  }

  get transactionalIds(): number {
    return this.#services?.transactions.idCount ?? 0
  }

  get fetchSessions(): number {
    return this.#services?.fetchSessions.count ?? 0
  }

  get fetchSessionPartitions(): number {
    return this.#services?.fetchSessions.partitionCount ?? 0
  }

  async listen(): Promise<void> {
    const { listeners, store, faults, clock } = this.#options
    const limits = clientLimits({
      ...this.#options,
      broker: () => this.#services?.broker,
      logger: this.#logger,
    })
    const shared = { features: () => featuresOf(store), limits, clock, logger: this.#logger }
    for (const listener of listeners) {
      const bound = handlers.map((handler) =>
        this.#bind(faults ? withFaults(handler, faults) : handler, listener.name),
      )
      this.#listeners.push(await openListener(listener, { ...shared, handlers: bound }))
    }
  }

  serve(broker: Broker): void {
    if (broker.replicas === undefined)
      throw new TypeError('serve: the broker must be opened with `replication`')
    if (this.#services !== undefined) throw new TypeError('serve: this server has a broker already')
    this.#services = startServices({
      ...this.#options,
      broker,
      replicas: broker.replicas,
      traffic: this.traffic,
      logger: this.#logger,
    })
  }

  async close({ drain = true }: { readonly drain?: boolean } = {}): Promise<void> {
    if (this.#services !== undefined) stopServices(this.#services)
    const deadline = new AbortController()
    const cancel = this.#options.clock.setTimer(drainTimeoutMs, () => deadline.abort())
    const { signal } = deadline
    await Promise.all(
      this.#listeners.map((listener) => (drain ? listener.drain({ signal }) : listener.close())),
    )
    cancel()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  #bind(handler: Handler, listener: string): HandledApi {
    const { clock } = this.#options
    const requests = this.traffic.of(handler.table.name)
    return bind(handler.table, async ({ header, request }, context) => {
      const services = this.#hasServed ? this.#services! : await this.#untilStarted(context.signal)
      services.broker.throwIfNotServing()
      const beganMs = clock.now()
      try {
        const response = await handler.handle(
          request,
          this.#callOf(handler, listener, header, context),
          services,
        )
        this.traffic.countFailures(handler.table.name, response)
        return response
      } catch (error) {
        // With acks=0, a failure closes the connection.
        if (errorCode(error) === 'KAFKA_PRODUCE_FAILED') this.traffic.failedProduceRequests += 1
        throw error
      } finally {
        requests.count += 1
        requests.totalTimeMs += clock.now() - beganMs
      }
    })
  }

  #callOf({ table }: Handler, listener: string, header: Header, context: RpcContext): Call {
    const client = {
      principal: context.principal,
      remoteAddress: context.peer.remoteAddress,
      api: table.name,
    }
    return new ClientCall(header, context, listener, new ClientAccess(this.#options.authorization, client))
  }

  async #untilStarted(signal: AbortSignal): Promise<Services> {
    for (let waitedMs = 0; this.#services?.broker.serving !== true; waitedMs += startupPollMs) {
      if (waitedMs >= startupWaitMs)
        throw new RpcError('BROKER_NOT_SERVING', 'the broker is still starting', {}, { retriable: true })
      await sleep(this.#options.clock, startupPollMs, signal)
    }
    this.#hasServed = true
    return this.#services
  }
}
