/** `pnpm record-release COMMIT`: records the public surface of a release, and data that the release itself writes. */
import { cpSync, existsSync, mkdirSync, symlinkSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freshClone } from '../../release/pack.ts'
import { run } from '../../release/run.ts'
import { withoutClosedEntryPoint } from './surface/closed.ts'
import { exportSurface } from './surface/exports.ts'
import { programSurface } from './surface/program.ts'
import { formatSurface } from './surface/surface.ts'

const commit = process.argv[2]
if (commit === undefined) throw new Error('usage: pnpm record-release COMMIT')

using release = freshClone(join(import.meta.dirname, '..', '..'), commit)
const target = join(import.meta.dirname, 'releases', commit)
// Fails if the release is recorded already: a recording never changes.
mkdirSync(target)

// In every release, the torture package depends on all the packages that the fixtures import.
const writers = join(release.root, 'torture', 'compatibility', 'data')
cpSync(join(import.meta.dirname, 'data'), writers, { recursive: true })
// Releases up to c3848d5 have no test kit. It only starts servers and polls, so this checkout's will do.
const testkit = join(release.root, 'torture', 'node_modules', '@quorate', 'testkit')
if (!existsSync(testkit)) symlinkSync(join(import.meta.dirname, '..', '..', 'testkit'), testkit)
run(process.execPath, ['write-all.ts', target], writers)

const surface = { ...exportSurface(release.root), ...(await programSurface(release.root)) }
writeFileSync(join(target, 'surface.json'), formatSurface(withoutClosedEntryPoint(surface)))
