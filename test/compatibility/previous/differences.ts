import type { Report } from './reporter.ts'

/** A test of the last release that fails on today's code, although no program of that release breaks. */
export interface Difference {
  readonly file: string
  /** Its title, after the titles of its parents and ` > `. */
  readonly test: string
  readonly reason: string
}

/**
 * What keeps a test file from passing: failures that are not listed, and listed ones that did not occur.
 *
 * @param report - undefined if the process wrote none
 * @param hasFailed - what the test runner has concluded from the output and the exit code
 */
export function problemsOf(
  report: Report | undefined,
  hasFailed: boolean,
  listed: readonly Difference[],
): string[] {
  const failed = report?.failed ?? []
  const isExplained = report?.isComplete === true && failed.length > 0
  return [
    ...failed
      .filter((title) => !listed.some(({ test }) => test === title))
      .map((title) => `failed: ${title}`),
    ...listed
      .filter(({ test }) => !failed.includes(test))
      .map(({ test }) => `listed, but did not fail: ${test}`),
    ...(hasFailed && !isExplained ? ['the process failed outside its tests'] : []),
  ]
}
