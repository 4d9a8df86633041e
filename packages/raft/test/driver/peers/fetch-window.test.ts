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
  t.match(window.take(0), { response: { highWatermark: 1_000 } }, 'the core learns of a backlog')
  const [first, second] = window.fetch(fetchAt(1), 0)
  window.received(second!, batchAt(2, 2), 0)
  window.received(first!, batchAt(1, 1_000), 0)
  t.match(window.take(0), { response: { highWatermark: 2, batches: { length: 2 } } })
})
