import t from 'tap'
import { virtualQuorum } from '../support/virtual-quorum.ts'

t.test('concurrent barriers on a follower share a request', async (t) => {
  const { time, network, node } = await virtualQuorum(t)
  let frames = 0
  network.inspect({ label: () => void (frames += 1) })
  await time.settle(Promise.all(Array.from({ length: 1_000 }, () => node(2).barrier())))
  t.ok(frames > 0 && frames < 50, `${frames} frames`)
})
