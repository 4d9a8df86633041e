/** Prints costs in columns of fixed width, so that a changed count changes one line. */
import { type Costs, countNames, type Run, type Setting } from './costs.ts'

const columns = ['rtt', 'trips', ...countNames]

function line(cells: readonly (string | number)[], rest: string): string {
  const padded = cells.map((cell, index) => String(cell).padStart(Math.max(8, columns[index]!.length)))
  return `${padded.join(' ')}  ${rest}`.trimEnd()
}

export const heading: string = line(columns, 'warnings and problems')

export function rowOf({ roundTripMs }: Setting, costs: Costs): string {
  const signals = Object.entries(costs.signals).map(([name, times]) => `${name} (${times})`)
  const counts = countNames.map((name) => costs[name])
  return line([roundTripMs, (costs.ms / roundTripMs).toFixed(1), ...counts], signals.toSorted().join('; '))
}

export function tableOf(runs: readonly Run[]): string {
  const lines: string[] = []
  for (const [program, own] of Map.groupBy(runs, (run) => run.program)) {
    lines.push(`# ${program}`, heading)
    for (const step of Object.keys(own[0]!.steps))
      lines.push(step, ...own.map(({ setting, steps }) => rowOf(setting, steps[step]!)))
    lines.push('')
  }
  return lines.join('\n')
}
