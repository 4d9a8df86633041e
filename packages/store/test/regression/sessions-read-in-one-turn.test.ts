import { afterOthers } from '@quorate/base'
import { manualClock, seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { type ServePage, SubscriptionSessions } from '../../src/node/events/subscription-sessions.ts'
import { encodeSessionRequest } from '../../src/protocol/history/subscription-messages.ts'

t.test(
  'the subscriptions of many processes read their large pages in different turns of the event loop',
  async (t) => {
    const sessions = new SubscriptionSessions({ clock: manualClock(), random: seededRandom(1) })
    t.teardown(() => sessions.close())
    let pages = 0
    const serve: ServePage = async (_input, _signal, pace) => {
      await pace.enter()
      pages += 1
      pace.leave([], 512)
      return { kind: 'answered', answer: Uint8Array.of(1), offset: 0 }
    }
    const request = encodeSessionRequest({
      session: 0,
      poll: 1,
      waitMs: 1_000,
      cancelled: [],
      added: [[1, Uint8Array.of(1)]],
    })
    const polls = Array.from({ length: 20 }, async () => sessions.handle(request, undefined, serve))
    await afterOthers()
    t.equal(pages, 1)
    await Promise.all(polls)
    t.equal(pages, 20)
  },
)
