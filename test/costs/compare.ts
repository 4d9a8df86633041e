/**
 * Compares the runs of one program on a release and on the head, which have the same settings in the same order.
 *
 * A single run can be worse by chance, such as the phase of a timer. A median over all settings would hide a regression that needs
 * a certain round trip, size or pause. So the median is taken in every band of settings that are neighbours in one of those.
 */
import { type Counts, countNames, type Run, type Setting } from './costs.ts'

/** One count at one setting. */
interface Sample {
  readonly setting: Setting
  readonly release: number
  readonly head: number
  readonly limit: number
}

interface Pair {
  readonly setting: Setting
  readonly release: Run
  readonly head: Run
}

/** What a correction is known to add to one count. */
export interface ExpectedCost {
  readonly step: string
  readonly count: keyof Counts
  readonly extra: number
}

const axes = ['roundTripMs', 'bytes', 'pauseMs'] as const

/** What is allowed beyond 25%. The bytes are those of two small requests, with and without their responses. */
function marginsOf({ roundTripMs }: Setting): Counts {
  return {
    ms: roundTripMs,
    requests: 2,
    bytes: 1_024,
    clientRequests: 2,
    clientBytes: 256,
    records: 2,
    calls: 0,
    elections: 0,
  }
}

/** @returns a line for each failure of the head, each count that is worse, and each new warning or problem */
export function regressionsOf(
  release: readonly Run[],
  head: readonly Run[],
  expected: readonly ExpectedCost[] = [],
): string[] {
  const pairs = head.map((run, index) => ({ setting: run.setting, release: release[index]!, head: run }))
  return [...failuresOf(head), ...worseCounts(pairs, expected), ...newSignals(pairs)]
}

/** @returns a line for each kind of failure */
export function failuresOf(runs: readonly Run[]): string[] {
  const failed = runs.filter(({ failure }) => failure !== undefined)
  const kinds = Map.groupBy(failed, ({ failure }) => failure!.split('\n')[0]!.replaceAll(/[\d.]+/g, ''))
  return Array.from(
    kinds.values(),
    ({ 0: first, length }) =>
      `fails at ${length} of ${runs.length} settings, such as ${JSON.stringify(first!.setting)}: ${first!.failure}`,
  )
}

function* worseCounts(pairs: readonly Pair[], expected: readonly ExpectedCost[]): Iterable<string> {
  for (const step of new Set(pairs.flatMap(({ head }) => Object.keys(head.steps)))) {
    const completed = pairs.filter(({ release, head }) => step in release.steps && step in head.steps)
    for (const count of countNames) {
      const extra = expected.find((each) => each.step === step && each.count === count)?.extra ?? 0
      const samples = completed.map(({ setting, release, head }) => {
        const before = release.steps[step]![count]
        return {
          setting,
          release: before,
          head: head.steps[step]![count],
          limit: Math.max(1.25 * before + marginsOf(setting)[count], before + extra),
        }
      })
      const worse = worseBand(samples)
      if (worse !== undefined) yield `${step}: ${count} ${worse}`
    }
  }
}

/** Looks at whole runs, because the same warning comes in another step when the steps get faster. */
function* newSignals(pairs: readonly Pair[]): Iterable<string> {
  const signalsOf = ({ steps }: Run): string[] =>
    Object.values(steps).flatMap(({ signals }) => Object.keys(signals))
  const completed = pairs.filter(({ release }) => release.failure === undefined)
  for (const signal of new Set(completed.flatMap(({ head }) => signalsOf(head)))) {
    const has = (run: Run): number => Number(signalsOf(run).includes(signal))
    const samples = completed.map(({ setting, release, head }) => ({
      setting,
      release: has(release),
      head: has(head),
      limit: has(release),
    }))
    const isKnown = samples.some(({ release }) => release > 0)
    const worse = isKnown ? worseBand(samples) : worseBand(samples, 1)
    if (worse !== undefined) yield `new warning or problem "${signal}": ${worse}`
  }
}

/** An odd number: about an eighth of the settings, and at least five. Too few settings for a median are judged one by one. */
function bandSize(settings: number): number {
  return settings < 10 ? 1 : Math.max(5, 2 * Math.floor(settings / 16) + 1)
}

/** Describes the samples above their limits and the worst of them, if the median of a band is among them. */
function worseBand(samples: readonly Sample[], size = bandSize(samples.length)): string | undefined {
  const isWorse = ({ head, limit }: Sample): boolean => head > limit
  const found = axes.map((axis) => {
    const sorted = samples.toSorted((a, b) => a.setting[axis] - b.setting[axis])
    const bands = sorted.map((_, start) => sorted.slice(start, start + size).filter(isWorse))
    return { axis, worse: [...new Set(bands.filter(({ length }) => length > size / 2).flat())] }
  })
  const { axis, worse } = found.reduce((most, next) => (next.worse.length > most.worse.length ? next : most))
  if (worse.length === 0) return undefined
  const { release, head, setting } = worse.reduce((worst, next) =>
    next.head - next.limit > worst.head - worst.limit ? next : worst,
  )
  const range = `${axis} ${worse[0]!.setting[axis]} to ${worse.at(-1)!.setting[axis]}`
  return `${release} -> ${head} at a round trip of ${setting.roundTripMs} ms; worse at ${worse.length} of ${samples.length} settings, with ${range}`
}
