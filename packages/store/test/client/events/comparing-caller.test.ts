import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import { StoreError, upgradePending } from '../../../src/errors.ts'
import { comparingCaller } from '../../../src/client/events/tags/comparing-caller.ts'
import type { Any } from '../../../src/schema/definition/any.ts'

const rejections = {
  'has not compared': (offset: number) =>
    upgradePending('tags-missing', 'compare', { offset, generation: 1 }),
  'may have dropped a tag of': (offset: number) =>
    new StoreError('STORE_CONDITION_FAILED', 'read', { offset, isUpToCaller: true }),
}

for (const [what, rejection] of Object.entries(rejections)) {
  t.test(`a caller that always ${what} the newest event gives up, and does not claim a match`, async (t) => {
    const clock = manualClock()
    let offset = 0
    const call = async () => {
      await clock.advance(300)
      throw rejection(++offset)
    }
    const comparison: Any = { claimFor: () => ({}), reach: async () => undefined, isIncomplete: () => false }
    const reader: Any = {
      async *scan() {
        yield { events: [], reached: offset }
      },
    }
    const caller: Any = comparingCaller({ call }, { comparison, reader, clock, waitMs: 1_000 })
    const calling = caller.call({}, {}, () => undefined, { condition: { query: [], after: 0 } })
    await t.rejects(calling, { code: 'STORE_UPGRADE_PENDING', details: { reason: 'tags-incomparable' } })
    t.equal(offset, 4)
  })
}
