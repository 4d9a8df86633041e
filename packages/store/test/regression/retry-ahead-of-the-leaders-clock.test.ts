// Virtual time.
import { silentLogger, systemClock } from '@quorate/base'
import { until } from '@quorate/testkit'
import t from 'tap'
import { openStore } from '../../src/index.ts'
import { sizable } from '../support/notes.ts'

t.test("a successful retry counts although its backoff has not ended by the leader's clock", async (t) => {
  const nowMs = Date.now()
  const ports = { clock: { ...systemClock, wallTime: () => nowMs }, logger: silentLogger }
  await using store = await openStore(sizable, { path: t.testdir(), history: 'permanent', ...ports })
  await store.execute.say({ from: 0, count: 2, bytes: 1 })
  const calls: number[] = []
  await store.consume(
    'keyed',
    {},
    ({ data }) => {
      if (calls.push(data.id) === 1) throw new Error('once')
    },
    { key: () => 'same', backoffMs: 20 },
  )
  await until(() => calls.includes(1))
  t.same(calls, [0, 0, 1])
})
