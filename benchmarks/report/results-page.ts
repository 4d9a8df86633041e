import { cells, heads, type Verdict } from '../table.ts'

/** Only the terminal shows a ratio to these. A fixed number describes the host, and the manual describes no earlier release. */
const unpublishedPeers: ReadonlySet<string> = new Set([
  'goal',
  'limit',
  'budget',
  'none allowed',
  'the fetch timeout',
  'a floor of 150,000/s',
  'the earlier release',
])

const ownColumns = heads.indexOf('Peer')
const publishedColumns = heads.indexOf('Target')

/** One run of a benchmark. */
export interface Results {
  readonly name: string
  readonly command: string
  readonly rows: readonly Verdict[]
  /** The release that was measured, such as 0.10. */
  readonly release?: string
  /** Names the marker on a page that has a table for each group of rows. */
  readonly group?: string | undefined
}

/** The rows that compare a value with another measurement. */
export function comparisons(rows: readonly Verdict[]): Verdict[] {
  return rows.filter(({ peer }) => !unpublishedPeers.has(peer))
}

/**
 * The benchmark's page with `results` between its markers. The text around the markers stays.
 *
 * @param page - the current text; `undefined` starts a new page
 * @throws Error if the page has no markers
 */
export function resultsPage(
  page: string | undefined,
  { name, command, rows, release, group }: Results,
): string {
  const start = `<!-- ${group ?? name} -->`
  const text = page ?? `# Benchmark ${name}\n\n${start}\n<!-- end -->\n`
  const between = new RegExp(`(?<=${start})[^]*?(?=<!-- end -->)`)
  if (!between.test(text)) throw new Error(`the page of ${name} needs the markers ${start} and <!-- end -->`)
  const section = [`    ${command}`]
  if (release !== undefined) section.push(`Measured for release ${release}.`)
  section.push(table(rows))
  if (group === undefined && comparisons(rows).length > 0)
    section.push(`![Ratios of the ${name} benchmark](../plots/${name}.svg)`)
  return text.replace(between, () => `\n\n${section.join('\n\n')}\n\n`)
}

/** A row with an unpublished peer shows only its value, and is left out if a comparison has that value too. */
function table(rows: readonly Verdict[]): string {
  const compared = new Set(comparisons(rows).map(({ row }) => row))
  const columns = heads.slice(0, compared.size > 0 ? publishedColumns : ownColumns)
  const body = rows.flatMap((row) => {
    if (!unpublishedPeers.has(row.peer)) return [cells(row)]
    return compared.has(row.row) ? [] : [cells(row).slice(0, ownColumns)]
  })
  return [columns, columns.map(() => '-'), ...body]
    .map((line) => `| ${columns.map((_, index) => line[index] ?? '').join(' | ')} |`)
    .join('\n')
}
