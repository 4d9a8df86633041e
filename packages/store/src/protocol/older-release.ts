/**
 * Refuses the processes of releases before 0.13. Raft's requests do not show a release, so the version of Execute decides:
 * release 0.13 was the first with version 2.
 */
import { errorCode } from '@quorate/base'
import { type RpcClient, RpcError, type RpcRequestOptions, TransportError } from '@quorate/transport'
import { apiVersions, unsupportedRelease } from '@quorate/transport/internal'
import { upgradePending } from '../errors.ts'
import { type Delivery, executeApi, executeVersion, type TaggedResponse } from './command-api.ts'
import { decodeRequests, encodeReplies } from './messages/command-messages.ts'
import { isBundle, messageType } from './messages/message-type.ts'
import { type Failure, failure } from './reply.ts'

/** Whether `error` is that of `unsupportedRelease`. It may have come through a relay, which passes on its code and its message. */
export function isOlderRelease(error: unknown): error is RpcError {
  return (
    errorCode(error) === 'RPC_UNSUPPORTED_VERSION' &&
    (error as Error).message.endsWith(unsupportedRelease('').message)
  )
}

/** Asks the node itself. The versions that a connection remembers may be those of a process that is gone. @throws if it does not respond */
export async function runsOlderRelease(client: RpcClient, options?: RpcRequestOptions): Promise<boolean> {
  const { apis } = await client.request(apiVersions, {}, options)
  return apis.some(({ key, max }) => key === executeApi.key && max < executeVersion)
}

/**
 * Sends a message to a node.
 *
 * @param node - its id, if the sender knows it
 * @throws what `RpcClient.request` throws; see also {@link isOlderRelease}
 */
export async function deliver(
  client: RpcClient,
  node: number | undefined,
  delivery: Delivery,
  options?: RpcRequestOptions,
): Promise<TaggedResponse> {
  try {
    return await client.request(executeApi, delivery, options)
  } catch (error) {
    if (!lacksVersion(error)) throw error
    // Nothing was sent, so no error from here on may leave the outcome in doubt.
    const isOlder = await runsOlderRelease(client, options).catch((cause: unknown) => {
      throw new TransportError('TRANSPORT_UNREACHABLE', (cause as Error).message, { cause })
    })
    if (isOlder) throw unsupportedRelease(node === undefined ? 'the node' : `node ${node}`)
    return client.request(executeApi, delivery, options)
  }
}

/** Whether a request was not sent, because the peer has only earlier versions of it. */
export function lacksVersion(error: unknown): boolean {
  if (!(error instanceof RpcError) || error.code !== 'RPC_UNSUPPORTED_VERSION') return false
  const { ours, theirs } = error.details as Partial<
    Record<string, { readonly min: number; readonly max: number }>
  >
  return ours !== undefined && theirs !== undefined && theirs.max < ours.min
}

/** The reply to an attempt that was not sent, because the leader runs such a release. */
export function olderLeader(command: string, { message }: RpcError): Failure {
  const error = upgradePending('older-release', `${command} was not sent to the leader: ${message}`)
  return { ...failure(command, error), isUnsent: true }
}

/**
 * The response to a message of such a release. Its callers repeat a request that fails until their timeout, and end a call at once only
 * on a reply. So they may find the leader, and each command gets a failure.
 *
 * @returns undefined for a message that is served as usual
 * @throws RPC_UNSUPPORTED_VERSION
 */
export function refuseOlderCaller(message: Uint8Array): TaggedResponse | undefined {
  if (message[0] === messageType.leader) return undefined
  const refusal = unsupportedRelease('the caller')
  // The client of an older relay may be current, and must try the other nodes.
  if (!isBundle(message) || message[0] === messageType.onBehalf) throw refusal
  // A caller takes any other code as proof that its earlier attempts were not executed either, and an earlier leader may have executed one.
  const reply = { kind: 'failed', code: 'STORE_NOT_AUTHORIZED', message: refusal.message } as const
  return { message: encodeReplies(decodeRequests(message).map(() => reply)), votersTag: 0 }
}
