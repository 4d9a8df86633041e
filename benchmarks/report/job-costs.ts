/** Compares the CPU time of short jobs between processes that take turns. */
import { median, paired, repeated, type Row } from '../table.ts'
import { nextTurn, type Side, takeTurns } from './turns.ts'

/** Microseconds of CPU for one call of each job. */
export type JobCosts = Record<string, number>

/** The first turns include the compiler's threads. */
const warmUpTurns = 3
const measuredTurns = 5

/** Microseconds of CPU, in all threads, for one call of `job`: the median of several turns of `calls`. */
export async function jobCost(calls: number, job: () => unknown): Promise<number> {
  const costs = await repeated(warmUpTurns + measuredTurns, async () => {
    await nextTurn()
    const start = process.cpuUsage()
    for (let call = 0; call < calls; call++) await job()
    const { user, system } = process.cpuUsage(start)
    return (user + system) / calls
  })
  return median(costs.slice(warmUpTurns))
}

/** Runs two scripts that finish with {@link JobCosts}, and yields a row for each job. `targets` has the highest ratios allowed. */
export async function* compareJobs(
  runs: number,
  ours: Side,
  peer: string,
  theirs: Side | undefined,
  targets: Readonly<Record<string, number>> = {},
): AsyncGenerator<Row> {
  const results = await repeated(runs, () => takeTurns<JobCosts>(theirs ? [ours, theirs] : [ours]))
  for (const row of Object.keys(results[0]![0]!)) {
    const figures = paired(results.map(([own, other]) => [own![row]!, other?.[row] ?? NaN]))
    const target = targets[row]
    yield { row, unit: 'µs of CPU', peer, ...figures, promise: 'at most', ...(target && { target }) }
  }
}

/** Compares a script with itself on the checkout `release`. Without one, the rows have only our values. */
export function compareWithRelease(
  { runs, release }: { readonly runs: number; readonly release?: string | undefined },
  side: Side,
  targets?: Readonly<Record<string, number>>,
): AsyncGenerator<Row> {
  const earlier = release === undefined ? undefined : { ...side, checkout: release }
  return compareJobs(runs, side, 'the earlier release', earlier, targets)
}
