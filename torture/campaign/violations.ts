import { writeFileSync } from 'node:fs'
import { join } from 'node:path'

/** A rule that a history breaks. */
interface Violation {
  readonly rule: string
  readonly what: string
}

/** Writes the calls that show each violation to a file in `directory`. @returns a line for each violation, which names its file */
export function saveViolations<Own extends Violation>(
  directory: string,
  violations: readonly Own[],
  callsOf: (violation: Own) => readonly unknown[],
): string[] {
  return violations.map((violation, index) => {
    const file = join(directory, `violation-${index}.jsonl`)
    writeFileSync(
      file,
      callsOf(violation)
        .map((call) => `${JSON.stringify(call)}\n`)
        .join(''),
    )
    return `${violation.rule.toUpperCase()}: ${violation.what} (${file})`
  })
}
