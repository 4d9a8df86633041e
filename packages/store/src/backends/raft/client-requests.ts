import { RpcError } from '@quorate/transport'
import type { Asker } from '../../protocol/asker.ts'
import { handedOn } from '../../protocol/messages/command-messages.ts'
import { encodeLeader } from '../../protocol/messages/leader-message.ts'
import { messageType } from '../../protocol/messages/message-type.ts'

/** The known leader, and how to reach it. */
export interface LeaderAccess {
  readonly term: number
  readonly leaderId: number | undefined
  /** Whether it is this node. */
  readonly isOwn: boolean
  readonly ask: (leaderId: number, message: Uint8Array) => Promise<Uint8Array>
}

/**
 * Serves clients that reach this node on a client listener and cannot reach the others. This node presents itself as the
 * leader, and forwards the leader's requests with the client's principal.
 *
 * @returns nothing for requests that this node serves itself
 * @throws NODE_NOT_READY (retriable) if the leader does not respond
 */
export function answerClient(
  message: Uint8Array,
  asker: Asker,
  leader: LeaderAccess,
): Promise<Uint8Array> | undefined {
  const { reachedAt: address } = asker
  const { term, leaderId, isOwn } = leader
  if (address === undefined) return undefined
  switch (message[0]) {
    case messageType.leader:
      return Promise.resolve(encodeLeader(leaderId === undefined ? undefined : { term, leaderId, address }))
    case messageType.read:
    case messageType.view:
    case messageType.status:
      return undefined
    case messageType.members:
      return isOwn || leaderId === undefined ? undefined : requestFromLeader(leader, leaderId, message)
    default:
      return isOwn || leaderId === undefined
        ? undefined
        : requestFromLeader(leader, leaderId, handedOn(message, asker))
  }
}

async function requestFromLeader(
  { ask }: LeaderAccess,
  leaderId: number,
  message: Uint8Array,
): Promise<Uint8Array> {
  try {
    return await ask(leaderId, message)
  } catch (cause) {
    const why = `the leader, node ${leaderId}, does not respond: ${(cause as Error).message}`
    throw new RpcError('NODE_NOT_READY', why, {}, { retriable: true, cause })
  }
}
