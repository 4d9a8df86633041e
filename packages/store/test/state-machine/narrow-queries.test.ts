import t from 'tap'
import { z } from 'zod'
import { command, given, table } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'

const objects = table(
  1,
  { bucket: z.string(), key: z.string(), etag: z.int(), owner: z.int(), size: z.int() },
  { key: ['bucket', 'key'], unique: ['etag'], index: ['owner', ['bucket', 'size', 'etag']] },
)
const list = command({ objects }, {}, (tx) => [...tx.objects.prefix(['a'], 'photos/')].length)
const rows = Array.from({ length: 3000 }, (_, i) => ({
  bucket: i < 2990 ? 'a' : 'ab',
  key: `${['photos/', 'photos0', 'docs/'][i % 3]}${i}`,
  etag: -i,
  owner: i % 500,
  size: 0,
}))
const { image, when } = given(
  { objects, list },
  rows.map((set) => ({ type: 'objects', set })),
)

/** The matches, and about how many rows were compared with the filter. */
function search(filter: Any): { found: Any[]; compared: number } {
  let compared = 0
  const [first] = Object.keys(filter) as [string]
  const watched = Object.defineProperty({ ...filter }, first, { get: () => (compared++, filter[first]) })
  return { found: [...image.objects.where(watched)], compared }
}

t.test('`where` reads the index with the fewest rows', async (t) => {
  for (const [filter, count] of [
    [{ bucket: 'a', etag: -7 }, 1],
    [{ bucket: 'a', size: 0, etag: -7, owner: 7 }, 1],
    [{ bucket: 'a', owner: 7 }, 6],
    [{ bucket: 'ab', owner: 499 }, 1],
    [{ bucket: 'a', etag: 1 }, 0],
  ] as const) {
    const { found, compared } = search(filter)
    t.equal(found.length, count)
    t.ok(compared < 20, `${JSON.stringify(filter)} compared ${compared} rows`)
  }
})

t.test('the choice of an index does not change the order of the rows', async (t) => {
  t.same(
    search({ bucket: 'a', size: 0, owner: 7 }).found.map(({ etag }) => etag),
    [-2507, -2007, -1507, -1007, -507, -7],
  )
  const keys = search({ bucket: 'a', owner: 7 }).found.map(({ key }) => key as string)
  t.same(keys, keys.toSorted())
})

t.test('`prefix` lists by text after equal fields', async (t) => {
  const expected = rows.filter(({ bucket, key }) => bucket === 'a' && key.startsWith('photos/')).length
  t.same([[...image.objects.prefix(['a'], 'photos/')].length, when.list().answer], [expected, expected])
  t.same(
    [...image.objects.by('owner').prefix([499], 'ab')].map(({ etag }) => etag),
    [-2999],
  )
})
