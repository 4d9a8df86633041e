import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'

const root = join(import.meta.dirname, '..', '..')

/** Writes a generated file as `pnpm format` would leave it, so that its difference shows only what has changed. */
export function writeFormatted(file: string, text: string): void {
  writeFileSync(file, text)
  // The formatter ignores some generated files, which is otherwise an error.
  const args = ['node_modules/oxfmt/bin/oxfmt', '--no-error-on-unmatched-pattern', file]
  execFileSync(process.execPath, args, { cwd: root })
}
