import { assert, property, uint8Array } from 'fast-check'
import t from 'tap'
import {
  type BundledReply,
  decodeReplies,
  decodeRequests,
  encodeReplies,
  encodeRequests,
} from '../../src/protocol/messages/command-messages.ts'

const session = { id: 9, bornAt: 4 }

t.test('commands of a session arrive as they were sent', async (t) => {
  const requests = [1, 2].map((sequence) => ({
    term: 3,
    session,
    acknowledged: 1,
    sequence,
    command: 'bank.überweisen',
    input: Buffer.from([sequence]),
  }))
  t.same(decodeRequests(encodeRequests(requests)), requests)
})

t.test('every kind of reply arrives as it was sent', async (t) => {
  const replies: BundledReply[] = [
    { kind: 'answered', answer: Buffer.from('a'), offset: 12 },
    { kind: 'failed', code: 'STORE_OVERLOADED', message: 'später' },
    { kind: 'not-leader' },
    { kind: 'outcome-unknown' },
    { kind: 'session-expired', offset: 4 },
    { kind: 'pending' },
  ]
  t.same(decodeReplies(encodeReplies(replies)), replies)
})

t.test('a malformed message from another node is refused with a RangeError', async (t) => {
  t.doesNotThrow(() =>
    assert(
      property(uint8Array({ maxLength: 100 }), (tail) => {
        for (const decode of [decodeRequests, decodeReplies]) {
          try {
            decode(Uint8Array.of(1, ...tail))
          } catch (error) {
            if (!(error instanceof RangeError)) throw error
          }
        }
      }),
      { numRuns: 2_000 },
    ),
  )
})
