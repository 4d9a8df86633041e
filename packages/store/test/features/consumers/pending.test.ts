import { seededRandom } from '@quorate/base/testing'
import t from 'tap'
import { Schedule } from '../../../src/features/consumers/client/schedule.ts'
import { PendingEvents } from '../../../src/state-machine/system/pending-events.ts'

t.test('the stored pending events and the schedule agree with a map', async (t) => {
  const [random, rows, model] = [seededRandom(1), new Map<string, unknown>(), new Map<number, number>()]
  const pending = new PendingEvents(
    {
      get: (key) => rows.get(key),
      set: (key, value) => void (value === undefined ? rows.delete(key) : rows.set(key, value)),
      range: (first) => [...rows].filter(([key]) => key >= first).toSorted(([a], [b]) => (a < b ? -1 : 1)),
    },
    'name',
  )
  const schedule = new Schedule()
  for (let round = 0; round < 40; round++) {
    const offsets = new Set(Array.from({ length: 200 }, () => 2 ** 50 + random.upTo(1_500)))
    const changes = [...offsets].map(
      (offset) =>
        [offset, random.chance(round < 15 ? 0.8 : 0.1) ? 1e12 * random.upTo(9) : undefined] as const,
    )
    pending.change(changes)
    schedule.remove(offsets)
    for (const [offset, dueMs] of changes)
      if (dueMs === undefined) model.delete(offset)
      else schedule.push(offset, model.set(offset, dueMs).get(offset)!)
  }
  const sorted = [...model].toSorted(([a], [b]) => a - b)
  t.same([pending.page(0, Infinity), pending.summary.count], [sorted, model.size])
  t.ok(rows.size <= model.size / 16 + 1, 'sparse rows are merged')
  t.same(
    sorted.map(() => schedule.take(Infinity)),
    sorted.toSorted(([, a], [, b]) => a - b),
  )
})
