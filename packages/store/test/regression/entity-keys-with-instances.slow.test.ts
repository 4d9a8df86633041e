// Virtual time.
import { silentLogger } from '@quorate/base'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { command, entity, event, openStore } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'

class Slot {
  readonly #day: string
  constructor(day: string) {
    this.#day = day
  }
  get room() {
    return 'a'
  }
  get day() {
    return this.#day
  }
}
const [taken, free] = ['2026-01-01', '2026-01-02']

/** A room with more bookings than a command reads without a background load. */
async function booked(t: Test, keyOf: (day: string) => Any, read = (key: Any) => [key.room, key.day]) {
  const Booked = event(1, { room: z.string(), day: z.string() }, { tags: ({ room }) => [`room:${room}`] })
  const isTaken = entity(
    { Booked },
    {
      tags: (key: Any) => [`room:${read(key)[0]}`],
      initial: false,
      evolve: { Booked: (state, { data }, key) => state || String(read(key)[1]) === data.day },
    },
  )
  const book = command({ Booked }, {}, (tx) => {
    for (let i = 0; i < 40; i++) tx.Booked({ room: 'a', day: taken })
  })
  const ask = command({ isTaken }, { day: z.string() }, (tx, { day }) => tx.isTaken.get(keyOf(day)))
  const options = { path: t.testdir(), history: 'permanent', logger: silentLogger } as const
  const store = await openStore({ Booked, book, ask }, options)
  await store.execute.book({})
  return Object.assign(store, {
    loaded: async (day: string) => (await store.load(isTaken, keyOf(day))).state,
  })
}

t.test('keys that are instances with equal tags share no state', async (t) => {
  let isPlain = false
  await using store = await booked(t, (day) => (isPlain ? { room: 'a', day } : new Slot(day)))
  t.same([await store.loaded(taken), await store.loaded(free)], [true, false])
  await t.rejects(
    store.execute.ask({ day: free }),
    /key of an entity in a command: .* not Slot; .* plain data/,
  )
  isPlain = true
  t.same([await store.execute.ask({ day: taken }), await store.execute.ask({ day: free })], [true, false])
})

for (const field of ['day', '1'])
  t.test(`evolve cannot read a Temporal value in the field ${field} of a key`, async (t) => {
    let convert = (day: string): unknown => Temporal.PlainDate.from(day)
    await using store = await (field === 'day'
      ? booked(t, (day) => ({ room: 'a', day: convert(day) }))
      : booked(
          t,
          (day) => ['a', convert(day)],
          (key) => key,
        ))
    const message = new RegExp(`evolve has read key.${field}: PlainDate .* plain data`)
    await t.rejects(store.loaded(taken), message)
    await t.rejects(store.execute.ask({ day: free }), message)
    convert = String
    t.same([await store.loaded(taken), await store.execute.ask({ day: free })], [true, false])
  })
