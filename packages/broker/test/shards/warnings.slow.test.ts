import t, { type Test } from 'tap'
import { Counters } from './counters.ts'
import { recordedLogger } from './recorded-logger.ts'

async function open(t: Test, assignments: number[][]) {
  const { logger, warnings } = recordedLogger()
  const system = await Counters.open([11, 12, 13], assignments, {}, 2, { logger })
  t.teardown(() => system.cluster.close())
  return { system, clock: system.cluster.clock, warnings }
}

const ledBy11 = (count: number) => Array.from({ length: count }, () => [11, 12, 13])

t.test('the warnings about one follower are summarized, and end with the fault', async (t) => {
  const { system, clock, warnings } = await open(t, ledBy11(10))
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
