import type { Flags, Values } from './flags.ts'

/** One row of a table, and one line of `--json`. The members of a nested object become columns of their own. */
export type Row = Readonly<Record<string, unknown>>

/** What the runner gives every campaign, beside the values of its flags. */
export interface Context {
  /** An empty directory. The runner keeps it after a violation or a crash. */
  readonly directory: string
  /** The operands on the command line, or all of the campaign's if there are none. */
  readonly operands: readonly string[]
  /** Prints a line of progress to standard error. */
  readonly report: (line: string) => void
  /** Records the result of one part of the campaign. The runner prints it even if a later part crashes. */
  readonly addRow: (row: Row) => void
}

/** What a campaign measured, and what must not have happened. */
export interface Outcome {
  /** A campaign that calls `addRow` may have none. */
  readonly figures?: Readonly<Record<string, number>>
  /** One line for each. Any violation sets the exit code to 1. */
  readonly violations: readonly string[]
}

/** A command of `pnpm torture`, `pnpm fuzz` or `pnpm interop`. */
export interface Campaign<Own extends Flags = Flags> {
  /** The words that select it: a name, and for a variant its flag, as in `kafka --overload`. */
  readonly name: string
  /** For `--help`: what it does, what it needs, and what counts as a violation. Its first line is a summary. */
  readonly help: string
  readonly flags: Own
  /** The words that may follow the name. @default none */
  readonly operands?: readonly string[]
  /** The directory has results that are useful without a violation too. @default false */
  readonly keepsDirectory?: boolean
  /** @throws UsageError if flags contradict each other or a program is missing. Any other error counts as a crash. */
  run(options: Values<Own> & Context): Promise<Outcome>
}

/** Infers the types of the flags' values for `run`. */
export function defineCampaign<Own extends Flags>(campaign: Campaign<Own>): Campaign<Own> {
  return campaign
}

/** The violations among `checks`, each of which has the form `isBroken && 'what is broken'`. */
export function violationsAmong(checks: readonly (string | false)[]): string[] {
  return checks.filter((check) => check !== false)
}
