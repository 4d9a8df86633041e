import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Test } from 'tap'
import { writeFormatted } from './write-formatted.ts'

/**
 * Holds that the page `name` of `docs/` is what the program makes of it. With `REWRITE=1` in the environment it is written anew.
 *
 * @param lasting - leaves out what differs from run to run. @default nothing does
 */
export function assertPage(
  t: Test,
  name: string,
  page: string,
  lasting: (text: string) => string = (text) => text,
): void {
  const file = join(import.meta.dirname, '../../docs', name)
  if (process.env['REWRITE'] === '1') writeFormatted(file, `${page.trimEnd()}\n`)
  t.equal(
    lasting(unformatted(readFileSync(file, 'utf8'))),
    lasting(unformatted(page)),
    `docs/${name} is current; run this test with REWRITE=1 to update it`,
  )
}

/** The formatter pads tables and moves blank lines. The other line breaks stay, so that a difference shows only the changed lines. */
function unformatted(markdown: string): string {
  return markdown
    .replaceAll(/\s+/g, (space) => (space.includes('\n') ? '\n' : ' '))
    .replaceAll(/-{3,}/g, '---')
    .trim()
}
