import { type Random, silentLogger } from '@quorate/base'
import type { Broker, MemoryLease } from '@quorate/broker'
import type { Controller } from '@quorate/controller'
import type { Decoded, Encodable, KafkaApi } from '@quorate/kafka-protocol/codec'
import { dialectOf } from '@quorate/kafka-protocol/internal'
import type { Store } from '@quorate/store'
// The package exports its handlers only behind sockets, and an export for the simulator would be permanent.
import { partitionOfKey } from '../../../kafka/src/coordinator/shards.ts'
import { handlers } from '../../../kafka/src/handlers/all-handlers.ts'
import type { Call, Services } from '../../../kafka/src/handlers/handler.ts'
import { ConnectionState } from '../../../kafka/src/listener/connection-state.ts'
import { ClientAccess } from '../../../kafka/src/security/access.ts'
import { startServices } from '../../../kafka/src/services.ts'
import { type KafkaSettings, kafkaSettings } from '../../../kafka/src/settings.ts'
import { Traffic } from '../../../kafka/src/traffic.ts'
import type { Host } from '../cluster/application.ts'

export { ConnectionState, type KafkaSettings, partitionOfKey }

export const clientId = 'simulated'
const client = { clientId, principal: 'User:ANONYMOUS', remoteAddress: 'client' }

/** The coordinators and request handlers of one broker process, without a listener. */
export class KafkaBroker {
  readonly host: Host
  readonly broker: Broker
  readonly store: Store<Controller>
  readonly #services: Services

  constructor(host: Host, broker: Broker, store: Store<Controller>, settings: KafkaSettings, random: Random) {
    this.host = host
    this.broker = broker
    this.store = store
    this.#services = startServices({
      store,
      broker,
      replicas: broker.replicas!,
      traffic: new Traffic(),
      settings: kafkaSettings.parse(settings),
      defaultReplicationFactor: 1,
      logDir: 'memory',
      logger: silentLogger,
      clock: host.clock,
      random,
    })
  }

  /** One for each running broker, which is that of `known` if it has one. */
  static ofAll(
    running: readonly Pick<KafkaBroker, 'broker' | 'host' | 'store'>[],
    known: readonly KafkaBroker[],
    settings: KafkaSettings,
    random: Random,
  ): KafkaBroker[] {
    return running.map(
      ({ host, broker, store }) =>
        known.find((each) => each.broker === broker) ??
        new KafkaBroker(host, broker, store, settings, random),
    )
  }

  /** Both bodies pass through the codec. A broker that does not serve closes the connection, so there is no response. */
  async handle<Api extends KafkaApi>(
    api: Api,
    version: number,
    body: Encodable<Api['request']>,
    connection = new ConnectionState(),
    signal: AbortSignal = new AbortController().signal,
  ): Promise<Decoded<Api['response']> | undefined> {
    if (!this.broker.serving) return undefined
    const dialect = dialectOf(api, version)
    const request = api.request.decode(api.request.encode(body, dialect), dialect)
    const memory = {
      budget: this.#services.replicas.memory,
      keep: (_: unknown, lease: MemoryLease) => lease.resize(0),
      reserve: async () => undefined,
      unlessNeeded: (wait: unknown) => wait,
      unlessWanted: (wait: unknown) => wait,
      waitSignal: (signal: AbortSignal) => signal,
    }
    const call: Call = {
      ...client,
      version,
      connection,
      listener: 'CLIENT',
      access: new ClientAccess(undefined, { ...client, api: api.name }),
      memory: memory as unknown as Call['memory'],
      signal,
      release: () => undefined,
    }
    const response = await handlers.find(({ table }) => table === api)!.handle(request, call, this.#services)
    return api.response.decode(api.response.encode(response, dialect), dialect) as Decoded<Api['response']>
  }
}
