import { type BundledReply, decodeReplies as decode } from '../protocol/messages/command-messages.ts'

/** The names under which this entry point was released. */
const publicKinds = { 'not-leader': 'elsewhere', 'outcome-unknown': 'lost' } as const

type PublicReply =
  | Extract<BundledReply, { readonly kind: 'answered' | 'failed' | 'pending' }>
  | { readonly kind: 'elsewhere' }
  | { readonly kind: 'lost' }
  | { readonly kind: 'forgotten'; readonly offset: number }

/** Decodes a leader's replies to a bundle of commands. @throws RangeError */
export function decodeReplies(bytes: Uint8Array): PublicReply[] {
  return decode(bytes).map((reply): PublicReply => {
    if (reply.kind === 'session-expired') return { kind: 'forgotten', offset: reply.offset }
    return reply.kind === 'not-leader' || reply.kind === 'outcome-unknown'
      ? { kind: publicKinds[reply.kind] }
      : reply
  })
}
