import Table from 'cli-table3'
import { escapeControls } from './escape.ts'
import { type Column, GrowingTable } from './growing-table.ts'

const noBorders = {
  top: '',
  'top-mid': '',
  'top-left': '',
  'top-right': '',
  bottom: '',
  'bottom-mid': '',
  'bottom-left': '',
  'bottom-right': '',
  left: '',
  'left-mid': '',
  mid: '',
  'mid-mid': '',
  right: '',
  'right-mid': '',
  middle: '  ',
}

/**
 * Renders a borderless table: upper-case titles, columns two spaces apart, control characters escaped. Scripts can split it
 * by columns.
 */
export function renderTable(
  columns: readonly Column[],
  rows: readonly (readonly (string | number)[])[],
): string {
  // cli-table3 aligns wide characters, but takes quadratic time.
  if (rows.length > 1_000) return new GrowingTable(columns).lines(rows).join('\n')
  const titles = columns.map(({ title }) => title.toUpperCase())
  return layOut(columns, [titles, ...rows])
}

/** Lines of names and values, without titles. */
export function renderPairs(pairs: readonly (readonly [name: string, value: string | number])[]): string {
  return layOut([{ title: 'name' }, { title: 'value' }], pairs)
}

function layOut(columns: readonly Column[], rows: readonly (readonly (string | number)[])[]): string {
  const table = new Table({
    colAligns: columns.map(({ align }) => align ?? 'left'),
    chars: noBorders,
    style: { head: [], border: [], compact: true, 'padding-left': 0, 'padding-right': 0 },
  })
  for (const row of rows) table.push(row.map((cell) => escapeControls(String(cell))))
  return table
    .toString()
    .split('\n')
    .map((line) => line.trimEnd())
    .join('\n')
}
