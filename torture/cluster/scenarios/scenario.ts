import type { Lap } from './stopwatch.ts'

/** What a scenario measured, and the most that it may be. */
export interface Measurement {
  /** With its unit at the end. */
  readonly what: string
  readonly value: number
  readonly most: number
  /** For times: milliseconds of them in which a process that was needed waited for a processor. */
  readonly starvedMs?: number
}

/** One thing that goes wrong in a cluster. */
export interface Scenario {
  readonly name: string
  /** @param directory - empty; takes the data of all nodes */
  run(directory: string): Promise<readonly Measurement[]>
}

/** Whether it is within its limit. Time spent waiting for a CPU does not count against the cluster. */
export function isKept({ value, most, starvedMs = 0 }: Measurement): boolean {
  return value - starvedMs <= most
}

/** How long something took. */
export function duration(what: string, { ms, starvedMs }: Lap, mostMs: number): Measurement {
  return { what: `${what}, ms`, value: ms, starvedMs, most: mostMs }
}
