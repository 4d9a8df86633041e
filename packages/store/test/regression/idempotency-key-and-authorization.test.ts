// Virtual time.
import t from 'tap'
import { clientSite, counted } from '../support/client-site.ts'
import { openStore } from '../../src/index.ts'

const authorization = { commandNeeds: () => [], isAllowed: () => true }

for (const [change, before, after] of [
  ['adds', {}, { authorization }],
  ['removes', { authorization }, {}],
] as const)
  t.test(`a deployment that ${change} authorization keeps a node's idempotency keys`, async (t) => {
    const { clock, open, stop } = clientSite(t, {}, { history: 'permanent' })
    const offsets = []
    for (const more of [before, after]) {
      const node = await clock.settle(
        open(1, { voters: [1], open: (options) => openStore(counted, { ...options, ...more }) }),
      )
      await clock.settle(node.execute.say({ from: 0, bytes: 1 }, { idempotencyKey: 'once' }))
      offsets.push(node.offset)
      await stop(1)
    }
    t.same(offsets, [1, 1])
  })
