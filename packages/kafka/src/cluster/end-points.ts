import type { Controller } from '@quorate/controller'
import type { Image } from '@quorate/store'

/** The address of a broker on one listener. */
export interface BrokerAddress {
  readonly nodeId: number
  readonly host: string
  readonly port: number
  readonly rack: string | null
  readonly isFenced: boolean
}

const prefix = 'kafka:'

/** The name under which a Kafka listener is registered. The prefix separates it from listeners that speak Quorate's protocol. */
export function endPointName(listener: string): string {
  return prefix + listener
}

/** The inverse of {@link endPointName}. Undefined if the end point is not a Kafka listener. */
export function listenerNameOf(endPoint: string): string | undefined {
  return endPoint.startsWith(prefix) ? endPoint.slice(prefix.length) : undefined
}

/** The registered brokers that have a Kafka listener with this name. */
export function brokersOn(image: Image<Controller>, listener: string): BrokerAddress[] {
  const wanted = endPointName(listener)
  return Array.from(image.brokers).flatMap(({ brokerId, endPoints, rack, fenced }) => {
    const endPoint = endPoints.find(({ name }) => name === wanted)
    if (endPoint === undefined) return []
    return [{ nodeId: brokerId, host: endPoint.host, port: endPoint.port, rack, isFenced: fenced }]
  })
}

/** The unfenced brokers that have a Kafka listener with this name, by id. */
export function liveBrokersOn(image: Image<Controller>, listener: string): Map<number, BrokerAddress> {
  const live = brokersOn(image, listener).filter(({ isFenced }) => !isFenced)
  return new Map(live.map((broker) => [broker.nodeId, broker]))
}
