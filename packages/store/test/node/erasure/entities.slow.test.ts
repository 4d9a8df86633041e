// Virtual time.
import t from 'tap'
import { z } from 'zod'
import { command, entity, openStore } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { afterPage } from '../../support/after-page.ts'
import { forgetting, people } from '../../support/people.ts'

let evolved = 0
const count = (sum: number): number => ((evolved += 1), sum + 1)
const tags = ({ user }: { user: string }) => [`user:${user}`]
const notes = entity({ Noted: people.Noted }, { tags, initial: 0, evolve: { Noted: count } })
const payments = entity({ Paid: people.Paid }, { tags, initial: 0, evolve: { Paid: count } })
const read = command({ notes, payments }, { user: z.string() }, (tx) => [tx.notes.get(), tx.payments.get()])
const open = (path: string): Promise<Any> => openStore({ ...people, read }, { path, history: 'permanent' })

t.test('only the entities that have lost or gained an event are loaded again', async (t) => {
  await using store = await open(t.testdir())
  const readAll = async () => {
    evolved = 0
    const states = await Promise.all(['ann', 'bob', 'nobody'].map((user) => store.execute.read({ user })))
    return `${states.join(' ')} after ${evolved}`
  }
  for (const user of ['ann', 'bob', 'ann', 'bob']) {
    await store.execute.noteMany({ user, text: 'a', count: 1_500 })
    await store.execute.pay({ user, cents: 1 })
  }
  t.equal(await readAll(), '3000,2 3000,2 0,0 after 6004')
  await store.execute.forget(...forgetting('ann'))
  t.equal(await readAll(), '0,0 3000,2 0,2 after 2')
  await store.execute.expire({}, { erase: { types: ['Paid'], until: 3_002, remove: true } })
  await store.purge()
  t.equal(await readAll(), '0,0 3000,1 0,1 after 2')
})

t.test('an entity keeps loading while an erasure of other events follows every page', async (t) => {
  await using store = await open(t.testdir())
  await store.execute.noteMany({ user: 'ann', text: 'a', count: 20 })
  await store.execute.noteMany({ user: 'bob', text: 'b', count: 3_000 })
  let until = 0
  afterPage(t, undefined, () => store.execute.expire({}, { erase: { tags: ['user:ann'], until: ++until } }))
  evolved = 0
  t.same([(await store.load(notes, { user: 'bob' })).state, evolved], [3_000, 3_000])
})

t.test('an entity is loaded again if it loses an event between two pages', async (t) => {
  await using store = await open(t.testdir())
  await store.execute.noteMany({ user: 'bob', text: 'b', count: 1_000 })
  afterPage(t, 1, () => store.execute.expire({}, { erase: { tags: ['user:bob'], after: 100, until: 110 } }))
  t.equal((await store.load(notes, { user: 'bob' })).state, 990)
})
