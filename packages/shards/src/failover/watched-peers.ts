import type { ControllerImage } from '@quorate/controller'
import { addressOfEndPoint } from '@quorate/controller/internal'
import type { Address } from '@quorate/transport'

/** One registration of another server. */
export interface Peer {
  readonly peerId: number
  readonly peerEpoch: number
  readonly address: Address
}

/** It bounds the connections of a large cluster, and the reports of one death. */
const maxWatched = 8

/** The unfenced servers of this package whose ids follow `ownId`, in a ring. */
export function watchedPeers({ brokers }: Pick<ControllerImage, 'brokers'>, ownId: number): Peer[] {
  const peers = Array.from(brokers)
    .filter(
      ({ brokerId, fenced, endPoints }) => brokerId !== ownId && !fenced && endPoints[0]?.name === 'SHARDS',
    )
    .toSorted((a, b) => Number(a.brokerId < ownId) - Number(b.brokerId < ownId) || a.brokerId - b.brokerId)
  return peers.slice(0, maxWatched).map(({ brokerId, brokerEpoch, endPoints }) => ({
    peerId: brokerId,
    peerEpoch: brokerEpoch,
    address: addressOfEndPoint(endPoints[0]!),
  }))
}
