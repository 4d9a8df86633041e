import { once } from 'node:events'
import { closeSync, mkdirSync, openSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { eventually, launch } from '@quorate/testkit'
import { ProcessCluster, type Server, withAdmin } from '../cluster.ts'
import type { Job, Outcome, Suite } from './suite.ts'

/** The outcome of each test, by job. A flaky test failed, and passed when its job was repeated. */
export type Results = Record<string, Record<string, Outcome | 'flaky'>>

const jobTimeoutMs = 12 * 60_000

/** Runs the jobs that match `only` on a new cluster, and repeats those that fail once. Leaves their output in `directory`. */
export async function runSuite(
  suite: Suite,
  server: Server,
  directory: string,
  only: RegExp,
): Promise<Results> {
  mkdirSync(directory, { recursive: true })
  const properties = {
    // The suites are written for Kafka's default.
    'min.insync.replicas': 1,
    'transaction.state.log.num.partitions': 4,
    ...(await suite.properties(directory)),
  }
  await using cluster = await ProcessCluster.format({ server, directory, nodes: 3, properties })
  cluster.start()
  await cluster.settled()
  await eventually('the offsets topic exists', () =>
    withAdmin(cluster.brokers, (admin) => admin.describeGroups(['any'])),
  )

  const run = async (job: Job, log: string): Promise<Record<string, Outcome>> => {
    const file = openSync(join(directory, log), 'w')
    const child = launch(job.command, {
      cwd: job.cwd,
      env: { ...process.env, ...job.env },
      stdio: ['ignore', file, file],
      timeout: jobTimeoutMs,
      killSignal: 'SIGKILL',
    })
    closeSync(file)
    const [code] = (await once(child, 'close')) as [number | null]
    const outcomes = Object.fromEntries(suite.outcomes(readFileSync(join(directory, log), 'utf8')))
    // A crash or a timeout may leave no report.
    return code === 0 || hasFailure(outcomes) ? outcomes : { ...outcomes, exit: 'failed' }
  }
  const results: Results = {}
  const jobs = (await suite.jobs(cluster.brokers, directory)).filter(({ name }) => only.test(name)).values()
  const work = async (): Promise<void> => {
    for (const job of jobs) {
      const first = await run(job, `${job.name}.log`)
      const second = hasFailure(first) ? await run(job, `${job.name}.repeated.log`) : {}
      const result: Results[string] = { ...second, ...first }
      for (const [test, outcome] of Object.entries(first))
        if (outcome === 'failed' && (second[test] === 'passed' || !hasFailure(second))) result[test] = 'flaky'
      results[job.name] = result
    }
  }
  await Promise.all(Array.from({ length: suite.concurrency }, work))
  const ended = cluster.processes.find((child) => child.exitCode !== null || child.signalCode !== null)
  if (ended !== undefined) throw new Error(`a broker ended during the tests; see ${directory}`)
  return results
}

function hasFailure(outcomes: Record<string, Outcome>): boolean {
  return Object.values(outcomes).includes('failed')
}
