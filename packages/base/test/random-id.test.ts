import t from 'tap'
import { randomId } from '../src/random-id.ts'
import { seededRandom } from '../src/testing/index.ts'

t.test('an id has 128 bits, whatever is drawn', async (t) => {
  t.equal(
    randomId(() => 0),
    '0'.repeat(32),
  )
  t.equal(
    randomId(() => 1 - 2 ** -53),
    'f'.repeat(32),
  )
  const random = seededRandom(1)
  t.equal(new Set(Array.from({ length: 1_000 }, () => randomId(random))).size, 1_000)
})
