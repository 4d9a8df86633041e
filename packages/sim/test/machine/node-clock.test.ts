import t from 'tap'
import { NodeClock } from '../../src/machine/node-clock.ts'
import { VirtualTime } from '../../src/machine/virtual-time.ts'

const nothing = (): void => undefined

t.test('a clock that runs fast calls its timers early in true time', async (t) => {
  const time = new VirtualTime()
  const clock = new NodeClock(time, { rate: 1.25, wallOffsetMs: 0 })
  let calledMs = 0
  clock.setTimer(100, () => (calledMs = time.nowMs))
  await time.run(200, nothing)
  t.equal(calledMs, 80)
})

t.test('no event reaches a paused process until it resumes, and none reaches a dead one', async (t) => {
  const time = new VirtualTime()
  const clock = new NodeClock(time, { rate: 1, wallOffsetMs: 0 })
  const called: string[] = []
  clock.setTimer(10, () => called.push('timer'))
  clock.stop()
  clock.enter(() => called.push('message'))
  await time.run(20, nothing)
  t.same(called, [])
  clock.resume()
  await time.run(1, nothing)
  t.same(called, ['message', 'timer'])
  clock.kill()
  clock.enter(() => called.push('too late'))
  t.same(called.length, 2)
})
