import { afterOthers } from '@quorate/base/internal'
import { manualClock, seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { ReadPace } from '../../src/node/events/read-pace.ts'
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

t.test('the small pages of one process share a turn while others catch up', async (t) => {
  const clock = manualClock()
  const outer = new ReadPace(clock)
  const order: number[] = []
  const readers = [512, 512, 512, 1].flatMap((rows) => {
    const pace = new ReadPace(clock, undefined, outer)
    return Array.from({ length: 20 }, async () => {
      await pace.enter()
      order.push(rows)
      pace.leave([], rows)
    })
  })
  await Promise.all(readers)
  t.equal(order.lastIndexOf(1), 22)
})

t.test('a process that does not take its pages gives up its turn', async (t) => {
  const clock = manualClock()
  const outer = new ReadPace(clock)
  let isFull = false
  const pace = new ReadPace(clock, () => isFull, outer)
  await pace.enter()
  void pace.enter()
  isFull = true
  pace.leave()
  t.equal(outer.enter(), undefined)
})
