import { setImmediate } from 'node:timers/promises'
import t from 'tap'
import { OrderedPool } from '../../src/records/memory/memory-pool.ts'

t.test('memory is granted in order, and a cancelled request does not hold up later ones', async (t) => {
  const pool = new OrderedPool(100)
  const held = pool.tryAcquire(80)!
  const cancel = new AbortController()
  const outcomes: unknown[] = []
  for (const [bytes, signal] of [[40, cancel.signal], [10], [30]] as const)
    void pool.acquire(bytes, signal).then((lease) => outcomes.push(lease?.bytes))
  t.equal(pool.tryAcquire(1), undefined)
  cancel.abort()
  await setImmediate()
  t.same(outcomes, [undefined, 10])
  held.resize(0)
  await setImmediate()
  t.same([outcomes.at(-1), pool.usedBytes, pool.waiting], [30, 40, 0])
})

t.test('a request above the limit is granted once half is free, and only one at a time', async (t) => {
  const pool = new OrderedPool(100)
  const held = pool.tryAcquire(51)!
  t.equal(pool.tryAcquire(500), undefined)
  held.resize(50)
  t.same([pool.tryAcquire(500)?.bytes, pool.tryAcquire(500)], [500, undefined])
})
