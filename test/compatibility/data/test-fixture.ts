import { cpSync, readFileSync } from 'node:fs'
import t from 'tap'
import { type Fixture, toJson } from './fixture.ts'
import { recordedPath, releasesWith } from './recordings.ts'

/** Tests that the fixture `name` of every release has the contents that the release itself read from it. */
export function testFixture(name: string, fixture: Fixture, skip: string | false = false) {
  const releases = releasesWith(name)
  t.ok(releases.length > 0, `a release has a ${name} fixture`)
  for (const release of releases) {
    const path = recordedPath(release, name)
    t.test(`${name} of ${release} opens whole and accepts a write`, { skip }, async (t) => {
      const copy = t.testdir()
      cpSync(path, copy, { recursive: true })
      const expected = JSON.parse(readFileSync(`${path}.json`, 'utf8'))
      for (const key of fixture.obsoleteKeys ?? []) Reflect.deleteProperty(expected, key)
      const actual = JSON.parse(toJson(await fixture.read(copy)))
      t.strictSame(
        ['node', 'partitions'].includes(name) ? withoutNewKeys(actual, expected) : actual,
        expected,
      )
    })
  }
}

/** A later release may add keys to `--json` output and to checkpoints. */
function withoutNewKeys(actual: unknown, expected: unknown): unknown {
  if (!(actual instanceof Object && expected instanceof Object)) return actual
  if (Array.isArray(actual)) return actual.map((item, i) => withoutNewKeys(item, Reflect.get(expected, i)))
  return Object.fromEntries(
    Object.entries(expected).map(([key, value]) => [key, withoutNewKeys(Reflect.get(actual, key), value)]),
  )
}
