import t from 'tap'
import { Base } from '../../src/disk-tables/base.ts'
import { tombstone } from '../../src/disk-tables/cursors.ts'
import { keyIn } from '../../src/disk-tables/keys.ts'
import { LayeredMap } from '../../src/disk-tables/layered-map.ts'
import type { Any } from '../../src/schema/definition/any.ts'

t.test(
  'comparing the versions before a commit, one after another, reads each changed key once',
  async (t) => {
    const base = new Base({ files: [] })
    const versions = [new LayeredMap({ first: 1, end: 2, base, health: {} as Any }, base)]
    for (let id = 0; id < 100; id++) versions.push(versions[id]!.with([keyIn(1, [id]), 'row'], tombstone, {}))
    versions[100]!.seal()
    // Any use of a version may move it to the new base.
    t.ok(versions[0]!.unsavedBytes > 0)
    const reads = t.capture(base, 'get', base.get.bind(base))
    const found = versions.slice(1).map((version, id) => Array.from(version.since(versions[id]!, 2)))
    t.same(
      found,
      found.map((_, id) => [[keyIn(1, [id]), tombstone, 'row']]),
    )
    t.equal(reads().length, 100)
  },
)
