// Virtual time.
import { systemClock } from '@quorate/base'
import t from 'tap'
import { command, openStore } from '../../src/index.ts'

t.test('reading at.up after the store has closed starts no timer', async (t) => {
  let timers = 0
  const clock = {
    now: () => systemClock.now(),
    wallTime: () => systemClock.wallTime(),
    setTimer(delayMs: number, callback: () => void) {
      timers += 1
      return systemClock.setTimer(delayMs, callback)
    },
  }
  let kept: { readonly up: number } | undefined
  const keep = command({}, {}, (_tx, _input, at) => void (kept = at))
  const store = await openStore({ keep }, { path: t.testdir(), clock })
  await store.execute.keep({})
  await store.close()
  timers = 0
  t.equal(kept?.up, 0)
  t.equal(timers, 0)
})
