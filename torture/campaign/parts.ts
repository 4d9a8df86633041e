import { dashed } from '../runner/command-line.ts'
import { type Flag, integer } from '../runner/flags.ts'

/** A part of a storage campaign, which injects one kind of fault in each round. */
interface Part<Run> {
  readonly run: Run
  /** The default. */
  readonly rounds: number
  readonly help: string
}

/** A flag for each part, which gives its rounds. */
export function roundsFlags<Key extends string>(
  parts: Readonly<Record<Key, Part<unknown>>>,
): Record<Key, Flag<number | undefined>> {
  const flags = Object.entries<Part<unknown>>(parts).map(([key, { rounds, help }]) => [
    key,
    integer(undefined, `${help} (${rounds} if no fault is named)`),
  ])
  return Object.fromEntries(flags) as Record<Key, Flag<number | undefined>>
}

/** The parts whose flags are given, or else all of them with their default rounds. */
export function chosenParts<Key extends string, Run>(
  parts: Readonly<Record<Key, Part<Run>>>,
  given: Readonly<Record<NoInfer<Key>, number | undefined>>,
): { readonly name: string; readonly run: Run; readonly rounds: number }[] {
  const keys = Object.keys(parts) as Key[]
  const named = keys.filter((key) => given[key] !== undefined)
  return (named.length > 0 ? named : keys).map((key) => ({
    name: dashed(key),
    run: parts[key].run,
    rounds: given[key] ?? parts[key].rounds,
  }))
}
