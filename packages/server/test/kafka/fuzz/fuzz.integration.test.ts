import t from 'tap'
import { fuzz } from './fuzz.ts'

t.test('mutated requests cause no internal error', async (t) => {
  let [answered, closed] = [0, 0]
  const isEnough = () => answered > 250 && closed > 100
  // On a busy machine, the fuzzer gives up on many requests before their responses arrive.
  for (let round = 0; round < 4 && !isEnough(); round++) {
    const result = await fuzz({ seed: 1, requests: 1_000 })
    t.same(result.problems, [])
    answered += result.answered
    closed += result.closed
  }
  t.ok(isEnough(), `${answered} answered, ${closed} closed`)
})
