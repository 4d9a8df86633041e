import { type Clock, systemClock } from '@quorate/base'
import { addReach, noReach, type Reach } from '../reach.ts'
import type { Mode } from './modes.ts'
import type { FailedSeed } from './run.ts'
import { SeedProcess } from './seed-process.ts'

/** The length of a campaign: seeds or simulated hours for each mode, or minutes of real time that the modes share. */
export type CampaignGoal =
  | { readonly seeds: number }
  | { readonly hours: number }
  | { readonly minutes: number }

type Runner = Pick<SeedProcess, 'run' | 'kill'>

/** What a campaign runs. */
export interface CampaignOptions {
  readonly modes: readonly Mode[]
  /** Each mode runs consecutive seeds from this one. */
  readonly firstSeed: number
  readonly goal: CampaignGoal
  /** Seeds to run in parallel. Results do not depend on it, but a goal in hours may run a few more seeds. @default 1 */
  readonly jobs?: number
  readonly onFailure?: (mode: Mode, failed: FailedSeed) => void
  readonly clock?: Pick<Clock, 'now'>
  readonly openRunner?: () => Runner
}

/** What the finished seeds of one mode add up to. */
export interface ModeTotals {
  readonly mode: Mode
  seeds: number
  events: number
  /** Simulated time. */
  hours: number
  cpuMs: number
  elapsedMs: number
  readonly reach: Reach
  readonly failures: FailedSeed[]
  /** The seeds without a result, and when each began. */
  readonly unfinished: Map<number, number>
}

const hourMs = 3_600_000
const startedSeeds = ({ seeds, unfinished }: ModeTotals): number => seeds + unfinished.size

/** Runs seeds until its goal is reached, whether or not some fail. */
export class Campaign {
  /** One entry for each mode, which is updated as seeds finish. */
  readonly totals: readonly ModeTotals[]
  readonly #options: CampaignOptions
  readonly #clock: Pick<Clock, 'now'>
  readonly #beganMs: number
  readonly #runners: readonly Runner[]
  #isStopped = false

  constructor(options: CampaignOptions) {
    const { modes, jobs = 1, clock = systemClock, openRunner = () => new SeedProcess() } = options
    this.#options = options
    this.#clock = clock
    this.#beganMs = clock.now()
    this.#runners = Array.from({ length: jobs }, openRunner)
    this.totals = modes.map((mode) => ({
      mode,
      seeds: 0,
      events: 0,
      hours: 0,
      cpuMs: 0,
      elapsedMs: 0,
      reach: noReach(),
      failures: [],
      unfinished: new Map(),
    }))
  }

  get elapsedMs(): number {
    return this.#clock.now() - this.#beganMs
  }

  /** Every mode runs at least one seed. A seed that has begun runs to its end, or a hang near the deadline would go unseen. */
  async run(): Promise<readonly ModeTotals[]> {
    try {
      await Promise.all(this.#runners.map((runner) => this.#work(runner)))
      return this.totals
    } finally {
      this.stop()
    }
  }

  /** Ends `run` early. The running seeds stay unfinished, and are not failures. */
  stop(): void {
    this.#isStopped = true
    for (const runner of this.#runners) runner.kill()
  }

  async #work(runner: Runner): Promise<void> {
    for (let total = this.#next(); total !== undefined; total = this.#next()) {
      const seed = this.#options.firstSeed + startedSeeds(total)
      const beganMs = this.elapsedMs
      total.unfinished.set(seed, beganMs)
      const { result, cpuMs } = await runner.run({ seed, application: total.mode.application })
      if (this.#isStopped) return
      total.unfinished.delete(seed)
      total.seeds += 1
      total.cpuMs += cpuMs
      total.elapsedMs += this.elapsedMs - beganMs
      if ('message' in result) {
        total.failures.push(result)
        this.#options.onFailure?.(total.mode, result)
      } else {
        addReach(total.reach, result.reach)
        total.events += result.events
        total.hours += result.virtualMs / hourMs
      }
    }
  }

  /** Among the modes that have not reached the goal, the one that has had the least time. */
  #next(): ModeTotals | undefined {
    const nowMs = this.elapsedMs
    const spentMs = ({ elapsedMs, unfinished }: ModeTotals): number =>
      [...unfinished.values()].reduce((sum, beganMs) => sum + nowMs - beganMs, elapsedMs)
    return this.totals
      .filter((total) => !this.#isDone(total))
      .toSorted((one, other) => spentMs(one) - spentMs(other))[0]
  }

  #isDone(total: ModeTotals): boolean {
    const { goal } = this.#options
    if ('seeds' in goal) return startedSeeds(total) >= goal.seeds
    if ('hours' in goal) return total.hours >= goal.hours
    return startedSeeds(total) > 0 && this.elapsedMs >= goal.minutes * 60_000
  }
}
