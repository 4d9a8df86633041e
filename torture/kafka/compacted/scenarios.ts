import type { Random } from '@quorate/base'

/** A key and its value, or `null` for a tombstone. */
type Update = readonly [key: string, value: string | null]

/** The writes of one round, as batches. Each scenario leaves a layout that some client has failed on. */
export interface Scenario {
  readonly isIdempotent: boolean
  readonly isCompressed?: boolean
  readonly batches: (round: number, random: Random) => Update[][]
}

const times = <Item>(length: number, make: (index: number) => Item): Item[] =>
  Array.from({ length }, (_, index) => make(index))

export const scenarios: Readonly<Record<string, Scenario>> = {
  // Producer state refers to the last ten batches, so compaction keeps their headers.
  'one-key': {
    isIdempotent: true,
    batches: (round) => [
      ...times(12, (index): Update[] => [['a', `${round}.${index}`]]),
      [['b', `${round}`]],
    ],
  },
  // Each range that compaction rewrites ends with a batch, even if it is empty.
  'large-values': {
    isIdempotent: false,
    batches: (round) => times(60, (index) => [['a', `${round}.${index}.`.padEnd(200_000, 'v')]]),
  },
  'ends-with-tombstone': {
    isIdempotent: true,
    batches: (round) => [[['a', `${round}`]], [[`b${round}`, '1']], [[`b${round}`, null]]],
  },
  // Batches lose their first, last or all records.
  random: {
    isIdempotent: true,
    isCompressed: true,
    batches: (round, random) =>
      times(200, (batch) =>
        times(1 + Math.floor(random() * 20), (index): Update => [
          `k${Math.floor(random() ** 3 * 500)}`,
          random() < 0.2 ? null : `${round}.${batch}.${index}`,
        ]),
      ),
  },
}
