// Virtual time.
import { silentLogger, systemClock } from '@quorate/base'
import { until } from '@quorate/testkit'
import t from 'tap'
import { deposits, openConsuming } from '../support/consuming.ts'
import type { Any } from '../../src/schema/definition/any.ts'

t.test(
  'an event that keeps failing is a problem, and its failure stays current, until it is skipped',
  async (t) => {
    let [aheadMs, text] = [0, 'first']
    const clock = { ...systemClock, now: () => systemClock.now() + aheadMs }
    const { node, info } = await openConsuming(t, 2, { clock, logger: silentLogger })
    const handler = ({ offset }: { offset: number }) =>
      offset === 1 ? Promise.reject(new Error(text)) : undefined
    await node.consume('mail', deposits, handler, {
      retries: Infinity,
      backoffMs: 1,
      leaseMs: 600_000,
      stallMs: Infinity,
    })
    await until(async () => (await info()).failure?.message === 'first')
    const problems = async () =>
      (await node.status()).problems.filter(({ code }: { code: string }) => code === 'STORE_CONSUMER_STALLED')
    t.same(await problems(), [])
    text = 'later'
    await until(async () => ((aheadMs += 1_000), (await problems()).length > 0), { timeoutMs: 20_000 })
    t.match(await problems(), [{ details: { consumer: 'mail', offset: 1 } }])
    aheadMs += 30_000
    await until(async () => (await info()).failure?.message === 'later', { timeoutMs: 60_000 })
    await node.consumers.skip('mail', { position: 0 })
    await until(async () => (await problems()).length === 0)
  },
)

for (const options of [{}, { batch: 100 }, { key: () => 'all' }])
  t.test(
    `a handler that hangs stays a problem while no process holds the name, with [${Object.keys(options).join()}]`,
    async (t) => {
      let skippedMs = 0
      const clock = { ...systemClock, now: () => systemClock.now() + skippedMs }
      const { node, client, info, erase } = await openConsuming(t, 100, { clock })
      let hangs = 0
      const handler = (given: Any) =>
        [given].flat().some(({ offset }) => offset === 70) && (hangs++, new Promise(() => undefined))
      const consumer = await client.consume('pay', deposits, handler, {
        ...options,
        leaseMs: 200,
        stallMs: 100,
        retries: Infinity,
      })
      await until(async () => (await info()).failure?.offset === 70)
      t.ok(hangs <= 3, 'one stall splits a batch into single events')
      await consumer.close()
      const stalled = async () =>
        (await node.status()).problems.filter(({ details }: Any) => details.consumer === 'pay')
      await until(async () => ((skippedMs += 1_000), (await stalled()).length > 0))
      t.match(await stalled(), [{ code: 'STORE_CONSUMER_STALLED', details: { offset: 70 } }])
      if ('key' in options) await client.consumers.pause('pay')
      else await erase('ann')
      await until(async () => (await stalled()).length === 0)
    },
  )
