import { RpcError } from './errors.ts'

/**
 * The refusal of a process whose release is too old to share a cluster with this one. A peer of such a release prints the message,
 * so it names both ways to upgrade.
 *
 * @param peer - who runs that release, such as 'the caller' or 'node 2'
 */
export function unsupportedRelease(peer: string): RpcError {
  const message =
    `${peer} runs a release of Quorate before 0.13, which cannot share a cluster with 0.14. ` +
    'Upgrade every node and client to 0.13 first, or stop them all and start them on 0.14'
  return new RpcError('RPC_UNSUPPORTED_VERSION', message)
}
