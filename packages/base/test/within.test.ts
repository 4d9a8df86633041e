import t from 'tap'
import { within } from '../src/internal.ts'
import { manualClock } from '../src/testing/index.ts'

t.test('work that settles in time decides the result, and leaves no timer', async (t) => {
  let timers = 0
  const clock = {
    setTimer: () => {
      timers += 1
      return () => void (timers -= 1)
    },
  }
  t.equal(await within(clock, 10, Promise.resolve('done'), 'late'), 'done')
  await t.rejects(within(clock, 10, Promise.reject(new Error('failed'))), { message: 'failed' })
  t.equal(timers, 0)
})

t.test('late work gives the fallback, and its later failure is not an unhandled rejection', async (t) => {
  const clock = manualClock()
  const work = Promise.withResolvers()
  const results = Promise.all([within(clock, 10, work.promise, 'late'), within(clock, 10, work.promise)])
  await clock.advance(10)
  t.same(await results, ['late', undefined])
  work.reject(new Error('too late'))
  await clock.advance(1)
})
