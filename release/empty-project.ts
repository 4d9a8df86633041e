import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { deniedBuilds } from './install-lines.ts'
import type { PackedPackage } from './pack.ts'
import { run } from './run.ts'

/**
 * Makes a project at `directory` that depends on `dependencies` and nothing else, and installs them.
 *
 * Our packages come from their tarballs, everything else from the registry. A package finds only what it depends on
 * itself, so that a dependency it does not declare is missing here.
 */
export function emptyProject(
  directory: string,
  dependencies: Readonly<Record<string, string>>,
  packed: readonly PackedPackage[],
): void {
  const manifest = { name: 'empty-project', private: true, type: 'module', dependencies }
  const settings = {
    overrides: Object.fromEntries(packed.map(({ name, filename }) => [name, `file:${filename}`])),
    hoist: false,
    // esbuild comes with the development dependencies that the examples get.
    allowBuilds: Object.fromEntries([...deniedBuilds, 'esbuild'].map((name) => [name, false])),
  }
  mkdirSync(directory, { recursive: true })
  writeFileSync(join(directory, 'package.json'), JSON.stringify(manifest))
  // JSON is YAML.
  writeFileSync(join(directory, 'pnpm-workspace.yaml'), JSON.stringify(settings))
  run('pnpm', ['install', '--prefer-offline'], directory)
}

/**
 * Compiles programs as a strict TypeScript project would, the declarations of what they import included, and runs the
 * JavaScript that comes of it.
 *
 * @param programs - sources by name
 * @param clone - its compiler and its types of Node.js are used: the project has nothing but the packages
 */
export function compileAndRun(
  directory: string,
  programs: Readonly<Record<string, string>>,
  clone: string,
): void {
  const compilerOptions = {
    strict: true,
    exactOptionalPropertyTypes: true,
    target: 'es2024',
    lib: ['es2024', 'esnext.disposable'],
    module: 'nodenext',
    types: ['node'],
    typeRoots: [join(clone, 'node_modules', '@types')],
  }
  const files = Object.keys(programs).map((name) => `${name}.ts`)
  for (const [name, source] of Object.entries(programs)) writeFileSync(join(directory, `${name}.ts`), source)
  writeFileSync(join(directory, 'tsconfig.json'), JSON.stringify({ compilerOptions, files }))
  run(join(clone, 'node_modules', '.bin', 'tsc'), [], directory)
  for (const name of Object.keys(programs)) run(process.execPath, [`${name}.js`], directory)
}

/** Installs every package, zod and `others` into a new project. @returns the specifier of each entry point that is no program */
export function installAll(
  directory: string,
  packed: readonly PackedPackage[],
  others: Readonly<Record<string, string>> = {},
): string[] {
  const ours = Object.fromEntries(packed.map(({ name, filename }) => [name, `file:${filename}`]))
  emptyProject(directory, { ...ours, ...others, zod: '4' }, packed)
  return packed.flatMap(({ name, manifest }) =>
    Object.keys(manifest.exports)
      .filter((subpath) => !/\/(bin|package\.json)$/.test(subpath))
      .map((subpath) => name + subpath.slice(1)),
  )
}
