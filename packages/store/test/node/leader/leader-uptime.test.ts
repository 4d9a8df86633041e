import { sleep } from '@quorate/base'
import { manualClock } from '@quorate/base/testing'
import t from 'tap'
import { LeaderUptime } from '../../../src/node/leader/leader-uptime.ts'

t.test('uptime advances as fast when a quorum is slow to confirm', async (t) => {
  const clock = manualClock()
  const time = new LeaderUptime(clock, () => sleep(clock, 450))
  await clock.advance(10_000)
  t.equal(time.upMs, 10_000)
  time.stop()
})

t.test('between any two moments no more time has gone by than on the clock', async (t) => {
  const clock = manualClock()
  const time = new LeaderUptime(clock, () => sleep(clock, 230))
  const seen: number[] = []
  for (let moment = 0; moment < 200; moment += 1) {
    seen.push(time.upMs)
    await clock.advance(17)
  }
  const steps = seen.slice(1).map((upMs, index) => upMs - (seen[index] as number))
  t.ok(
    steps.every((step) => step >= 0 && step <= 17),
    String(steps.filter((step) => step > 17)),
  )
  time.stop()
})

t.test('a leader that is cut off counts no more than a second of it', async (t) => {
  const clock = manualClock()
  const cut = Promise.withResolvers<void>()
  let isCut = false
  const time = new LeaderUptime(clock, () => (isCut ? cut.promise : Promise.resolve()))
  await clock.advance(5_000)
  isCut = true
  await clock.advance(60_000)
  t.ok(time.upMs <= 6_000, `${time.upMs}`)
  isCut = false
  cut.resolve()
  await clock.advance(1_000)
  t.ok(time.upMs <= 7_000, `${time.upMs}`)
  time.stop()
})

t.test('a pause counts as one tick', async (t) => {
  const clock = manualClock()
  let pausedMs = 0
  const paused = { ...clock, now: () => clock.now() + pausedMs }
  const time = new LeaderUptime(paused, () => Promise.resolve())
  await clock.advance(1_000)
  pausedMs = 60_000
  await clock.advance(1_000)
  t.ok(time.upMs >= 1_900 && time.upMs <= 2_200, `${time.upMs}`)
  time.stop()
})

t.test('a quorum that refuses is asked again', async (t) => {
  const clock = manualClock()
  let refusals = 30
  const time = new LeaderUptime(clock, async () => {
    if (refusals-- > 0) throw new Error('no')
  })
  await clock.advance(10_000)
  t.ok(time.upMs >= 7_900 && time.upMs <= 8_100, `${time.upMs}`)
  time.stop()
  await clock.advance(1_000)
  t.equal(clock.pendingTimers, 0)
})
