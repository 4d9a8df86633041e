import { setTimeout } from 'node:timers/promises'
import t from 'tap'
import { schedule } from '../test-runner/schedule.ts'

/** Six tasks that wait for `release`. */
function waitingTasks() {
  const { promise, resolve } = Promise.withResolvers<void>()
  const started: number[] = []
  const tasks = Array.from({ length: 6 }, (_, i) => () => (started.push(i), promise))
  return { tasks, started, release: resolve }
}

t.test('an idle machine gets more tasks, up to maxJobs', async (t) => {
  const { tasks, started, release } = waitingTasks()
  const done = schedule(tasks, { jobs: 2, maxJobs: 4, busyMs: () => 0 })
  t.same(started, [0, 1])
  while (started.length < 4) await setTimeout(20)
  await setTimeout(250)
  t.same(started, [0, 1, 2, 3])
  release()
  await done
  t.same(started, [0, 1, 2, 3, 4, 5])
})

t.test('a busy machine gets no more tasks than jobs', async (t) => {
  const { tasks, started, release } = waitingTasks()
  const done = schedule(tasks, { jobs: 2, maxJobs: 4, busyMs: () => 2 * performance.now() })
  await setTimeout(350)
  t.same(started, [0, 1])
  release()
  await done
})
