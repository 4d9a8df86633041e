import { afterOthers } from '@quorate/base/internal'
import { manualClock } from '@quorate/base/testing'
import type { RaftRequest, RaftResponse } from '@quorate/raft'
import t from 'tap'
import { pacedTransport } from '../../src/backends/raft/paced-transport.ts'

/** A node whose leader has committed 100 records, and answers at once. */
function open(isObserver = true) {
  const clock = manualClock()
  const paced = pacedTransport(
    {
      request: async (_, { type }) => ({ type, highWatermark: 100 }) as RaftResponse,
      serve: () => () => undefined,
    },
    { clock, intervalMs: 20, isObserver: () => isObserver },
  )
  const close = paced.serve(() => Promise.reject(new Error('nobody asks')))
  const ask = (type: RaftRequest['type'], fetchOffset = 100) =>
    paced.request(1, { type, fetchOffset } as RaftRequest, { timeoutMs: 1_000 })
  const timeFetches = async (count: number, fetchOffset?: number): Promise<number> => {
    const startMs = clock.now()
    for (let i = 0; i < count; i += 1) {
      const answered = ask('fetch', fetchOffset)
      while ((await Promise.race([answered, afterOthers()])) === undefined) await clock.advance(1)
    }
    return clock.now() - startMs
  }
  return { clock, paced, ask, timeFetches, close }
}

t.test(
  'a few fetches go at once, a stream of them by the interval, and after a rest a few again',
  async (t) => {
    const { clock, timeFetches } = open()
    t.equal(await timeFetches(8), 0)
    t.equal(await timeFetches(10), 200)
    await clock.advance(160)
    t.equal(await timeFetches(8), 0)
  },
)

t.test('voters and lagging observers never wait', async (t) => {
  t.equal(await open(false).timeFetches(30), 0)
  t.equal(await open().timeFetches(30, 99), 0)
})

t.test('a read or any other waiter releases the held fetch and the next ones', async (t) => {
  const { paced, ask, timeFetches } = open()
  await timeFetches(8)
  for (const wait of [() => ask('read-index'), async () => paced.hurry()]) {
    const held = ask('fetch')
    await wait()
    await held
    t.equal(await timeFetches(8), 0)
  }
})

t.test('a fetch that is held when the node closes is not sent', async (t) => {
  const { ask, timeFetches, close } = open()
  await timeFetches(8)
  const held = ask('fetch')
  close()
  await t.rejects(held, { name: 'DeliveryError' })
})
