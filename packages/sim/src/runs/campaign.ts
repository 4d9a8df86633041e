import { addReach, noReach, type Reach } from '../reach.ts'
import { RunThread } from './run-thread.ts'
import { type ApplicationName, type FailedSeed, type RunResult, runSeed } from './run.ts'

/** The length of a campaign: a number of seeds, or an amount of simulated time. */
export type CampaignGoal = { readonly firstSeed: number } & (
  | { readonly seeds: number }
  | { readonly hours: number }
)

/** The result of a campaign. */
export interface CampaignResult {
  readonly seeds: number
  readonly events: number
  /** Simulated time. */
  readonly hours: number
  readonly violations: number
  readonly reach: Reach
}

const hourMs = 3_600_000

/**
 * Runs seeds in order. A failing seed is passed to `onFailure`, and the campaign continues.
 *
 * @param jobs - seeds to run in parallel, each in its own thread; a single job needs none. Results do not depend on it, but a
 *   goal in hours may run a few more seeds.
 */
export async function runCampaign(
  goal: CampaignGoal,
  onFailure: (failed: FailedSeed) => void,
  jobs = 1,
  application: ApplicationName = 'registers',
): Promise<CampaignResult> {
  const total = { seeds: 0, events: 0, hours: 0, violations: 0, reach: noReach() }
  let nextSeed = goal.firstSeed
  const isDone = (): boolean =>
    'seeds' in goal ? nextSeed >= goal.firstSeed + goal.seeds : total.hours >= goal.hours
  const take = (result: RunResult): void => {
    total.seeds += 1
    if ('message' in result) {
      total.violations += 1
      return onFailure(result)
    }
    addReach(total.reach, result.reach)
    total.events += result.events
    total.hours += result.virtualMs / hourMs
  }
  const runAll = async (run: (seed: number) => Promise<RunResult>): Promise<void> => {
    while (!isDone()) {
      const seed = nextSeed
      nextSeed += 1
      take(await run(seed))
    }
  }
  const runInThread = async (): Promise<void> => {
    await using thread = new RunThread(application)
    await runAll((seed) => thread.run(seed))
  }
  if (jobs === 1) await runAll((seed) => runSeed(seed, application))
  else await Promise.all(Array.from({ length: jobs }, runInThread))
  return total
}
