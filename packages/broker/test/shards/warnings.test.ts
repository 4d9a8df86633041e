import { ConfigOperation, ConfigResource } from '@quorate/controller'
import t, { type Test } from 'tap'
import { Counters } from './counters.ts'
import { recordedLogger } from './recorded-logger.ts'

async function open(t: Test, assignments: number[][], minimum: number | 'unset') {
  const { logger, warnings } = recordedLogger()
  const system = await Counters.open([11, 12, 13], assignments, {}, minimum, { logger })
  t.teardown(() => system.cluster.close())
  return { system, clock: system.cluster.clock, warnings }
}

const ledBy11 = (count: number) => Array.from({ length: count }, () => [11, 12, 13])

t.test('the warnings about one follower are summarized, and end with the fault', async (t) => {
  const { system, clock, warnings } = await open(t, ledBy11(10), 2)
  const messages = () => warnings().map(({ message }) => message)
  system.transit = (_, to, kind) => to === 13 && kind === 'write' && new Promise(() => undefined)
  system.isolated.add(13)
  await clock.settle(Promise.all(system.partitions.map((_, shard) => system.increment(11, 'a', shard))))
  await clock.advance(2_000)
  t.match(messages().toSorted(), { length: 2, 0: /^broker 13 lags in/, 1: /^cannot replicate .* broker 13/ })

  system.isolated.clear()
  await clock.advance(60_000)
  t.match(
    warnings().find(({ message }) => message.includes('about the lag of broker 13')),
    {
      code: 'BROKER_CATCH_UP_FAILED',
      repeated: 9,
      message: /^9 more warnings/,
    },
  )
  await clock.advance(61_000)
  t.equal(warnings().length, 4)
})

t.test('a leader of three replicas warns once if their topic has no minimum', async (t) => {
  const { warnings } = await open(t, ledBy11(3), 'unset')
  t.match(warnings(), { length: 1, 0: { code: 'BROKER_MIN_ISR_UNSET', message: /topic counters has 3/ } })
})

t.test('a topic that sets a minimum of 1 gets no warning', async (t) => {
  t.same((await open(t, ledBy11(1), 1)).warnings(), [])
})

t.test("nor does a move of two replicas, or the cluster's minimum of 2", async (t) => {
  const { system, clock, warnings } = await open(t, [[11, 12]], 'unset')
  await clock.settle(system.move(0, [11, 13]))
  await system.cluster.until(() => system.isHealed)
  const configs = [{ name: 'min.insync.replicas', configOperation: ConfigOperation.set, value: '2' }]
  await clock.settle(
    system.execute.incrementalAlterConfigs({
      resources: [{ resourceType: ConfigResource.broker, resourceName: '', configs }],
    }),
  )
  await clock.settle(system.move(0, [11, 12, 13]))
  await system.cluster.until(() => system.isHealed)
  await clock.advance(50)
  t.same(warnings(), [])
})
