import t from 'tap'
import type { Any } from '../../../src/schema/definition/any.ts'
import { deposits } from '../../support/consuming.ts'
import { openVirtual } from '../../support/virtual-consuming.ts'

const ignore = (): void => undefined

for (const leaseMs of [1_000, 10_000])
  t.test(`a consumer with a lease of ${leaseMs} ms logs each outage once`, async (t) => {
    const { store, run, clock, logged, faults, until: advanceUntil } = await openVirtual(t)
    const consumer: Any = await run(store.consume('mail', deposits, ignore, { leaseMs }))
    for (const _ of [1, 2]) {
      faults.isLogAway = true
      await clock.advance(60_000)
      faults.isLogAway = false
      await advanceUntil(() => consumer.isActive)
      await clock.advance(15_000)
      const lines = logged.splice(0).filter(({ message }) => /continues from/.test(message))
      t.equal(lines.filter(({ err }) => err.code === 'STORE_NO_LEADER').length, 1)
    }
  })
