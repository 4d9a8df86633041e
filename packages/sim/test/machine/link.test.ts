import t from 'tap'
import { Link, type Sharing } from '../../src/machine/link.ts'
import { VirtualTime } from '../../src/machine/virtual-time.ts'

/** When each message has crossed a link of 10 bytes per millisecond. */
async function arrivals(sharing: Sharing, halvedAtMs = Infinity): Promise<Record<string, number>> {
  const time = new VirtualTime()
  const link = new Link(time, sharing, 10)
  const crossed: Record<string, number> = {}
  link.send(1, 1_000, () => (crossed['large'] = time.nowMs))
  link.send(1, 100, () => (crossed['same connection'] = time.nowMs))
  link.send(2, 100, () => (crossed['other connection'] = time.nowMs))
  time.setTimer(halvedAtMs, () => link.setCapacity(5))
  await time.run(1_000, () => undefined)
  return crossed
}

t.test('a fair link serves its connections equally, and each in order', async (t) => {
  t.same(await arrivals('fair'), { 'other connection': 20, large: 110, 'same connection': 120 })
})

t.test('a link with one queue serves all messages in order', async (t) => {
  t.same(await arrivals('fifo'), { large: 100, 'same connection': 110, 'other connection': 120 })
})

t.test('a link that gets slow delays the messages in transit', async (t) => {
  t.same(await arrivals('fifo', 50), { large: 150, 'same connection': 170, 'other connection': 190 })
})
