import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import { noLeaderError } from '../../src/client/calls/node-errors.ts'
import { NodePages } from '../../src/node/events/node-pages.ts'
import type { Any } from '../../src/schema/definition/any.ts'

t.test(
  'a node that lags before the start of the history fails a linearizable read, so a client moves on',
  async (t) => {
    const read = (barrier: () => Promise<void>) =>
      new NodePages({
        clock: manualClock(),
        assertOpen() {},
        isOn: () => false,
        becomesOn: async () => false,
        barrier,
      } as Any).page(
        { query: [], after: 7, until: Infinity, limit: Infinity, waitMs: 0, isLinearizable: true },
        undefined,
      )
    await t.rejects(
      read(() => Promise.reject(noLeaderError(new Error('it lags')))),
      { code: 'STORE_NO_LEADER' },
    )
    t.match(
      await read(async () => undefined),
      { entries: { length: 0 }, reached: 7 },
      'while the leader switches the history on',
    )
  },
)
