import t from 'tap'
import { Congestion } from '../src/client/congestion.ts'

/** @param samples - the time outside the leader and inside it, repeated */
function holdAfter(samples: [number, number][], congestion = new Congestion()) {
  for (let count = 0; count < 30; count++)
    for (const [outsideMs, servedMs] of samples) congestion.record(outsideMs + servedMs, servedMs)
  return congestion.holdMs
}

t.test('a batch waits only while requests wait for a processor', async (t) => {
  t.equal(new Congestion().holdMs, 0)
  t.equal(
    holdAfter([
      [0.2, 1],
      [0.3, 1.5],
    ]),
    0,
    'idle machines',
  )
  t.equal(
    holdAfter([
      [20, 1],
      [28, 1],
    ]),
    0,
    'a distant client with jitter',
  )
  t.equal(
    holdAfter([
      [0.2, 20],
      [1.5, 40],
    ]),
    0,
    'distant followers',
  )
  t.equal(
    holdAfter([
      [0.2, 1],
      [0.3, 900],
    ]),
    0,
    'slow commands',
  )
  t.ok(
    holdAfter([
      [0.2, 1],
      [3, 10],
    ]) > 5,
    'busy processors',
  )
})

t.test('the wait has a limit, and ends with the congestion', async (t) => {
  const congestion = new Congestion()
  t.equal(
    holdAfter(
      [
        [0.2, 1],
        [500, 1],
      ],
      congestion,
    ),
    50,
  )
  t.equal(
    holdAfter(
      [
        [0.2, 1],
        [0.2, 1],
        [0.2, 1],
      ],
      congestion,
    ),
    0,
  )
})
