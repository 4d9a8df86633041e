import { join } from 'node:path'
import { build } from 'esbuild'

/** Bundles and minifies a version of the application. Another `variant` renames its variables, as an unrelated edit does. */
export async function buildApplication(directory: string, version: number, variant: number): Promise<string> {
  const outfile = join(directory, `application-${version}-${variant}.mjs`)
  await build({
    stdin: {
      contents: `export * from './application.ts'; export const unrelated = (${'zq'[variant]!.repeat(9)}) => ({ ${'zq'[variant]!.repeat(500)}: 1 })`,
      resolveDir: import.meta.dirname,
    },
    outfile,
    bundle: true,
    minify: true,
    format: 'esm',
    platform: 'node',
    define: { VERSION: String(version) },
    plugins: [
      {
        name: 'share the packages with the process',
        setup: (bundler) =>
          bundler.onResolve({ filter: /^[^.]/ }, ({ path }) => ({
            path: import.meta.resolve(path),
            external: true,
          })),
      },
    ],
  })
  return outfile
}
