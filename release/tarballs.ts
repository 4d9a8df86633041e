/**
 * `pnpm tarballs [PACKAGE...] [--out DIRECTORY]`: writes the tarballs that those packages need, and prints how to install them.
 * Without a name it writes all, and prints how to install the store.
 */
import { basename, join, resolve } from 'node:path'
import { parseArgs } from 'node:util'
import { installLines, withDependencies } from './install-lines.ts'
import { manifestIn, packInto, publishedPackages } from './pack.ts'

const root = join(import.meta.dirname, '..')

try {
  const { values, positionals } = parseArgs({ allowPositionals: true, options: { out: { type: 'string' } } })
  const all = publishedPackages(root).map((folder) => ({ folder, manifest: manifestIn(join(root, folder)) }))
  const known = all.map(({ folder }) => basename(folder))
  const given = positionals.map((name) => name.replace(/^@?quorate\//, ''))
  const unknown = given.find((name) => !known.includes(name))
  if (unknown !== undefined) throw new Error(`unknown package '${unknown}'; choose among ${known.join(', ')}`)
  const names = (given.length > 0 ? given : ['store']).map((name) => `@quorate/${name}`)
  const folders = (given.length > 0 ? withDependencies(names, all) : all).map(({ folder }) => folder)
  // pnpm runs scripts in the root; INIT_CWD is where the user typed the command.
  const out =
    values.out === undefined ? join(root, 'tarballs') : resolve(process.env['INIT_CWD'] ?? '', values.out)
  console.error(`Building ${folders.length} packages into ${out}`)
  console.log(installLines(names, packInto(root, out, folders)))
} catch (error) {
  console.error(error instanceof Error ? error.message : String(error))
  process.exitCode = 1
}
