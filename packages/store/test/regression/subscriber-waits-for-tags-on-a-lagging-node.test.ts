import { silentLogger, systemClock, systemRandom } from '@quorate/base'
import t from 'tap'
import { z } from 'zod'
import { event } from '../../src/index.ts'
import { EventReader } from '../../src/client/events/event-reader.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { engineOf } from '../../src/state-machine/engine.ts'

t.test(
  "a client's subscription that waits for a tag leaves a node that never sees the rewrite",
  async (t) => {
    const Paid = event(1, { by: z.string() }, { tags: ({ by }) => [by] })
    let isOnLaggingNode = true
    const reader = new EventReader({
      catalog: engineOf({ Paid }).events,
      // The lagging node fails a linearizable request, which the next node then gets.
      async source({ isLinearizable }: Any) {
        isOnLaggingNode &&= !isLinearizable
        return {
          entries: [],
          end: 5,
          generation: 1,
          ...(isOnLaggingNode ? { reached: 0, doubt: 1 } : { reached: 5 }),
        }
      },
      comparison: { claimFor() {}, reach: async () => {}, isIncomplete: () => true },
      isClosed: () => false,
      isRemote: true,
      waitMs: 100,
      clock: systemClock,
      random: systemRandom,
      logger: silentLogger,
    } as Any)
    const query = [{ tags: ['ann'], typeIds: [] }]
    t.match(await reader.follow(query, 0, AbortSignal.timeout(10_000), () => false).next(), { reached: 5 })
  },
)
