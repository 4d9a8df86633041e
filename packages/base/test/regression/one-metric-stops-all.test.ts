import t from 'tap'
import { silentLogger } from '../../src/index.ts'
import { guardedMetrics } from '../../src/guarded-metrics.ts'

/** A guarded sink that throws for every name but `known`. */
function guarded() {
  const calls: string[] = []
  const errors: object[] = []
  const take = (name: string): void => {
    calls.push(name)
    if (name !== 'known') throw new Error('no such metric')
  }
  const logger = { ...silentLogger, error: (fields: object) => void errors.push(fields) }
  return { calls, errors, metrics: guardedMetrics({ set: take, add: take, record: take }, logger) }
}

for (const method of ['set', 'add', 'record'] as const)
  t.test(`${method} drops only the names that have thrown, and reports each once`, async (t) => {
    const { calls, errors, metrics } = guarded()
    for (const name of ['new', 'known', 'new', 'newer', 'known', 'newer']) metrics[method](name, 1)
    t.same(calls, ['new', 'known', 'newer', 'known'])
    t.match(errors, { length: 2, 0: { metric: 'new' }, 1: { metric: 'newer' } })
  })

t.test('it remembers and reports a limited number of names', async (t) => {
  const { calls, errors, metrics } = guarded()
  for (let index = 0; index < 2_000; index++) metrics.add(`name ${index}`, 1)
  for (const name of ['name 0', 'name 1999', 'known']) metrics.add(name, 1)
  t.same(calls.slice(2_000), ['name 1999', 'known'])
  t.equal(errors.length, 1_001)
})
