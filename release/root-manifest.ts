import { readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { parse } from 'yaml'
import { type Manifest, publishedPackages } from './pack.ts'

/** What the root's package.json repeats from the packages, because npm knows neither pnpm's workspace nor its catalog. */
export function rootManifestFields(root: string): Record<string, unknown> {
  const read = (...path: string[]): string => readFileSync(join(root, ...path), 'utf8')
  const { catalog } = parse(read('pnpm-workspace.yaml')) as { readonly catalog: Record<string, string> }
  const versions = (names: readonly string[]): Record<string, string | undefined> =>
    Object.fromEntries(names.toSorted().map((name) => [name, catalog[name]]))

  const exports: Record<string, unknown> = {}
  const bin: Record<string, string> = {}
  const dependencies: string[] = []
  let version = ''
  for (const folder of publishedPackages(root)) {
    const manifest = JSON.parse(read(folder, 'package.json')) as Manifest
    const name = basename(folder)
    version = manifest.version
    dependencies.push(
      ...Object.keys(manifest.dependencies ?? {}).filter((one) => !one.startsWith('@quorate/')),
    )
    const programs = Object.entries(manifest.bin ?? {})
    const entries = Object.entries(manifest.exports)
    for (const [, source] of programs)
      if (!entries.some(([, one]) => one === source)) entries.push(['./bin', source])
    for (const [subpath, source] of entries) {
      if (typeof source !== 'string' || !source.endsWith('.ts')) continue
      const path = name + subpath.slice(1)
      const built = `./dist/${path.replaceAll('/', '.')}.js`
      exports[`./${path}`] = { types: `./dist/types/${name}/${source.slice(2, -3)}.d.ts`, default: built }
      for (const [program, file] of programs) if (file === source) bin[program] = built
    }
  }
  return {
    version,
    bin,
    exports: { ...exports, './package.json': './package.json' },
    dependencies: versions(dependencies),
    devDependencies: versions(['@types/node', 'esbuild', 'preact', 'typescript']),
  }
}
