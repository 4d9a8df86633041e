import { reachNames } from '../reach.ts'
import type { ModeTotals } from './campaign.ts'
import type { Mode } from './modes.ts'

const columns: Readonly<Record<string, (total: ModeTotals) => number | string>> = {
  seeds: ({ seeds }) => seeds,
  events: ({ events }) => events,
  'cluster-hours': ({ hours }) => hours.toFixed(1),
  'CPU seconds': ({ cpuMs }) => (cpuMs / 1_000).toFixed(0),
  violations: ({ failures }) => failures.length,
}

/** The name of a mode in the output. */
export function labelOf({ flags }: Mode): string {
  return flags[0]?.slice('--'.length) ?? 'raft'
}

/** The totals of one mode, with its coverage events. */
export function detailLines(total: ModeTotals, firstSeed: number): string[] {
  const line = (name: string, value: number | string): string => name.padEnd(26) + String(value).padStart(12)
  return [
    ...reachNames[total.mode.name].map((name) => line(name, total.reach[name])),
    line('first seed', firstSeed),
    ...Object.entries(columns).map(([name, valueOf]) => line(name, valueOf(total))),
  ]
}

/** A heading, and one line for each mode. */
export function tableLines(totals: readonly ModeTotals[]): string[] {
  const line = (name: string, cells: readonly (number | string)[]): string =>
    name.padEnd(14) + cells.map((cell) => String(cell).padStart(15)).join('')
  const cellsOf = (total: ModeTotals): (number | string)[] =>
    Object.values(columns).map((valueOf) => valueOf(total))
  return [
    line('mode', Object.keys(columns)),
    ...totals.map((total) => line(labelOf(total.mode), cellsOf(total))),
  ]
}

/** How far a campaign has come, and which seeds it waits for. */
export function progressLine(totals: readonly ModeTotals[], elapsedMs: number): string {
  const seeds = totals.reduce((sum, total) => sum + total.seeds, 0)
  const failed = totals.reduce((sum, { failures }) => sum + failures.length, 0)
  const running = totals.flatMap(({ mode, unfinished }) =>
    Array.from(unfinished.keys(), (seed) => `${labelOf(mode)} ${seed}`),
  )
  return `${(elapsedMs / 1_000).toFixed(0)} s: ${seeds} seeds, ${failed} failed; unfinished: ${running.join(', ')}`
}

/** One line for each coverage event that happened fewer than `minReach` times, and then the command that replays each failed seed. */
export function failureLines(totals: readonly ModeTotals[], minReach = 0): string[] {
  const tooRare = totals.flatMap(({ mode, reach }) =>
    reachNames[mode.name]
      .filter((name) => reach[name] < minReach)
      .map((name) => `${labelOf(mode)}: ${name} happened fewer than ${minReach} times`),
  )
  const replays = totals.flatMap(({ mode, failures }) =>
    failures.map(({ seed }) => ['pnpm sim', ...mode.flags, '--seed', seed].join(' ')),
  )
  return [...tooRare, ...replays]
}
