import { readFileSync, writeFileSync } from 'node:fs'
import { dirname, join, posix } from 'node:path'
import { buildSync } from 'esbuild'

/**
 * Makes each built entry point check the version of Node.js before its other imports run. A bundler moves the imports of
 * addons above a check in the source, and on an old Node.js an addon can crash the process.
 *
 * @param files - the entry points, such as `./dist/index.js`
 */
export function addNodeCheck(files: readonly string[]): void {
  const check = 'dist/check-node.js'
  buildSync({
    stdin: {
      contents: "import { assertNodeVersion } from './node-version.ts'; assertNodeVersion()",
      resolveDir: join(import.meta.dirname, '..', 'packages', 'base', 'src'),
    },
    outfile: check,
    bundle: true,
    format: 'esm',
  })
  // The `quorate` command reports the version in one line, with the function that `node-version` exports.
  for (const file of files.filter((name) => !/\b(bin|node-version)\.js$/.test(name))) {
    // On the first line, so that the source map stays true.
    writeFileSync(file, `import "./${posix.relative(dirname(file), check)}"; ${readFileSync(file, 'utf8')}`)
  }
}
