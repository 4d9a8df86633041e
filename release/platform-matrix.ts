/**
 * `pnpm check:platforms [PLATFORM...]`: installs what is committed from tarballs, and uses a store in each runtime and tool that
 * docs/install.md lists. The case `types` compiles every entry point with the oldest supported TypeScript. The case `too-old`
 * imports every entry point on versions of Node.js that must be refused.
 */
import { join } from 'node:path'
import { installFromTarballs } from './install.ts'
import { checkOldestTypeScript } from './oldest-typescript.ts'
import { freshClone, packAll } from './pack.ts'
import { nodeJs, platforms } from './platforms/platforms.ts'
import { checkPlatforms } from './platforms/table.ts'
import { checkRefusals } from './platforms/too-old.ts'

const known = [...Object.keys(platforms), 'types', 'too-old']
const chosen = process.argv.length > 2 ? process.argv.slice(2) : known
if (chosen.some((name) => !known.includes(name))) {
  console.error(`unknown platform in '${chosen.join(' ')}'; choose among ${known.join(', ')}`)
  process.exit(1)
}

using clone = freshClone(join(import.meta.dirname, '..'))
const packed = packAll(clone)
const names = chosen.filter((name) => name in platforms)
if (names.length > 0) {
  const store = { name: '@quorate/store', packed, root: clone.root }
  const project = installFromTarballs('npm', store, join(clone.directory, 'app'))
  if (!(await checkPlatforms(project, names))) process.exitCode = 1
}
if (chosen.includes('types')) console.log(checkOldestTypeScript(join(clone.directory, 'types'), packed))
if (chosen.includes('too-old'))
  console.log(checkRefusals(join(clone.directory, 'too-old'), packed, ['20', '22', '24'].map(nodeJs)))
