import t from 'tap'
import { VirtualTime } from '../../src/machine/virtual-time.ts'

const nothing = (): void => undefined

t.test(
  'timers are called in order of their time, those of one moment in the order they were set',
  async (t) => {
    const time = new VirtualTime()
    const called: number[] = []
    for (const delayMs of [5, 3, 9, 3, 1]) time.setTimer(delayMs, () => called.push(time.nowMs))
    const cancel = time.setTimer(4, () => called.push(-1))
    cancel()
    await time.run(6, nothing)
    t.same(called, [1, 3, 3, 5])
    t.equal(time.nowMs, 6)
  },
)

t.test('an endless loop of timers at one instant is detected', async (t) => {
  const time = new VirtualTime()
  const again = (): void => void time.setTimer(0, again)
  again()
  await t.rejects(time.run(1, nothing), /virtual time advances/)
})
