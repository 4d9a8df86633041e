import { afterOthers, raceSignal } from '@quorate/base/internal'
import { manualClock } from '@quorate/base/testing'
import type { Controller } from '@quorate/controller'
import { type Store, StoreError } from '@quorate/store'
import t from 'tap'
import { ControllerLink, settle } from '../../src/cluster/controller-link.ts'

/** A store whose image is the number of barriers that the test has completed. */
function setUp() {
  const barriers: (() => void)[] = []
  const store = {
    image: 0,
    barrier: ({ signal }: { signal: AbortSignal }) =>
      raceSignal(new Promise<void>((resolve) => barriers.push(resolve)), signal),
  }
  const clock = manualClock()
  const link = new ControllerLink(store as unknown as Store<Controller>, clock)
  const complete = () => {
    barriers[store.image++]!()
    return afterOthers()
  }
  return { link, clock, barriers, complete }
}

t.test('a read waits for a barrier that started after it, and concurrent reads share one', async (t) => {
  const { link, barriers, complete } = setUp()
  const images = Promise.all([link.currentImage(), link.currentImage(), link.currentImage()])
  await complete()
  await complete()
  t.same(await images, [1, 2, 2])
  t.equal(barriers.length, 2)
})

t.test('a read uses the local image if the controller does not respond', async (t) => {
  const { link, clock } = setUp()
  const image = link.currentImage()
  await clock.advance(250)
  t.equal(await image, 0)
})

t.test('a request that exceeds a frame between the nodes gets an error code', async (t) => {
  for (const [code, error] of [
    ['STORE_INPUT_TOO_LARGE', 'POLICY_VIOLATION'],
    ['STORE_ANSWER_INVALID', 'POLICY_VIOLATION'],
    ['STORE_RESULT_TOO_LARGE', 'REQUEST_TIMED_OUT'],
  ] as const)
    t.match(await settle(() => Promise.reject(new StoreError(code, 'too large'))), {
      error,
      message: 'too large',
    })
})
