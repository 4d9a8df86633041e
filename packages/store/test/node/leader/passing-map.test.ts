import t from 'tap'
import { PassingMap } from '../../../src/node/leader/passing-map.ts'

t.test('a passing map keeps its entries while thousands of others pass through', async (t) => {
  const map = new PassingMap<number, string>()
  const keys = Array.from({ length: 5_000 }, (_, key) => key)
  for (const key of keys) {
    map.set(key, `value ${key}`)
    if (key % 1_000 !== 0) map.delete(key)
  }
  t.same(
    keys.flatMap((key) => map.get(key) ?? []),
    ['value 0', 'value 1000', 'value 2000', 'value 3000', 'value 4000'],
  )
})
