import { sleep } from '@quorate/base'
import t from 'tap'
import { openCluster } from '../support/open-cluster.ts'

t.test('a slow first image is no stall of the delta applier, but a slow delta is', async (t) => {
  const { cluster, clock, open } = await openCluster(t)
  const problems = async () => (await clock.settle(cluster.store.status())).problems.map(({ code }) => code)
  let delayMs = 15_000
  const broker = await open({ publishers: [{ name: 'slow', publish: () => sleep(clock, delayMs) }] })
  await clock.advance(14_000)
  t.same(await problems(), [])
  delayMs = 0
  await clock.settle(broker.ready())
  delayMs = 15_000
  await cluster.create('orders', [1])
  await clock.advance(14_000)
  t.same(await problems(), ['STORE_READER_STALLED'])
  delayMs = 0
})
