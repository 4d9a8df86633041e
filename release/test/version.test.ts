import { cpSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import t from 'tap'
import { publishedPackages } from '../pack.ts'
import { isBelow, raiseVersion, setVersion, versionOf } from '../version.ts'

const root = join(import.meta.dirname, '..', '..')
const constant = 'packages/store/src/protocol/release.ts'
const folders = ['.', ...publishedPackages(root)]

function versionsIn(checkout: string): unknown[] {
  const reported = /release: string = '(.*)'/.exec(readFileSync(join(checkout, constant), 'utf8'))?.[1]
  return [...new Set([reported, ...folders.map((folder) => versionOf(join(checkout, folder)))])]
}

t.test("the packages and a store's status have one version", async (t) => {
  t.strictSame(versionsIn(root), [versionOf(root)])
})

t.test(
  'every recorded release has a number in UPGRADING.md, below the version of the packages',
  async (t) => {
    const rows = [
      ...readFileSync(join(root, 'UPGRADING.md'), 'utf8').matchAll(
        /^\| (\d+\.[\d.]+) +\| ([\da-f]{7,}) +\|$/gm,
      ),
    ]
    t.strictSame(
      new Set(rows.map((row) => row[2])),
      new Set(readdirSync(join(root, 'test/compatibility/releases'))),
    )
    for (const [, number = ''] of rows) t.ok(isBelow(`${number}.0`, versionOf(root)), number)
  },
)

t.test('versions are ordered by their numbers', async (t) => {
  const versions = ['0.1.0', '0.2.0', '0.9.0', '0.9.11', '0.10.0', '0.10.1', '1.0.0']
  for (const [index, version] of versions.entries())
    t.strictSame(
      versions.filter((other) => isBelow(other, version)),
      versions.slice(0, index),
      version,
    )
})

t.test('recording a release raises the version everywhere, and never lowers it', async (t) => {
  const copy = t.testdir()
  for (const file of [constant, ...folders.map((folder) => join(folder, 'package.json'))])
    cpSync(join(root, file), join(copy, file))
  setVersion(copy, '0.9.2')
  raiseVersion(copy, '0.9.2')
  t.strictSame(versionsIn(copy), ['0.10.0'])
  raiseVersion(copy, '0.8.0')
  t.strictSame(versionsIn(copy), ['0.10.0'])
})
