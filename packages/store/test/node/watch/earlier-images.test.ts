import t from 'tap'
import { z } from 'zod'
import { table } from '../../../src/index.ts'
import { EarlierImages } from '../../../src/node/watch/earlier-images.ts'
import { engineOf } from '../../../src/state-machine/engine.ts'

const fields = { id: z.int() }
const engine = engineOf({ quiet: table(1, fields, { key: 'id' }), busy: table(2, fields, { key: 'id' }) })

function setUp() {
  const images = new EarlierImages([0, 1], engine.empty)
  let state = engine.empty
  const rows = <Type extends string>(type: Type, length: number) =>
    Array.from({ length }, (_, index) => ({ type, set: { id: state.offset + index } }))
  /** Adds rows to both tables in one transaction. @returns the offset after it */
  const commit = (quiet: number, busy: number, { bytes = 1, timeMs = 0 } = {}): number => {
    state = engine.fold(state, engine.encodeRecords([...rows('quiet', quiet), ...rows('busy', busy)]), {
      now: 0,
    })
    images.add(state, bytes, timeMs)
    return state.offset
  }
  const quietRowsAt = (offset: number): number | undefined => {
    const found = images.at(0, offset)
    return found && engine.imageOf(found).quiet.size
  }
  return { images, commit, quietRowsAt, state: () => state }
}

t.test("a table keeps its images, however many of another table's rows its transactions write", async (t) => {
  const { images, commit, quietRowsAt } = setUp()
  const offsets = [commit(1, 0), commit(0, 2_000), commit(1, 2_000), commit(1, 0)]
  t.same(offsets.map(quietRowsAt), [1, 1, 2, 3])
  t.equal(images.at(1, offsets[1]!), undefined)
})

const ends: Record<string, (site: ReturnType<typeof setUp>) => unknown> = {
  'many writes': ({ commit }) => commit(256, 0),
  'many bytes': ({ commit }) => commit(1, 0, { bytes: 131_072 }),
  'five seconds': ({ commit }) => commit(0, 1, { timeMs: 5_001 }),
  'a release': ({ images }) => images.release(),
  'a snapshot': ({ images, state }) => images.reset(state()),
}
for (const [name, end] of Object.entries(ends))
  t.test(`an image is dropped after ${name}`, async (t) => {
    const site = setUp()
    const offsets = [site.commit(1, 0), site.commit(1, 0)]
    end(site)
    t.strictSame(offsets.map(site.quietRowsAt), [undefined, 2])
  })

t.test('only a few deleted rows stay in memory', async (t) => {
  const { images, commit, quietRowsAt, state } = setUp()
  const offset = commit(20, 0)
  const deletions = Array.from({ length: 20 }, (_, id) => ({ type: 'quiet' as const, delete: id }))
  images.add(engine.fold(state(), engine.encodeRecords(deletions), { now: 0 }), 1, 0)
  t.equal(quietRowsAt(offset), undefined)
})
