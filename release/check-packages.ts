import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { compileAndRun, emptyProject } from './empty-project.ts'
import { faultsOf } from './package-files.ts'
import { packAll } from './pack.ts'
import type { FreshClone, PackedPackage } from './pack.ts'
import { run } from './run.ts'
import { weigh } from './weight.ts'
import type { Weight } from './weight.ts'

/**
 * Packs every package of `clone` and uses it as users do: installed, type-checked and run in projects that have nothing
 * else.
 *
 * @param report - is told which package is next
 * @returns what each costs there
 * @throws Error that says what is missing in a package, or does not compile or run
 */
export function checkPackages(clone: FreshClone, report: (line: string) => void): Map<string, Weight> {
  report('packing')
  const packed = packAll(clone)
  const weights = new Map(
    packed.map((one) => {
      report(one.name)
      return [one.name, checkAlone(one, packed, clone)]
    }),
  )
  report('the examples of the READMEs')
  checkExamples(packed, clone)
  return weights
}

/** Installs one package in a project of its own, and imports everything that it exports. */
function checkAlone(one: PackedPackage, packed: readonly PackedPackage[], clone: FreshClone): Weight {
  const { name, manifest } = one
  const project = join(clone.directory, name.replace('/', '-'))
  emptyProject(project, { [name]: manifest.version }, packed)
  const weight = weigh(project, name)
  const faults = faultsOf(join(project, 'node_modules', name), manifest)
  if (faults.length > 0) throw new Error(`${name} is incomplete:\n  ${faults.join('\n  ')}`)

  const programs = new Set(Object.values(manifest.bin ?? {}))
  const modules = Object.entries(manifest.exports)
    .filter(([, target]) => typeof target === 'object' && !programs.has(target['default'] ?? ''))
    .map(([path]) => path.replace('.', name))
  compileAndRun(project, { exports: importing(modules) }, clone.root)
  for (const program of Object.keys(manifest.bin ?? {})) {
    run(join(project, 'node_modules', '.bin', program), ['--version'], project)
  }
  return weight
}

/** Installs all packages in one project and runs the examples of their READMEs there. */
function checkExamples(packed: readonly PackedPackage[], clone: FreshClone): void {
  const project = join(clone.directory, 'examples')
  // Examples also import some of what our packages and their tests depend on. The test kit is not published.
  const libraries = packed.flatMap(({ manifest: { dependencies, devDependencies } }) =>
    Object.entries({ ...devDependencies, ...dependencies }).filter(([name]) => !name.startsWith('@quorate/')),
  )
  const ours = packed.map(({ name, manifest }) => [name, manifest.version] as const)
  emptyProject(project, Object.fromEntries([...libraries, ...ours]), packed)
  const programs = packed.flatMap(({ name }) => {
    const readme = readFileSync(join(project, 'node_modules', name, 'README.md'), 'utf8')
    return examplesOf(readme).map((program, i) => [`${name.replace('@quorate/', '')}-${i + 1}`, program])
  })
  compileAndRun(project, Object.fromEntries(programs) as Record<string, string>, clone.root)
}

/** A program that imports and uses each of `modules`. */
function importing(modules: readonly string[]): string {
  const imports = modules.map((module, i) => `import * as module${i} from '${module}'`)
  const uses = modules.map((_, i) => `console.log(Object.keys(module${i}))`)
  return [...imports, ...uses].join('\n')
}

/** The complete TypeScript programs in a Markdown text. */
export function examplesOf(markdown: string): string[] {
  return [...markdown.matchAll(/^```ts\n(.*?)^```$/gms)].map((match) => match[1] ?? '')
}
