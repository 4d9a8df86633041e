import { decodeReplies, decodeRequests, encodeReplies, encodeRequests } from './command-messages.ts'
import type { Request } from '../../state-machine/engine.ts'
import type { CommandRequest, Reply } from '../reply.ts'
import { messageType } from './message-type.ts'

/** It belongs to no term or session, so a retry reads again. */
const anywhere = { term: 0, session: { id: 0, bornAt: 0 }, acknowledged: 0, sequence: 0 }

/** Asks a node to run a command on its local state. */
export function encodeRead(request: Omit<Request, 'options'>): Uint8Array {
  return Buffer.concat([Uint8Array.of(messageType.read), encodeRequests([{ ...anywhere, ...request }])])
}

/** Handles it with `answer`. @throws RangeError for a malformed message */
export async function answerRead(
  bytes: Uint8Array,
  answer: (request: CommandRequest) => Reply | Promise<Reply>,
): Promise<Uint8Array> {
  const [request] = decodeRequests(bytes.subarray(1))
  if (request === undefined) throw new RangeError('the read request contains no command')
  const reply = await answer(request)
  if (reply.kind !== 'failed' || reply.offset === undefined) return encodeReplies([reply])
  // A failure has no field for an offset, so a second reply carries it.
  return encodeReplies([reply, { kind: 'answered', answer: new Uint8Array(), offset: reply.offset }])
}

/** @throws RangeError */
export function decodeRead(bytes: Uint8Array): Extract<Reply, { readonly kind: 'answered' | 'failed' }> {
  const [reply, state] = decodeReplies(bytes)
  if (reply?.kind === 'failed' && state?.kind === 'answered') return { ...reply, offset: state.offset }
  if (reply?.kind === 'answered' || reply?.kind === 'failed') return reply
  throw new RangeError('the read response contains no result')
}
