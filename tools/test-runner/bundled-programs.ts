import { readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { cacheDirectory } from './bundles.ts'

const root = join(import.meta.dirname, '..', '..')

/** Where the runner bundles the packages for the programs that integration tests start. */
export const programsDirectory = join(cacheDirectory, 'programs')

/** The source file of every public entry point, by the name of its bundle. */
export function entryPoints(): Record<string, string> {
  const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
    exports: Record<string, string | { types: string; default: string }>
  }
  return Object.fromEntries(
    Object.values(exports)
      .filter((target) => typeof target !== 'string')
      .map((target) => [
        basename(target.default, '.js'),
        join(root, target.types.replace('dist/types/', 'packages/').replace(/\.d\.ts$/, '.ts')),
      ]),
  )
}

/** Whether the program at `url` is `quorate`, an example or the broker's document service. They import only entry points, so no module is loaded twice. */
export function usesBundles(url: string): boolean {
  return /\/packages\/server\/src\/bin\.ts$|\/examples\/[^/]+\/(?!test\/)|\/shards\/documents\/src\//.test(
    url,
  )
}
