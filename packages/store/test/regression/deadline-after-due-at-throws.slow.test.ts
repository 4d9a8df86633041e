// Virtual time.
import { silentLogger, systemClock } from '@quorate/base'
import { until } from '@quorate/testkit'
import t from 'tap'
import type { Any } from '../../src/schema/definition/any.ts'
import { deposits, openConsuming, relay, steady } from '../support/consuming.ts'

const farMs = 600_000
const nearMs = 100
const correct = ({ timeMs, data }: Any) => timeMs + data.cents
const handler = (given: Any, delivery: Any) => relay([given].flat()[0], delivery)

for (const batch of [{}, { batch: 5 }])
  for (const failures of [1, 2, 3, 'until a restart'])
    t.test(
      `an event keeps its deadline if dueAt fails ${failures}, with [${Object.keys(batch).join()}]`,
      async (t) => {
        let aheadMs = 0
        const clock = { ...systemClock, wallTime: () => systemClock.wallTime() + aheadMs }
        const { node, deposit, withdrawn, info } = await openConsuming(t, 0, { clock, logger: silentLogger })
        const options = { ...steady, ...batch, leaseMs: 800, retries: 1_000 }
        let left = typeof failures === 'number' ? failures : Infinity
        const dueAt = (event: Any) => (left-- > 0 ? NaN : correct(event))
        const first = await node.consume('expiry', deposits, handler, { ...options, dueAt })
        await deposit('ann', farMs)
        if (left === Infinity) {
          await until(async () => (await info()).failure !== undefined)
          await first.close()
          await node.consume('expiry', deposits, handler, { ...options, dueAt: correct })
        } else await until(() => left < 0)

        await deposit('ann', nearMs)
        await until(async () => (await withdrawn()).includes(nearMs))
        t.same(await withdrawn(), [nearMs])
        t.equal((await info()).failure, undefined, 'a waiting event is not reported as stuck')
        aheadMs = farMs
        await until(async () => (await withdrawn()).length === 2)
        t.same(await withdrawn(), [nearMs, farMs])
      },
    )
