import t from 'tap'
import { expectProgress } from '../../src/shared-log/expect-progress.ts'

/** Ten events are due, and one is delivered every 20 s until `stopMs`. */
function delivery({ isImpaired = true, stopMs = Infinity }) {
  let nowMs = 0
  const delivered = () => Math.floor(Math.min(nowMs, stopMs) / 20_000)
  const done = expectProgress(async (forMs) => void (nowMs += forMs), {
    limitMs: 60_000,
    missing: () => (delivered() < 10 ? `at ${nowMs}` : undefined),
    impairedSteps: () => (isImpaired ? delivered() : 0),
  })
  return done.then(() => nowMs)
}

t.test('a holder on a lossy link may exceed the limit while it delivers', async (t) => {
  t.equal(await delivery({}), 200_000)
})

t.test('a healthy holder may not, nor one that has stopped delivering', async (t) => {
  await t.rejects(delivery({ isImpaired: false }), /makes progress: at 60000/)
  await t.rejects(delivery({ stopMs: 100_000 }), /makes progress: at 160000/)
})
