import t from 'tap'
import { CopyPace } from '../../src/event-index/copy-pace.ts'

/** Copies in steps of `stepMs` beside writers with the given writes per millisecond. */
async function copy({ alone, beside, stepMs = 5 }: { alone: number; beside: number; stepMs?: number }) {
  let [nowMs, written, busyMs, longestPauseMs] = [0, 0, 0, 0]
  const clock = {
    now: () => nowMs,
    wallTime: () => nowMs,
    setTimer(delayMs: number, callback: () => void) {
      nowMs += delayMs
      written += alone * delayMs
      longestPauseMs = Math.max(longestPauseMs, delayMs)
      queueMicrotask(callback)
      return () => {}
    },
  }
  const pace = new CopyPace({ maxLoss: 0.25, written: () => written, clock })
  for (let step = 0; step < 10_000; step++) {
    nowMs += stepMs
    busyMs += stepMs
    written += beside * stepMs
    await pace.next(new AbortController().signal)
  }
  const percent = (share: number): number => Math.round(100 * share)
  return { copying: percent(busyMs / nowMs), kept: percent(written / nowMs / alone), longestPauseMs }
}

t.test('writes lose their share, and the copy gets the more time the less it costs them', async (t) => {
  t.match(await copy({ alone: 10, beside: 0 }), { kept: 75, copying: 25 })
  t.match(await copy({ alone: 10, beside: 5 }), { kept: 75, copying: 50 })
})

t.test('a copy that delays no write still leaves a third of the time to reads', async (t) => {
  t.match(await copy({ alone: 0, beside: 0 }), { copying: 67 })
  t.match(await copy({ alone: 10, beside: 10 }), { kept: 100, copying: 67 })
})

t.test('a step that has stalled is followed by a short pause', async (t) => {
  t.match(await copy({ alone: 10, beside: 0, stepMs: 60_000 }), { longestPauseMs: 2_000 })
})
