import cluster from 'node:cluster'
import { join } from 'node:path'
import { ask, nextMessage } from '@quorate/testkit'
import { findPostgresql, notInstalled, startPostgresql } from '@quorate/testkit/postgresql'
import t from 'tap'

const skip = findPostgresql() === undefined && notInstalled

t.test('four workers of a node:cluster keep one leader', { skip }, async (t) => {
  await using server = await startPostgresql()
  const exec = join(import.meta.dirname, 'support', 'cluster-worker.ts')
  cluster.setupPrimary({ exec, execArgv: [], args: [JSON.stringify(server.connection)] })
  const workers = Array.from({ length: 4 }, () => cluster.fork({ NODE_OPTIONS: '' }).process)
  using _ = { [Symbol.dispose]: () => workers.forEach((worker) => worker.kill('SIGKILL')) }
  await Promise.all(workers.map(nextMessage))

  const reports = (await Promise.all(workers.map((worker) => ask(worker)))) as {
    isLeader: boolean
    changes: number
    counts: number[]
  }[]

  t.same(
    reports.map(({ changes }) => changes),
    [0, 0, 0, 0],
    'changes of leadership',
  )
  t.equal(reports.filter(({ isLeader }) => isLeader).length, 1, 'leaders')
  t.same(
    reports.flatMap(({ counts }) => counts).toSorted((a, b) => a - b),
    Array.from({ length: 200 }, (_, index) => index + 1),
    'every command ran once',
  )
})
