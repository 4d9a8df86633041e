import { randomInt } from 'node:crypto'

/** The command line or the machine does not allow a campaign to start. The runner prints the message without a stack. */
export class UsageError extends Error {}

/** One flag of a campaign. Under the key `heapMb`, it is `--heap-mb`. */
export interface Flag<Value> {
  /** Stands for the value in the help. A flag without it takes no value. */
  readonly placeholder?: string
  readonly help: string
  /** What a valid value is, such as "an integer from 1". */
  readonly expected?: string
  /** The value if the flag is absent. */
  readonly byDefault: () => Value
  /** The help omits the flag, and the runner warns if it is given. */
  readonly isIgnored?: boolean
  /** @returns undefined if `text` is not valid */
  parse(text: string): Value | undefined
}

/** The flags of a campaign. */
export type Flags = Readonly<Record<string, Flag<unknown>>>

/** The value of each flag. */
export type Values<Own extends Flags> = { readonly [Name in keyof Own]: ReturnType<Own[Name]['byDefault']> }

/** An integer from `least`, which is 1 by default. */
export function integer<Default extends number | undefined>(
  byDefault: Default,
  help: string,
  { least = 1, most = Infinity }: { readonly least?: number; readonly most?: number } = {},
): Flag<number | Default> {
  return {
    placeholder: 'N',
    help: withDefault(help, byDefault),
    expected: most === Infinity ? `an integer from ${least}` : `an integer from ${least} to ${most}`,
    byDefault: () => byDefault,
    parse: (given) =>
      numberIf(given, (value) => Number.isSafeInteger(value) && value >= least && value <= most),
  }
}

/** A number above 0, which may have a fraction. */
export function positive(byDefault: number, help: string): Flag<number> {
  return {
    placeholder: 'N',
    help: withDefault(help, byDefault),
    expected: 'a number above 0',
    byDefault: () => byDefault,
    parse: (given) => numberIf(given, (value) => Number.isFinite(value) && value > 0),
  }
}

/** One of `choices`. The first is the default. */
export function choice<const Choice extends string>(
  choices: readonly [Choice, ...Choice[]],
  help: string,
): Flag<Choice> {
  return {
    placeholder: 'NAME',
    help: withDefault(`${help}: ${choices.join(', ')}`, choices[0]),
    expected: `one of: ${choices.join(', ')}`,
    byDefault: () => choices[0],
    parse: (given) => choices.find((name) => name === given),
  }
}

/** Any text, such as a path. */
export function text<Default extends string | undefined>(
  placeholder: string,
  byDefault: Default,
  help: string,
): Flag<string | Default> {
  return {
    placeholder,
    help: withDefault(help, byDefault),
    byDefault: () => byDefault,
    parse: (given) => given,
  }
}

/** A flag without a value, which is false unless it is given. */
export function toggle(help: string): Flag<boolean> {
  return { help, byDefault: () => false, parse: () => true }
}

/** A flag that has no effect on this campaign, but that its command has always accepted. `--json` reports `value` for it. */
export function ignored(value?: number): Flag<number | undefined> {
  return { placeholder: 'N', help: '', isIgnored: true, byDefault: () => value, parse: () => undefined }
}

/** The flag `--seed`. It is random by default, so that repeated runs cover new cases. */
export const seedFlag: Flag<number> = {
  placeholder: 'N',
  help: 'repeats the workload and the faults, but not their timing (default: random)',
  expected: 'an integer',
  byDefault: () => randomInt(1, 2 ** 31),
  parse: (given) => numberIf(given, Number.isSafeInteger),
}

function numberIf(given: string, isValid: (value: number) => boolean): number | undefined {
  return given.trim() !== '' && isValid(Number(given)) ? Number(given) : undefined
}

function withDefault(help: string, byDefault: number | string | undefined): string {
  return byDefault === undefined ? help : `${help} (default: ${byDefault})`
}
