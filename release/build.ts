/**
 * Builds the package in the working directory, from nothing, so that no file of an earlier build is packed.
 *
 * Every package runs this as its `prepack`.
 */
import { globSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { build } from 'esbuild'
import { inlineConsole } from './inline-console.js'
import type { Manifest } from './pack.ts'
import { run } from './run.ts'

rmSync('dist', { recursive: true, force: true })
run('tsc', ['--build', ...globSync('tsconfig*.json')], process.cwd())
await bundle()

/** Puts the modules behind each export into one file, and what exports share into another: a file costs half a millisecond to import. */
async function bundle(): Promise<void> {
  const { publishConfig } = JSON.parse(readFileSync('package.json', 'utf8')) as {
    readonly publishConfig: Pick<Manifest, 'exports' | 'bin'>
  }
  const exported = Object.values(publishConfig.exports).map((target) =>
    typeof target === 'string' ? undefined : target['default'],
  )
  const entryPoints = [...new Set([...exported, ...Object.values(publishConfig.bin ?? {})])]
  const { outputFiles } = await build({
    entryPoints: entryPoints.filter((file) => file !== undefined),
    outdir: 'dist',
    outbase: 'dist',
    bundle: true,
    splitting: true,
    packages: 'external',
    platform: 'node',
    format: 'esm',
    sourcemap: true,
    write: false,
    plugins: [inlineConsole],
  })
  for (const file of globSync('dist/**/*.{js,js.map}')) rmSync(file)
  for (const { path, contents } of outputFiles) writeFileSync(path, contents)
}
