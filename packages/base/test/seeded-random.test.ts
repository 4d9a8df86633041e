import t from 'tap'
import { seededRandom } from '../src/testing/index.ts'

t.test('a seed is deterministic across releases, because it identifies a failure', async (t) => {
  const random = seededRandom(1)
  t.same([random(), random(), random()], [0.5254774913191795, 0.6426553609780967, 0.9861922117415816])
  t.same(seededRandom(7).shuffled([1, 2, 3, 4, 5]), [3, 2, 4, 1, 5])
})

t.test('numbers lie where they are asked for', async (t) => {
  const random = seededRandom(3)
  for (let count = 0; count < 1_000; count += 1) {
    const [between, upTo] = [random.between(5, 6), random.upTo(3)]
    t.ok(between >= 5 && between < 6 && [0, 1, 2].includes(upTo))
  }
  t.equal(random.pick(['one']), 'one')
  t.throws(() => random.pick([]), { name: 'RangeError' })
  t.equal(random.chance(0), false)
  t.equal(random.chance(1), true)
})
