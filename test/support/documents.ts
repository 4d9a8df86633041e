import { globSync } from 'node:fs'
import { join } from 'node:path'

/** Every page of the manual, relative to the repository. */
export const documents = globSync(
  ['*.md', 'docs/**/*.md', '{packages,examples}/*/README.md', '{deploy,examples}/*.md'],
  {
    cwd: join(import.meta.dirname, '..', '..'),
  },
).toSorted()
