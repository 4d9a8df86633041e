import t from 'tap'
import { fuzz } from './fuzz.ts'

t.test('mutated requests cause no internal error', async (t) => {
  const { answered, closed, problems } = await fuzz({ seed: 1, requests: 1_000 })
  t.same(problems, [])
  t.ok(answered > 250 && closed > 100, `${answered} answered, ${closed} closed`)
})
