import type { InspectOptions } from 'node:util'

interface Inspected extends Iterable<unknown> {
  readonly size: number
}

const maxRows = 20

/** Makes `console.log` show the size and the first rows of the instances of a class. */
export function showRows({ prototype }: { readonly prototype: Inspected }): void {
  Object.defineProperty(prototype, Symbol.for('nodejs.util.inspect.custom'), { value: inspectRows })
}

function inspectRows(
  this: Inspected,
  depth: number | null,
  options: InspectOptions,
  inspect: (value: unknown, options: InspectOptions) => string,
): string {
  if (depth !== null && depth < 0) return '[Table]'
  try {
    const rows: unknown[] = []
    for (const row of this) if (rows.push(row) === maxRows) break
    // With this length, `inspect` says how many rows it leaves out.
    rows.length = this.size
    const maxArrayLength = Math.min(maxRows, options.maxArrayLength ?? maxRows)
    return `Table(${this.size}) ${inspect(rows, { ...options, depth, maxArrayLength })}`
  } catch (error) {
    // Logging must not throw, as a read does after a failed migration or from the files of a closed store.
    return `Table <${String(error)}>`
  }
}
