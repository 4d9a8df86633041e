import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'

const root = join(import.meta.dirname, '..', '..')

/** A temporary project, which is deleted when it is disposed. */
export interface GuideProject extends Disposable {
  readonly directory: string
}

/**
 * Creates the project of a reader of `guide`, which is the text of a page. It has `quorate` and `zod`, as after the README's
 * installation, and each library that the page installs with `npm install NAME`. It lies outside the checkout, so nothing else
 * can be imported there.
 *
 * @param built - the directory of a build of `quorate`. @default a package whose entry points lead to the sources
 */
export function guideProject(guide: string, built?: string): GuideProject {
  const directory = mkdtempSync(join(tmpdir(), 'quorate-guide-'))
  const quorate = join(directory, 'node_modules', 'quorate')
  mkdirSync(dirname(quorate))
  if (built === undefined) linkSources(quorate)
  else symlinkSync(built, quorate)
  for (const name of new Set(['zod', ...(guide.match(/(?<=`npm install )[\w-]+(?=`)/g) ?? [])]))
    symlinkSync(join(root, 'test', 'node_modules', name), join(directory, 'node_modules', name))
  return { directory, [Symbol.dispose]: () => rmSync(directory, { recursive: true }) }
}

function linkSources(quorate: string): void {
  mkdirSync(quorate)
  symlinkSync(join(root, 'packages'), join(quorate, 'packages'))
  writeFileSync(join(quorate, 'package.json'), JSON.stringify({ name: 'quorate', exports: entryPoints() }))
}

/** The source file of each entry point of `quorate`. */
function entryPoints(): Record<string, string> {
  const { exports } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as {
    exports: Record<string, string | { types: string }>
  }
  const sourceOf = (types: string) => types.replace('./dist/types/', './packages/').replace(/\.d\.ts$/, '.ts')
  return Object.fromEntries(
    Object.entries(exports).map(([path, target]) => [
      path,
      typeof target === 'string' ? target : sourceOf(target.types),
    ]),
  )
}
