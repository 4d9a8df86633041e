import type { Clock, Logger, Random } from '@quorate/base'
import type { PeerAddress } from '@quorate/broker'
import { addressOfEndPoint } from '@quorate/controller/internal'
import { type RpcClient, rpcClient } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import type { NodeOptions } from './options.ts'

/** Creates clients of other brokers, with this node's transport and credentials. */
export function peerConnector(
  { transport, credentials }: Pick<NodeOptions, 'credentials' | 'transport'>,
  ports: { readonly clock: Clock; readonly random: Random; readonly logger: Logger },
): (address: PeerAddress) => RpcClient {
  const { clock, logger } = ports
  const peers = {
    ...ports,
    transport: transport ?? tcp({ clock, logger }),
    ...(credentials && { credentials }),
  }
  return (address) => rpcClient({ ...peers, address: addressOfEndPoint(address) })
}
