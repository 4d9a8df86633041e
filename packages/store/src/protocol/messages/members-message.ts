import { z } from 'zod'
import { messageType } from './message-type.ts'

const id = z.int().nonnegative()
const name = z.string().min(1).max(255)

const request = z.discriminatedUnion('do', [
  z.strictObject({ do: z.literal('list') }),
  z.strictObject({ do: z.literal('join'), id, directoryId: name, address: name }),
  /** The same, requested by a third party. The leader knows the directories of its followers. */
  z.strictObject({ do: z.literal('add'), id, address: name }),
  z.strictObject({ do: z.literal('remove'), id, force: z.literal(true).exactOptional() }),
  z.strictObject({ do: z.literal('transfer'), to: id.exactOptional() }),
])

/** A membership request to the leader. */
export type MembersRequest = z.output<typeof request>

const reply = z.union([
  z.strictObject({ answer: z.unknown() }),
  z.strictObject({ refused: z.string(), isUnknown: z.boolean() }),
  /** Not yet: asking again may help. */
  z.strictObject({ waitsFor: z.string() }),
  /** Not the leader. */
  z.strictObject({ elsewhere: z.literal(true) }),
])

/** Its response. */
export type MembersReply = z.output<typeof reply>

export function encodeMembersRequest(asked: MembersRequest): Uint8Array {
  return Buffer.concat([Uint8Array.of(messageType.members), Buffer.from(JSON.stringify(asked))])
}

/** @throws Error */
export function decodeMembersRequest(bytes: Uint8Array): MembersRequest {
  return request.parse(JSON.parse(Buffer.from(bytes.subarray(1)).toString()))
}

export function encodeMembersReply(said: MembersReply): Uint8Array {
  return Buffer.from(JSON.stringify(said))
}

/** @throws Error */
export function decodeMembersReply(bytes: Uint8Array): MembersReply {
  return reply.parse(JSON.parse(Buffer.from(bytes).toString()))
}

/** Ends the refusal of a removal that `force` would override. Release 0.13 sends `force` only after this text. */
export const forceHint = '(force overrides this)'
