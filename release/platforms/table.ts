import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import type { InstalledProject } from '../installed-project.ts'
import { checks } from './checks.ts'
import type { Platform } from './platform.ts'
import { addPrograms, platforms } from './platforms.ts'

/** Prints a row for each platform, and its failures to standard error. @returns whether all checks passed */
export async function checkPlatforms(project: InstalledProject, names: readonly string[]): Promise<boolean> {
  const widths = [8, 8, ...Object.keys(checks).map(({ length }) => length)]
  const print = (cells: readonly string[]): void =>
    console.log(`| ${cells.map((cell, index) => cell.padEnd(widths[index]!)).join(' | ')} |`)
  let hasPassed = true
  const failed = (what: string, error: unknown): string => {
    console.error(`${what}:`, error)
    hasPassed = false
    return 'FAILED'
  }

  addPrograms(project)
  print(['Platform', 'Version', ...Object.keys(checks)])
  for (const name of names) {
    let platform: Platform
    try {
      platform = platforms[name]!(project)
    } catch (error) {
      print([name, failed(`the set-up of ${name}`, error)])
      continue
    }
    const row = [name, platform.version]
    for (const [title, check] of Object.entries(checks)) {
      const cwd = mkdtempSync(join(project.directory, '..', `${name}-`))
      const outcome = check(platform, cwd, project.directory).then(() => 'ok')
      row.push(await outcome.catch((error: unknown) => failed(`${name}, ${title}`, error)))
    }
    print(row)
  }
  return hasPassed
}
