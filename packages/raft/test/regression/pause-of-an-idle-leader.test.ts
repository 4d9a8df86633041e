import { sleep } from '@quorate/base'
import t from 'tap'
import { pausedQuorum } from '../node/paused-quorum.ts'

// A leader that woke answered the abandoned fetch, and held its retry beyond the follower's deadline.

for (const voters of [3, 5])
  for (const pipelinesFetches of [false, true])
    t.test(
      `a pause of 1.4 s does not depose the leader of ${voters}, pipelining: ${pipelinesFetches}`,
      async (t) => {
        const { clock, leader, epoch, pause, close } = await pausedQuorum({ voters, pipelinesFetches })
        t.teardown(close)
        const before = epoch()
        for (let idleMs = 0; idleMs < 1_000; idleMs += 120) {
          await clock.settle(leader().submit(Uint8Array.of(1)))
          await clock.advance(idleMs)
          pause(leader(), 1_400)
          await clock.advance(3_000)
        }
        t.equal(epoch(), before)
      },
    )

t.test('an attachment that is sent during the retry gets its answer', async (t) => {
  const { clock, nodes, leader, pause, close } = await pausedQuorum({ voters: 3, pipelinesFetches: false })
  t.teardown(close)
  const paused = leader()
  paused.attachments.serve((bytes) => sleep(clock, 20).then(() => bytes))
  await clock.settle(paused.submit(Uint8Array.of(1)))
  await clock.advance(400)
  pause(paused, 1_400)
  await clock.advance(1_300)
  const { attachments } = nodes.find((node) => node !== paused)!
  t.same(await clock.settle(attachments.send(paused.id, Uint8Array.of(7))), Uint8Array.of(7))
})
