// Virtual time.
import { setTimeout as delay } from 'node:timers/promises'
import { silentLogger, systemClock } from '@quorate/base'
import { until } from '@quorate/testkit'
import t from 'tap'
import type { Any } from '../../src/schema/definition/any.ts'
import { deposits, openConsuming, relay, steady } from '../support/consuming.ts'

const leaseMs = 800
const farMs = 600_000
const nearMs = 100

for (const options of [{}, { batch: 5 }])
  t.test(
    `a retry keeps its deadline when the leader's clock goes back, with [${Object.keys(options).join()}]`,
    async (t) => {
      let aheadMs = 0
      const clock = { ...systemClock, wallTime: () => systemClock.wallTime() + aheadMs }
      const { node, deposit, withdrawn, info } = await openConsuming(t, 0, { clock, logger: silentLogger })
      let hasFailed = false
      const handler = async (given: Any, delivery: Any) => {
        if (hasFailed) return relay([given].flat()[0], delivery)
        aheadMs = 0
        // A renewal of the lease tells the holder the leader's time.
        await delay(leaseMs / 2)
        hasFailed = true
        throw new Error('no')
      }
      const dueAt = ({ timeMs, data }: Any) => timeMs + data.cents
      await node.consume('expiry', deposits, handler, { ...steady, ...options, leaseMs, dueAt })
      await deposit('ann', farMs)
      await until(async () => (await info()).pending === 1)
      aheadMs = farMs
      await until(() => hasFailed)

      await deposit('ann', nearMs)
      await until(async () => (await withdrawn()).includes(nearMs))
      t.same(await withdrawn(), [nearMs], 'the backoff has passed, and the deadline has not')
      aheadMs = farMs
      await until(async () => (await withdrawn()).length === 2)
      t.same(await withdrawn(), [nearMs, farMs])
    },
  )
