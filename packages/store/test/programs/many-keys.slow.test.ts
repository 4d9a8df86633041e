// Virtual time.
import { z } from 'zod'
import { command, event, fold, table } from '../../src/index.ts'
import { everywhere } from './everywhere.ts'

const users = table(1, { id: z.int(), name: z.string() }, { key: 'id' })
const load = command({ users }, { from: z.int(), count: z.int() }, (tx, { from, count }) => {
  for (let id = from; id < from + count; id++) tx.users.set({ id, name: `user ${id}` })
})
const rename = command({ users }, users.fields, (tx, user) => tx.users.set(user))
const initials = fold(
  2,
  { letter: z.string().length(1), count: z.int() },
  {
    empty: (): Readonly<Record<string, number>> => ({}),
    step: (counts, { letter, count }) => ({ ...counts, [letter]: (counts[letter] ?? 0) + count }),
    *snapshot(counts) {
      for (const [letter, count] of Object.entries(counts)) yield { letter, count }
    },
  },
)
const Greeted = event(3, { name: z.string() }).changes({ initials }, (tx, { name }) =>
  tx.initials.record({ letter: name.charAt(0), count: 1 }),
)
const greet = command({ Greeted }, { name: z.string(), times: z.int() }, (tx, { name, times }) => {
  for (let i = 0; i < times; i++) tx.Greeted({ name })
})
const count = 100_000

everywhere(
  'one of many rows is changed, and whoever has an old image keeps it as it was',
  { users, initials, Greeted, load, rename, greet },
  async (t, [one, two, three]) => {
    for (let from = 0; from < count; from += 10_000) await one.execute.load({ from, count: 10_000 })
    await two.barrier()
    const before = two.image
    await two.execute.rename({ id: 7, name: 'ann' })
    t.equal(two.image.users.size, count)
    t.equal(before.users.get(7)?.name, 'user 7')
    t.equal(two.image.users.get(7)?.name, 'ann')

    await three.execute.greet({ name: 'ann', times: 1_000 })
    await three.snapshot()
    await three.execute.greet({ name: 'bob', times: 1 })
    t.same(three.image.initials, { a: 1_000, b: 1 })
  },
)
