import { errorCode } from '@quorate/base'
import type { Asker } from '../../protocol/asker.ts'
import { inputTooLarge, payloadBytes } from '../../protocol/frame-limit.ts'
import { failure } from '../../protocol/reply.ts'
import {
  bundledBytes,
  type BundledReply,
  decodeReplies,
  decodeRequests,
  encodeReplies,
  encodeRequests,
  handedOn,
  held,
  pending,
} from '../../protocol/messages/command-messages.ts'
import { asksForBound, asksForTakeover, encodeLeader } from '../../protocol/messages/leader-message.ts'
import { messageType } from '../../protocol/messages/message-type.ts'
import { nodeNotReady } from '../../protocol/not-executed.ts'
import { isAccessRefusal, relayRefusal } from '../../protocol/assert-authorized.ts'
import { isOlderRelease } from '../../protocol/older-release.ts'

/** The known leader, and how to reach it. */
export interface LeaderAccess {
  readonly term: number
  readonly leaderId: number | undefined
  /** Whether it is this node. */
  readonly isOwn: boolean
  /** Whether `ask` would make this node replace the leader. */
  readonly takesOver?: boolean
  /** The frame limit of `ask`. */
  readonly maxFrameBytes: number | undefined
  readonly ask: (leaderId: number, message: Uint8Array) => Promise<Uint8Array>
}

/**
 * Serves clients that reach this node on a client listener and cannot reach the others. This node presents itself as the
 * leader, and forwards the leader's requests with the client's principal.
 *
 * @returns nothing for requests that this node serves itself
 * @throws NODE_NOT_READY (retriable) if the leader does not respond, or refuses this node; RPC_UNSUPPORTED_VERSION if its release is too old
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
    case messageType.leader: {
      const takesOver = (leader.takesOver && asksForTakeover(message)) || undefined
      const isBound = (asker.isUnadvertised && asksForBound(message)) || undefined
      return Promise.resolve(
        encodeLeader(leaderId === undefined ? undefined : { term, leaderId, address, takesOver, isBound }),
      )
    }
    case messageType.read:
    case messageType.view:
    case messageType.status:
      return undefined
    case messageType.members:
      return isOwn || leaderId === undefined ? undefined : requestFromLeader(leader, leaderId, message)
    // The leader cannot decode a bundle with two callers. This node denies it, or says that it does not lead.
    case messageType.onBehalf:
      return undefined
    default:
      return isOwn || leaderId === undefined ? undefined : handOn(leader, leaderId, message, asker)
  }
}

/** A client listener may accept larger frames than the leader. The client asks again for the commands that did not fit. */
async function handOn(
  leader: LeaderAccess,
  leaderId: number,
  bundle: Uint8Array,
  asker: Asker,
): Promise<Uint8Array> {
  const maxBytes = payloadBytes(leader.maxFrameBytes)
  if (bundle.length <= maxBytes) return requestFromLeader(leader, leaderId, handedOn(bundle, asker))
  const requests = decodeRequests(bundle)
  const replies: BundledReply[] = requests.map(({ isNumber }) => (isNumber ? held : pending))
  const sent: number[] = []
  let left = maxBytes
  for (const [index, request] of requests.entries()) {
    const { command } = request
    const bytes = bundledBytes(request)
    if (bytes > maxBytes)
      replies[index] = failure(command, inputTooLarge(`the input of ${command}`, bytes, maxBytes))
    else if ((left -= bytes) >= 0) sent.push(index)
  }
  const wantsTimes = requests[0]?.wantsTimes
  if (sent.length > 0) {
    const part = encodeRequests(
      sent.map((index) => requests[index]!),
      wantsTimes,
    )
    const response = await requestFromLeader(leader, leaderId, handedOn(part, asker))
    for (const [at, reply] of decodeReplies(response).entries()) replies[sent[at]!] = reply
  }
  return encodeReplies(replies, wantsTimes)
}

async function requestFromLeader(
  { ask }: LeaderAccess,
  leaderId: number,
  message: Uint8Array,
): Promise<Uint8Array> {
  try {
    return await ask(leaderId, message)
  } catch (cause) {
    if (isOlderRelease(cause)) throw cause
    // The client may have the right that this node lacks, so it must try the other nodes.
    if (errorCode(cause) === 'RPC_NOT_AUTHORIZED')
      throw nodeNotReady(`${relayRefusal}: ${(cause as Error).message}`, cause)
    const what = isAccessRefusal(cause) ? 'refuses the node that forwards this request' : 'does not respond'
    const why = `the leader, node ${leaderId}, ${what}: ${(cause as Error).message}`
    throw nodeNotReady(why, cause)
  }
}
