import { manualClock } from '@quorate/base/testing'
import { openMemoryLog } from '@quorate/log/memory'
import { again, command, openStore } from '@quorate/store'
import { localOrdering } from '@quorate/store/internal'
import t from 'tap'
import { addUnit, fleet } from '../../src/index.ts'

/**
 * Runs a placement in steps. Each takes the given milliseconds of the wall clock, while the timers stand still.
 *
 * @returns the milliseconds between the steps
 */
async function restsAfter(stepsMs: readonly number[]): Promise<number[]> {
  const timers = manualClock()
  const calledMs: number[] = []
  let spentMs = 0
  const clock = { ...timers, wallTime: () => timers.wallTime() + spentMs }
  const workers = fleet(1, {})
  const add = command({ workers }, {}, (tx) => addUnit(tx.workers, 'u'))
  const place = workers.onChange({ workers }, () => {
    const stepMs = stepsMs[calledMs.push(timers.now()) - 1]
    spentMs += stepMs ?? 0
    return stepMs === undefined ? undefined : again
  })
  const log = await openMemoryLog({ clock })
  const store = await timers.settle(
    openStore({ workers, add, place }, { log: localOrdering({ log, clock }), clock }),
  )
  await timers.settle(store.execute.add({}))
  await timers.advance(10_000)
  await timers.settle(store.close())
  await log.close()
  return calledMs.slice(1).map((atMs, index) => atMs - calledMs[index]!)
}

t.test('a placement in several steps rests after each for as long as it took', async (t) => {
  t.same(await restsAfter([0, 500, 30, 300]), [100, 600, 100, 400])
})

t.test('a rest lasts at most two seconds', async (t) => {
  t.same(await restsAfter([60_000]), [2_100])
})
