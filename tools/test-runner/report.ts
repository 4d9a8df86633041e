/** The outcome of one test file. Counts are tap's assertions. */
export interface FileResult {
  readonly passed: number
  readonly failed: number
  /** The reason of each skipped test. */
  readonly skips: readonly string[]
  readonly seconds: number
  /** Undefined if the process was killed, or if a file failed in a shared process. */
  readonly cpuSeconds: number | undefined
  /** What explains the failure; empty if the file passed. */
  readonly details: string
}

/** The line that a shared process writes after each file that has passed. */
export const endOfFile = '# quorate: end of file'

const maxDetailLines = 150

/**
 * Reads the output of one test file.
 *
 * @param fault - how its process has ended, unless that was as expected
 */
export function resultOf(file: string, output: string, seconds: number, fault?: string): FileResult {
  const summary = /^# \{ total: .*\}$/gm.exec(output)?.[0] ?? ''
  const count = (name: string): number => Number(new RegExp(`${name}: (\\d+)`).exec(summary)?.[1] ?? 0)
  const skips = [...output.matchAll(/^(?: *ok \d+ - |1\.\.0)(.*?) ?# SKIP ?(.*)$/gm)].map(
    ([, title = '', reason = '']) => reason || title,
  )
  const isComplete = fault === undefined && (summary !== '' || skips.length > 0)
  const failed = Math.max(count('fail'), Number(!isComplete))
  const ending = `${file} ended with ${fault ?? (isComplete ? 'a failure' : 'no result')}`
  const details = failed === 0 ? '' : `${failureLines(output).join('\n')}\n${ending}`
  const cpu = [...output.matchAll(/# cpu=([\d.]+)$/gm)].at(-1)?.[1]
  const cpuSeconds = cpu === undefined ? undefined : Number(cpu)
  return { passed: count('pass'), failed, skips, seconds, cpuSeconds, details }
}

/** The output without passed assertions and TAP's framing. */
function failureLines(output: string): string[] {
  const lines = output
    .split('\n')
    .filter((line) => !/^ *(ok \d|# Subtest|1\.\.\d|TAP version|# time=|# cpu=|$)/.test(line))
  const omitted = lines.length - maxDetailLines
  return omitted > 0 ? [...lines.slice(0, maxDetailLines), `(${omitted} more lines)`] : lines
}

/** The line that the runner prints for `file`. */
export function lineOf(file: string, { passed, failed, skips, seconds, cpuSeconds }: FileResult): string {
  const cpu = cpuSeconds === undefined ? '' : `, ${cpuSeconds.toFixed(1)} s of CPU`
  const skipped = skips.length === 0 ? '' : `, ${skips.length} skipped: ${[...new Set(skips)].join('; ')}`
  return `${failed === 0 ? 'ok  ' : 'FAIL'} ${file} (${passed} passed, ${seconds.toFixed(1)} s${cpu}${skipped})`
}
