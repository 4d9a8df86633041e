import t from 'tap'
import { defaultJobs } from '../test-runner/default-jobs.ts'

const gib = 2 ** 30

t.test('each job has a core and a GiB, and one always runs', async (t) => {
  t.equal(defaultJobs(8, 64 * gib), 8)
  t.equal(defaultJobs(64, 2.5 * gib), 2)
  t.equal(defaultJobs(64, 0.5 * gib), 1)
})
