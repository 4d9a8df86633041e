import { spawnSync } from 'node:child_process'
import t from 'tap'
import { backgroundClock, sleep, systemClock, systemRandom } from '../src/clock.ts'
import { manualClock } from '../src/testing/manual-clock.ts'

t.test('a sleep ends when its time has come, and not before', async (t) => {
  const clock = manualClock()
  let awake = false
  void sleep(clock, 100).then(() => {
    awake = true
  })
  await clock.advance(99)
  t.equal(awake, false)
  await clock.advance(1)
  t.equal(awake, true)
  t.equal(clock.pendingTimers, 0)
})

t.test('an aborted sleep rejects with the reason and leaves no timer', async (t) => {
  const clock = manualClock()
  const controller = new AbortController()
  const sleeping = sleep(clock, 100, controller.signal)
  controller.abort(new Error('up'))
  await t.rejects(sleeping, { message: 'up' })
  await t.rejects(sleep(clock, 100, controller.signal), { message: 'up' })
  t.equal(clock.pendingTimers, 0)
})

t.test('timers of the manual clock come due in order of time, then in the order they were set', async (t) => {
  const clock = manualClock({ wallTime: 1_000 })
  const fired: string[] = []
  const note = (name: string) => () => fired.push(`${name} at ${clock.now()}`)
  clock.setTimer(20, note('late'))
  clock.setTimer(10, note('first'))
  clock.setTimer(10, () => {
    note('second')()
    void Promise.resolve().then(() => clock.setTimer(5, note('of a promise job')))
  })
  const cancel = clock.setTimer(10, note('cancelled'))
  cancel()
  await clock.advance(30)
  t.strictSame(fired, ['first at 10', 'second at 10', 'of a promise job at 15', 'late at 20'])
  t.equal(clock.now(), 30)
  t.equal(clock.wallTime(), 1_030)
})

t.test('the wall time of the manual clock stays whole between milliseconds', async (t) => {
  const clock = manualClock({ wallTime: 1_000 })
  await clock.advance(2.75)
  t.equal(clock.now(), 2.75)
  t.equal(clock.wallTime(), 1_002)
})

t.test(
  'the system’s time goes forward, its timers can be cancelled, its randomness is in [0, 1)',
  async (t) => {
    const before = systemClock.now()
    const cancel = systemClock.setTimer(0, () => t.fail('it was cancelled'))
    cancel()
    await sleep(systemClock, 1)
    t.ok(systemClock.now() > before)
    t.ok(systemClock.wallTime() > Date.UTC(2024, 0))
    const random = systemRandom()
    t.ok(random >= 0 && random < 1)
  },
)

t.test('a timer of more than 24 days waits, though the machine counts no further', async (t) => {
  const cancel = systemClock.setTimer(2 ** 31, () => t.fail('it came at once'))
  await sleep(systemClock, 20)
  cancel()
})

t.test('a manual clock advances until a promise settles, up to a limit', async (t) => {
  const clock = manualClock()
  t.equal(await clock.settle(sleep(clock, 500).then(() => 'done')), 'done')
  t.ok(clock.now() >= 500 && clock.now() <= 520)
  await t.rejects(clock.settle(Promise.reject(new Error('no'))), { message: 'no' })
  await t.rejects(clock.settle(new Promise(() => undefined), 1_000), { message: /1000 ms/ })
})

t.test('a background timer does not keep the process alive', async (t) => {
  const program = `import { backgroundClock } from '${import.meta.resolve('../src/clock.ts')}'
    backgroundClock.setTimer(60_000, () => undefined)`
  const { status } = spawnSync(process.execPath, ['--input-type=module', '-e', program], { timeout: 20_000 })
  t.equal(status, 0)
  await new Promise<void>((resolve) => {
    // Something else has to keep this process.
    const waiting = setTimeout(() => t.fail('it did not come'), 10_000)
    backgroundClock.setTimer(1, () => {
      clearTimeout(waiting)
      resolve()
    })
  })
})

t.test(
  'a timer of the background clock without a delay does not wait for something else to happen',
  async (t) => {
    let cancel = (): void => undefined
    const first = await new Promise((resolve) => {
      cancel = systemClock.setTimer(5_000, () => resolve('something else'))
      systemClock.setTimer(200, () =>
        backgroundClock.setTimer(0, () => systemClock.setTimer(1, () => resolve('the timer'))),
      )
    })
    cancel()
    t.equal(first, 'the timer')
  },
)
