/** The first import of each test file. It writes the file's {@link Report} as JSON to the path in QUORATE_TEST_REPORT. */
import { writeFileSync } from 'node:fs'
import t from 'tap'

export interface Report {
  /** Those without subtests. An assertion outside any test counts as one. */
  tests: number
  /** The title of each test that has failed, after the titles of its parents and ` > `. */
  failed: string[]
  /** False if the process ended before its last test. */
  isComplete: boolean
}

const report: Report = { tests: 0, failed: [], isComplete: false }

function listen(parser: typeof t.parser, titles: readonly string[]): void {
  let hasSubtests = false
  parser.on('child', (child: typeof t.parser) => {
    if (titles.length === 0 || hasSubtests) report.tests += 1
    hasSubtests = true
    listen(child, [...titles, child.name])
  })
  parser.on('assert', ({ ok, name, todo, skip, closingTestPoint }) => {
    if (todo || skip) return
    if (titles.length === 0 && !closingTestPoint) report.tests += 1
    const title = (closingTestPoint || titles.length === 0 ? [...titles, name] : titles).join(' > ')
    const isReported = report.failed.some((other) => other === title || other.startsWith(`${title} > `))
    if (!ok && !isReported) report.failed.push(title)
  })
}

const path = process.env['QUORATE_TEST_REPORT']
// A test may start its own file as a child process.
delete process.env['QUORATE_TEST_REPORT']
if (path !== undefined) {
  listen(t.parser, [])
  t.parser.on('complete', () => (report.isComplete = true))
  process.on('exit', () => writeFileSync(path, JSON.stringify(report)))
}
