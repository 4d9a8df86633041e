import { globSync } from 'node:fs'
import { join } from 'node:path'

/** Every page of the manual, relative to the repository. */
export const documents = globSync(
  ['*.md', 'docs/**/*.md', '{packages,examples}/*/README.md', '{deploy,examples}/*.md'],
  {
    cwd: join(import.meta.dirname, '..', '..'),
  },
).toSorted()

/** Whether a page is for a reader who has installed `quorate`. The README of a package or an example uses the names of the workspace. */
export function isGuide(document: string): boolean {
  return !/^(packages|examples)\//.test(document)
}
