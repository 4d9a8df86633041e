import Table from 'cli-table3'

/** One line of a benchmark: what we measured, what the peer did in the same run, and what we promise. */
export interface Row {
  readonly row: string
  readonly value: number
  readonly unit: string
  /** What `peerValue` is of. */
  readonly peer: string
  /** NaN if the peer was skipped. */
  readonly peerValue: number
  /** The ratio in each run, where both systems took turns. */
  readonly ratios?: readonly number[]
  /** The ratio that keeps the promise; absent where nothing is promised. */
  readonly target?: number
  /** What the ratio must be to keep it. @default 'at least' */
  readonly promise?: 'at least' | 'at most'
  /** Names its table, on a page that has several. @default the benchmark's own */
  readonly group?: string
}

/** A row with its verdict, as `--json` prints it. */
export interface Verdict extends Row {
  /** The median of `ratios`; without them, `value` divided by `peerValue`. */
  readonly ratio: number
  readonly ok: boolean
}

/** A benchmark yields its rows as it gets them. */
export type Benchmark = (options: BenchmarkOptions) => AsyncIterable<Row>

/** How much work a benchmark is to do. */
export interface BenchmarkOptions {
  /** Every figure is the median of so many. */
  readonly runs: number
  readonly seconds: number
  /** Size of what is made large on disk. */
  readonly gigabytes: number
  /** How often something is broken, or a leader is changed. */
  readonly rounds: number
  /** Size of the larger cluster in the console benchmark, and of the cluster in `follow-topics`. */
  readonly partitions: number
  /** Size of the larger tables in the store benchmark. */
  readonly rows: number
  /** Selects the rows of one kind of table. */
  readonly storage?: string | undefined
  /** Another installed checkout to compare with, such as an earlier release. */
  readonly release?: string | undefined
  /** Selects one row of the benchmark "instructions". */
  readonly path?: string | undefined
  /** Select one number of partitions, one system and one part of the benchmark "partitions". "distance", "headline", "kafka" and "shards" have parts too. */
  readonly size?: number | undefined
  readonly system?: string | undefined
  readonly only?: string | undefined
  /** Selects other rows of the Kafka benchmark. */
  readonly part?: 'growth' | undefined
}

/** Compares the value of `row` with its peer's. */
export function verdict(row: Row): Verdict {
  // What is shown is rounded, what is judged is not.
  const exact = median(row.ratios ?? [row.value / row.peerValue])
  const ratio = Number(exact.toFixed(2))
  const { target, promise = 'at least' } = row
  const ok =
    target === undefined ||
    Number.isNaN(row.peerValue) ||
    (promise === 'at least' ? exact >= target : exact <= target)
  return { ...row, ratio, ok }
}

/** The middle of `values`, or the mean of the two in the middle; NaN if there are none. */
export function median(values: readonly number[]): number {
  const ascending = values.toSorted((a, b) => a - b)
  const middle = ascending.length / 2
  const [low = NaN, high = NaN] = [ascending[Math.ceil(middle) - 1], ascending[Math.floor(middle)]]
  return (low + high) / 2
}

/** The figures of a row whose systems took turns. Each pair has our value and the peer's in one run. */
export function paired(
  pairs: readonly (readonly [ours: number, theirs: number])[],
): Pick<Row, 'value' | 'peerValue' | 'ratios'> {
  return {
    value: median(pairs.map(([ours]) => ours)),
    peerValue: median(pairs.map(([, theirs]) => theirs)),
    ratios: pairs.map(([ours, theirs]) => ours / theirs),
  }
}

/** The results of `runs` calls of `measure`, one after another. */
export async function repeated<Result>(runs: number, measure: () => Promise<Result>): Promise<Result[]> {
  const results: Result[] = []
  for (let run = 0; run < runs; run += 1) results.push(await measure())
  return results
}

/** The columns of {@link cells}. */
export const heads = ['Row', 'Value', 'Unit', 'Peer', "Peer's value", 'Ratio', 'Target', 'Met']

/** One row as text. */
export function cells(line: Verdict): string[] {
  const { row, value, unit, peer, peerValue, ratio, ratios = [], target, promise, ok } = line
  if (Number.isNaN(peerValue)) return [row, number(value), unit, peer, 'skipped', '', '', '']
  const wanted = target === undefined ? '' : promise === 'at most' ? `<= ${target}` : `>= ${target}`
  const met = target === undefined ? '' : ok ? 'yes' : 'NO'
  const range = ratios.length > 1 ? ` (${number(Math.min(...ratios))} to ${number(Math.max(...ratios))})` : ''
  return [row, number(value), unit, peer, number(peerValue), `${ratio}${range}`, wanted, met]
}

/** All rows as a table for a terminal. */
export function formatTable(rows: readonly Verdict[]): string {
  const table = new Table({
    head: heads,
    colAligns: ['left', 'right', 'left', 'left', 'right', 'right', 'right', 'left'],
    style: { head: [], border: [] },
  })
  table.push(...rows.map(cells))
  return table.toString()
}

function number(value: number): string {
  return value.toLocaleString('en', { maximumFractionDigits: value < 100 ? 2 : 0 })
}
