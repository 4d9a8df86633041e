import assert from 'node:assert/strict'
import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { z } from 'zod'
import { event, table } from '../../src/index.ts'
import { engineOf } from '../../src/state-machine/engine.ts'
import type { RowMap } from '../../src/state-machine/image/row-map.ts'

const fields = { shop: z.string(), id: z.int(), price: z.int().optional(), code: z.string() }
const options = { key: ['shop', 'id'], index: ['price', ['shop', 'code']] } as const
const items = table(1, fields, options)
const empty = engineOf({ items }).empty.images[0] as RowMap

function assertSameIndexes(actual: RowMap, expected: RowMap): void {
  for (const index of options.index) {
    const [found, wanted] = [[...actual.by(index)], [...expected.by(index)]]
    assert.ok(found.length === wanted.length && found.every((row, i) => row === wanted[i]))
  }
  assert.deepEqual([...actual.where({ price: 3 })], [...expected.where({ price: 3 })])
}

t.test(
  'postponed indexes hold the same rows as maintained ones, whichever version is built or read first',
  async (t) => {
    for (let seed = 0; seed < 20; seed++) {
      const random = seededRandom(seed)
      let [maintained, postponed] = [empty, empty.withoutIndexes()]
      const versions = Array.from({ length: 6 }, () => {
        const [first, second] = [{}, {}]
        for (let write = 0; write < 400; write++) {
          const [shop, id] = [`shop-${random.upTo(3)}`, random.upTo(300)]
          // Few values, so that many rows are replaced by equal ones.
          const row = { shop, id, price: [undefined, 3, 4][random.upTo(3)], code: `${id % 7}` }
          const isDeleted = random.chance(0.3)
          maintained = isDeleted
            ? maintained.delete([shop, id], first)
            : maintained.set([shop, id], row, first)
          postponed = isDeleted
            ? postponed.delete([shop, id], second)
            : postponed.set([shop, id], row, second)
        }
        return { maintained, postponed, order: random.upTo(1000) }
      })
      t.ok(versions.every((version) => version.postponed.lacksIndexes))
      for (const version of versions.toSorted((a, b) => a.order - b.order)) {
        if (random.chance(0.5)) Array.from(version.postponed.buildIndexes())
        assertSameIndexes(version.postponed, version.maintained)
        const row = { shop: 'new', id: 0, price: 3, code: '' }
        const next = version.postponed.set(['new', 0], row, {})
        assert.equal(next.lacksIndexes, false)
        assertSameIndexes(next, version.maintained.set(['new', 0], row, {}))
      }
    }
  },
)

t.test('a later version derives its indexes from one that was built, in fewer steps', async (t) => {
  const owner = {}
  let older = empty.withoutIndexes()
  for (let id = 0; id < 20_000; id++)
    older = older.set(['a', id], { shop: 'a', id, price: id % 999, code: '' }, owner)
  const newer = older.delete(['a', 0], {})
  t.ok(Array.from(older.buildIndexes()).length > 10)
  t.equal(Array.from(newer.buildIndexes()).length, 0)
  t.equal(newer.by('price').first()?.['id'], 999)
})

t.test('the indexes of a table that an event uses are not postponed', async (t) => {
  const sold = table(2, fields, options)
  const sale = event(3, fields).changes({ sold }, (tx, row) => tx.sold.set(row))
  const { indexes, empty } = engineOf({ items, sold, sale })
  const [ofItems, ofSold] = indexes.postpone(empty).images as RowMap[]
  t.same([ofItems?.lacksIndexes, ofSold?.lacksIndexes], [true, false])
})
