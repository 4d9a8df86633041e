/** Turns the files of a release into a checkout whose tests run on the code of another. */
import { existsSync, globSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, dirname, join, relative, sep } from 'node:path'
import { run } from '../../../release/run.ts'
import { projectsOf } from './modules.ts'
import { publicFiles } from './public-api.ts'
import type { Selection } from './selection.ts'

/** The recorded release that has the most commits. */
export function lastRelease(head: string): string {
  const commits = (release: string): number => Number(run('git', ['rev-list', '--count', release], head))
  return readdirSync(join(head, 'test/compatibility/releases')).reduce((last, release) =>
    commits(release) > commits(last) ? release : last,
  )
}

/** Writes the files of `commit` to the new directory `root`. */
export function extract(head: string, commit: string, root: string): void {
  mkdirSync(root)
  run('git', ['archive', '--output', `${root}.tar`, commit], head)
  run('tar', ['-xf', `${root}.tar`], root)
}

/**
 * Replaces every source file of the published packages in `root`, so that none of the release's own code can run. Each
 * exports from `head` what was public, and the rest as undefined.
 *
 * @throws Error if `head` lacks an entry point
 */
export function replaceSources(root: string, head: string, { api }: Selection): void {
  const current = publicFiles(projectsOf(head))
  const fileOf = (entry: string): string => {
    if (!current.has(entry)) throw new Error(`the entry point ${entry} has been removed`)
    return current.get(entry)!
  }
  function textOf(file: string): string {
    const pathOf = (entry: string): string => relative(dirname(file), fileOf(entry)).replaceAll(sep, '/')
    const from = (entry: string): string => `from '${pathOf(entry)}'`
    // A bundler drops the re-export of a program, because its package declares no side effects.
    if (api.entries.has(file) && basename(file) === 'bin.ts')
      return `await import('${pathOf(api.entries.get(file)!)}')\nexport {}\n`
    // Not a link, whose relative imports the compiler would resolve here.
    if (api.entries.has(file)) return `export * ${from(api.entries.get(file)!)}\n`
    const lines = Array.from(api.publicNamesOf(file), ([name, exported]) =>
      exported === undefined
        ? `export var ${name}`
        : `export { ${exported.name} as ${name} } ${from(exported.file)}`,
    )
    return `${lines.join('\n')}\nexport {}\n`
  }
  const sources = globSync(join(root, 'packages/**/*.{ts,tsx}')).filter((file) => api.isSource(file))
  for (const [file, text] of sources.map((file) => [file, textOf(file)] as const)) writeFileSync(file, text)
}

/** Links the projects in `root` to each other, and to the libraries of `head`. Like a user's program, a test shares its zod with Quorate. */
export function linkDependencies(root: string, head: string): void {
  const [projects, installed] = [projectsOf(root), projectsOf(head).map(({ directory }) => directory)]
  symlinkSync(join(head, 'node_modules'), join(root, 'node_modules'))
  for (const { directory, manifest } of projects) {
    const places = [join(head, relative(root, directory)), ...installed]
    for (const name of Object.keys({ ...manifest.dependencies, ...manifest.devDependencies })) {
      const target =
        projects.find((project) => project.manifest.name === name)?.directory ??
        places.map((place) => join(place, 'node_modules', name)).find((path) => existsSync(path))
      // A test that needs a library which `head` no longer has fails at its import.
      if (target === undefined) continue
      const link = join(directory, 'node_modules', name)
      mkdirSync(dirname(link), { recursive: true })
      symlinkSync(target, link)
    }
  }
}
