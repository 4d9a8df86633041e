import { RpcError } from '@quorate/transport'
import { messageBytes, resultTooLarge } from '../frame-limit.ts'
import { failure } from '../reply.ts'
import { type BundledReply, decodeReplies, encodeReplies, hasTimes, pending } from './command-messages.ts'
import { isBundle, messageType } from './message-type.ts'

/**
 * Makes the response to `message` fit a frame. A larger one would break the connection, and again at each retry.
 *
 * @throws STORE_RESULT_TOO_LARGE, as an `RpcError`, for a response that has no place for a failure
 */
export function fitResponse(
  message: Uint8Array,
  response: Uint8Array,
  maxFrameBytes: number | undefined,
): Uint8Array {
  const maxBytes = messageBytes(maxFrameBytes)
  if (response.length <= maxBytes) return response
  if (isBundle(message) || message[0] === messageType.read) return fitReplies(response, maxBytes)
  const fitted = fitMembers(response, maxBytes)
  if (fitted.length <= maxBytes) return fitted
  const error = resultTooLarge(fitted.length, maxBytes)
  throw new RpcError(error.code, error.message, error.details)
}

/** The sender asks again for a reply that is `pending`, and its session then has the result. */
function fitReplies(response: Uint8Array, maxBytes: number): Uint8Array {
  const isTimed = hasTimes(response)
  const replies = decodeReplies(response)
  const sizeOf = (reply: BundledReply): number => encodeReplies([reply], isTimed).length
  let left = maxBytes - replies.length
  const fitted = replies.map((given) => {
    const bytes = sizeOf(given)
    const reply = bytes <= maxBytes - replies.length ? given : shortened(given, bytes, maxBytes)
    const needed = reply === given ? bytes : sizeOf(reply)
    if (needed > left) return reply.kind === 'pending' ? reply : pending
    left -= needed
    return reply
  })
  return encodeReplies(fitted, isTimed)
}

function shortened(reply: BundledReply, bytes: number, maxBytes: number): BundledReply {
  if (reply.kind === 'failed') return { ...reply, message: `${reply.message.slice(0, 4_096)}…` }
  return failure('', resultTooLarge(bytes, maxBytes))
}

/** Only the list of members makes a view, a status or a membership reply large. It keeps the voters, and the first observers. */
function fitMembers(response: Uint8Array, maxBytes: number): Uint8Array {
  const json = JSON.parse(Buffer.from(response).toString()) as Record<string, unknown>
  const members = json['members'] ?? json['answer']
  if (!Array.isArray(members)) return response
  let excess = response.length - maxBytes
  for (let index = members.length - 1; index >= 0 && excess > 0; index--)
    if (members[index].isVoter !== true) excess -= JSON.stringify(members.splice(index, 1)[0]).length
  return Buffer.from(JSON.stringify(json))
}
