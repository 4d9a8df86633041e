import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Verdict } from '../table.ts'
import { plot } from './plot.ts'
import { comparisons, resultsPage } from './results-page.ts'

const docs = join(import.meta.dirname, '..', '..', 'docs')

/** Writes the results to docs/performance/NAME.md, and their ratios to measured peers to docs/plots/NAME.svg. */
export function publish(name: string, command: string, rows: readonly Verdict[]): void {
  const page = join(docs, 'performance', `${name}.md`)
  const current = existsSync(page) ? readFileSync(page, 'utf8') : undefined
  writeFileSync(page, resultsPage(current, { name, command, rows }))
  const compared = comparisons(rows)
  if (compared.length === 0) return
  mkdirSync(join(docs, 'plots'), { recursive: true })
  writeFileSync(join(docs, 'plots', `${name}.svg`), plot(name, compared))
}
