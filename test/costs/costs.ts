/** What a program is given, and what is counted while it runs. */

export interface Setting {
  readonly roundTripMs: number
  /** The size of a row, event or record, unless a step names its own. */
  readonly bytes: number
  /** The length of a quiet time, or of a slow call. */
  readonly pauseMs: number
  readonly seed: number
}

export const tableSettings: readonly Setting[] = [1, 30, 200].map((roundTripMs) => ({
  roundTripMs,
  bytes: 2_000,
  pauseMs: 3_000,
  seed: 1,
}))

export const countNames = [
  'ms',
  'requests',
  'bytes',
  'clientRequests',
  'clientBytes',
  'records',
  'calls',
  'elections',
] as const

export type Counts = Record<(typeof countNames)[number], number>

/** The costs of one step of a program. */
export interface Costs extends Readonly<Counts> {
  /** How often each warning was logged since the previous step, and how many nodes list each problem at the end. */
  readonly signals: Readonly<Record<string, number>>
}

/** One program with one setting. */
export interface Case {
  readonly program: string
  readonly setting: Setting
}

export interface Run extends Case {
  /** The steps that it completed. */
  readonly steps: Readonly<Record<string, Costs>>
  readonly failure?: string
}
