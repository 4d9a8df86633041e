import { Metadata } from '@quorate/kafka-protocol/messages'
import type { Address } from '@quorate/transport'
import { joinAddress } from '../config/address.ts'
import type { ClientSettings } from './cluster-access.ts'
import { KafkaConnection } from './kafka-connection.ts'

/** Connections to the Kafka listeners of a cluster, opened on first use. */
export class KafkaBrokers implements Disposable {
  readonly #settings: ClientSettings
  readonly #connections = new Map<Address, KafkaConnection>()

  constructor(settings: ClientSettings) {
    this.#settings = settings
  }

  at(address: Address): KafkaConnection {
    return this.#connections.getOrInsertComputed(address, () => new KafkaConnection(address, this.#settings))
  }

  /** The first reachable bootstrap broker, and the addresses of all unfenced brokers by id. @throws the error of the last address */
  async discover(
    bootstrap: readonly Address[],
  ): Promise<{ readonly first: KafkaConnection; readonly addresses: ReadonlyMap<number, Address> }> {
    let failure: unknown
    for (const address of bootstrap) {
      try {
        const first = this.at(address)
        const { brokers } = await first.request(Metadata, { topics: [] })
        return { first, addresses: new Map(brokers.map((broker) => [broker.nodeId, joinAddress(broker)])) }
      } catch (error) {
        failure = error
      }
    }
    throw failure
  }

  [Symbol.dispose](): void {
    for (const connection of this.#connections.values()) connection.close()
  }
}
