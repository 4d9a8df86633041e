import t from 'tap'
import { FetchWindow } from '../../../src/driver/peers/fetch-window.ts'
import type { FetchRequest } from '../../../src/messages.ts'
import { batch, fetched } from '../../core/harness.ts'

const fetchAt = (fetchOffset: number) =>
  ({ epoch: 1, fetchOffset, readRound: 0, maxWaitMs: 500 }) as FetchRequest
const batchAt = (offset: number, highWatermark: number) => ({
  ...fetched(1, [batch(offset, 1)], highWatermark),
  stream: 1,
  streamOffset: offset,
})

t.test('a wrong high watermark does not commit the batches of a later response', async (t) => {
  const window = new FetchWindow(1, 2, fetchAt(0))
  window.received(window.fetch(fetchAt(0), 0)[0]!, batchAt(0, 1_000), 0)
  t.match(window.take(), { response: { highWatermark: 1_000 } }, 'the core learns of a backlog')
  const [first, second] = window.fetch(fetchAt(1), 0)
  window.received(second!, batchAt(2, 2), 0)
  window.received(first!, batchAt(1, 1_000), 0)
  t.match(window.take(), { response: { highWatermark: 2, batches: { length: 2 } } })
})

t.test('a part that answers a spare fetch is timed from that fetch, and ends the stream', async (t) => {
  const window = new FetchWindow(1, 2, fetchAt(0))
  window.received(window.fetch(fetchAt(0), 0)[0]!, batchAt(0, 0), 0)
  window.take()
  const [first, spare] = window.fetch(fetchAt(1), 0)
  t.equal(window.take(), undefined)
  window.received(first!, batchAt(1, 0), 200)
  window.take()
  const [late] = window.fetch(fetchAt(2), 350)
  const batchPart = { batch: batch(2, 1), position: 0, totalBytes: 2 }
  window.received(spare!, { ...batchAt(2, 0), batches: [], batchPart, heldMs: 30 }, 400)
  t.match(window.take(), { response: { batchPart, transitMs: 370 } })
  window.received(late!, batchAt(2, 0), 550)
  t.equal(window.take(), undefined)
  t.throws(() => window.fetch(fetchAt(2), 550), { name: 'InvariantError' })
})

t.test('an empty response that overtakes a part is no measure of the latency', async (t) => {
  const window = new FetchWindow(1, 2, fetchAt(0))
  window.received(window.fetch(fetchAt(0), 0)[0]!, batchAt(0, 0), 0)
  window.take()
  const [spare] = window.fetch(fetchAt(1), 10)
  window.received(spare!, { ...fetched(1, [], 0), heldMs: 0 }, 210)
  t.match(window.take(), { response: { transitMs: 200, mayHaveQueued: true } })
})
