import t from 'tap'
import { Overlay } from '../../src/built-in/overlay.ts'
import { MemoryDatabase } from '../support/memory-database.ts'

const keyAt = (index: number) => `t/${String(index).padStart(5, '0')}`
const all = { gte: 't/', lt: 't0' }
const value = Uint8Array.of(1)

function overlayOn(storedRows: number) {
  const database = new MemoryDatabase(
    new Map(Array.from({ length: storedRows }, (_, index) => [keyAt(index), value])),
  )
  const seen = { rows: 0 }
  const overlay = new Overlay({
    get: (row) => database.get(row),
    async *pages(bounds, reverse, limit) {
      const page = await database.iterator({ ...bounds, reverse, limit }).nextv(Infinity)
      seen.rows += page.length
      yield page
    },
  })
  const keys = async (reverse: boolean, limit: number) =>
    (await overlay.range(all, reverse, limit, () => {})).map(([row]) => row)
  return { overlay, seen, keys }
}

t.test('a range costs its own rows, and not all writes of its command', async (t) => {
  const { overlay, keys } = overlayOn(0)
  for (let index = 0; index < 5_000; index++) overlay.set(keyAt(index), value)
  await keys(false, 1)
  const visits = [
    t.capture(overlay.effects, Symbol.iterator as never, overlay.effects.entries.bind(overlay.effects)),
    t.capture(overlay.effects, 'get', overlay.effects.get.bind(overlay.effects)),
  ]
  for (let index = 5_000; index < 5_010; index++) {
    overlay.set(keyAt(index), value)
    t.strictSame(await keys(true, 1), [keyAt(index)])
  }
  t.strictSame(
    visits.map(({ calls }) => calls.length),
    [0, 30],
  )
})

t.test('a range reads past any number of deleted rows, and not to the last of them', async (t) => {
  const { overlay, seen, keys } = overlayOn(8_000)
  for (let index = 0; index < 8_000; index++)
    if (index < 2_500 || index > 2_502) overlay.set(keyAt(index), undefined)
  t.strictSame(await keys(false, 2), [keyAt(2_500), keyAt(2_501)])
  t.ok(seen.rows < 4_000)
  t.strictSame(await keys(true, 5), [keyAt(2_502), keyAt(2_501), keyAt(2_500)])
})
