import { existsSync } from 'node:fs'
import { join, relative, sep } from 'node:path'
import type { Binding, Modules, Project } from './modules.ts'

/** The public source files of published packages, by a name that lasts across releases: an import specifier or a command. */
export function publicFiles(projects: readonly Project[]): Map<string, string> {
  const files = new Map<string, string>()
  for (const { directory, manifest } of projects.filter(isPublished)) {
    for (const [path, target] of Object.entries(manifest.exports ?? {}))
      if (target.endsWith('.ts') && !path.startsWith('./internal'))
        files.set(path.replace('.', manifest.name), join(directory, target))
    for (const [command, target] of Object.entries(manifest.bin ?? {}))
      files.set(command, join(directory, target))
  }
  return files
}

export function isPublished({ manifest }: Project): boolean {
  return manifest.private !== true
}

/** What users can reach of the sources of a checkout. */
export class PublicApi {
  /** The name of each public file. A package's `src/index.ts` stands for its main entry point, which adds only deprecated calls. */
  readonly entries = new Map<string, string>()
  readonly #modules: Modules
  /** By the declaration that it stands for: the name of an entry point, and of an export there. */
  readonly #exported = new Map<string, Binding>()

  constructor(modules: Modules) {
    this.#modules = modules
    for (const [name, file] of publicFiles(modules.projects)) this.entries.set(file, name)
    for (const { directory, manifest } of modules.projects.filter(isPublished))
      if (existsSync(join(directory, 'src/index.ts')))
        this.entries.set(join(directory, 'src/index.ts'), manifest.name)
    for (const [file, entry] of this.entries)
      for (const [name, origin] of modules.exportsOf(file))
        this.#exported.set(keyOf(origin), { file: entry, name })
  }

  /** Whether `file` is code of a published package, and not of its tests. */
  isSource(file: string): boolean {
    return this.#modules.projects
      .filter(isPublished)
      .some(
        ({ directory }) =>
          file.startsWith(directory + sep) && !relative(directory, file).startsWith(`test${sep}`),
      )
  }

  /** The exports of a source file, each with the entry point and the name under which users get it, if they do. */
  publicNamesOf(file: string): Map<string, Binding | undefined> {
    return new Map(
      Array.from(this.#modules.exportsOf(file), ([name, origin]) => [
        name,
        this.#exported.get(keyOf(origin)),
      ]),
    )
  }
}

function keyOf({ file, name }: Binding): string {
  return `${file} ${name}`
}
