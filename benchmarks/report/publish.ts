import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Verdict } from '../table.ts'
import { plot } from './plot.ts'
import { comparisons, resultsPage } from './results-page.ts'

const docs = join(import.meta.dirname, '..', '..', 'docs')

/**
 * Writes the results to docs/performance/NAME.md, and their ratios to measured peers to docs/plots/NAME.svg. The results of a `group`
 * replace only that group's table, and have no plot.
 */
export function publish(name: string, command: string, rows: readonly Verdict[], group?: string): void {
  const manifest = readFileSync(join(docs, '..', 'package.json'), 'utf8')
  const release = (JSON.parse(manifest) as { version: string }).version.replace(/\.0$/, '')
  const page = join(docs, 'performance', `${name}.md`)
  const current = existsSync(page) ? readFileSync(page, 'utf8') : undefined
  writeFileSync(page, resultsPage(current, { name, command, rows, release, group }))
  const compared = comparisons(rows)
  if (compared.length === 0 || group !== undefined) return
  mkdirSync(join(docs, 'plots'), { recursive: true })
  writeFileSync(join(docs, 'plots', `${name}.svg`), plot(name, compared))
}
