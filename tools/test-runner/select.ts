import { globSync } from 'node:fs'
import { relative, resolve, sep } from 'node:path'

/** `unit` is `pnpm test`, and `integration` is `pnpm test:integration`. */
export type Suite = 'unit' | 'integration' | 'all'

/** The test files that a command line asks for. */
export interface Selection {
  readonly files: readonly string[]
  /** How many files below the given paths belong to the other suite. */
  readonly omitted: number
  /** One line for each path that selects no file. */
  readonly problems: readonly string[]
}

const patterns = [
  '{packages,examples}/*/test/**/*.test.ts',
  '{test,testkit/test,torture/test,release/test,tools/test}/**/*.test.ts',
]

/** The tests of examples and campaigns run whole programs, so all of them are integration tests. */
export const isOfProgram = (file: string): boolean => /^(examples|torture)\b/.test(file)

export const isIntegration = (file: string): boolean =>
  isOfProgram(file) || file.endsWith('.integration.test.ts')

/** Unit tests that take a second of CPU or more. They belong to the integration suite, so that `pnpm test` stays quick. */
export const isSlow = (file: string): boolean => file.endsWith('.slow.test.ts')

/** Finds the files of `suite` below `paths`, or in the whole repository at `root`. A file that is named runs in every suite. */
export function select(root: string, suite: Suite, paths: readonly string[]): Selection {
  const all = globSync(patterns, { cwd: root, exclude: ['**/node_modules', '**/.tap'] })
  const isInSuite = (file: string): boolean =>
    suite === 'all' || (isIntegration(file) || isSlow(file)) === (suite === 'integration')
  const found = new Set<string>()
  const chosen = new Set<string>()
  const problems: string[] = []
  for (const given of paths.length === 0 ? [root] : paths) {
    const path = relative(root, resolve(given))
    const below = all.filter((file) => path === '' || file === path || file.startsWith(path + sep))
    const selected = below.filter((file) => file === path || isInSuite(file))
    if (below.length === 0) problems.push(`no test file matches ${given}`)
    else if (selected.length === 0)
      problems.push(`${given} has no file of the ${suite} suite; --all runs its ${below.length}`)
    for (const file of below) found.add(file)
    for (const file of selected) chosen.add(file)
  }
  return { files: [...chosen].toSorted(), omitted: found.size - chosen.size, problems }
}
