import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { writeFormatted } from '../../test/support/write-formatted.ts'
import { rootManifestFields } from '../root-manifest.ts'

const root = join(import.meta.dirname, '..', '..')
const file = join(root, 'package.json')

t.test("the root's package.json has every entry point and dependency (REWRITE=1 updates it)", async (t) => {
  const read = () => JSON.parse(readFileSync(file, 'utf8'))
  const expected = { ...read(), ...rootManifestFields(root) }
  if (process.env['REWRITE'] === '1') writeFormatted(file, `${JSON.stringify(expected, undefined, 2)}\n`)
  t.strictSame(read(), expected)
  t.match(expected, { bin: { quorate: './dist/server.bin.js' }, dependencies: { zod: /^\^4/ } })
})
