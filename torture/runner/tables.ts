import Table from 'cli-table3'
import type { Row } from './campaign.ts'

const style = { head: [], border: [], compact: true }

/** Rows with the same columns share a table. A row that shares none gets a table with one line for each of its values. */
export function formatTables(rows: readonly Row[]): string[] {
  const groups = Map.groupBy(rows.map(cellsOf), (cells) => cells.map(([key]) => key).join())
  return [...groups.values()].map((group) => {
    const first = group[0]!
    if (group.length === 1) {
      const table = new Table({ colAligns: ['left', 'right'], style })
      for (const [key, value] of first) table.push([headingOf(key), format(value)])
      return table.toString()
    }
    const table = new Table({
      head: first.map(([key]) => headingOf(key)),
      colAligns: first.map(([, value]) => (typeof value === 'string' ? 'left' : 'right')),
      style,
    })
    for (const cells of group) table.push(cells.map(([, value]) => format(value)))
    return table.toString()
  })
}

function cellsOf(row: Row): [key: string, value: unknown][] {
  return Object.entries(row).flatMap(([key, value]) =>
    typeof value === 'object' && value !== null ? cellsOf(value as Row) : [[key, value]],
  )
}

/** Turns a key such as `tornEnd` into words. */
function headingOf(key: string): string {
  return /^[a-z]+([A-Z][a-z]+)+$/.test(key) ? key.replaceAll(/[A-Z]/g, ' $&').toLowerCase() : key
}

function format(value: unknown): string {
  if (typeof value === 'boolean') return value ? 'yes' : 'NO'
  if (typeof value === 'number') return value.toLocaleString('en')
  return typeof value === 'string' ? value : ''
}
