// Virtual time.
import t from 'tap'
import { z } from 'zod'
import { command, entity, event, given, openStore, projection, table } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'

const properties = ['offset', 'timeMs', 'type', 'data', 'tags', 'metadata']
const money = { account: z.string(), cents: z.int() }
const Deposited = event(1, money, { tags: ({ account }) => [account] })
const deposit = command({ Deposited }, money, (tx, input) => {
  tx.Deposited(input)
  tx.Deposited(input)
})
const ann = { account: 'ann', cents: 100 }
const audit = table(1, { offset: z.int(), timeMs: z.int(), type: z.string(), ...money }, { key: 'offset' })
const trail = projection(
  'audit',
  { Deposited },
  { audit },
  {
    Deposited: (tx, { data, tags: _tags, metadata: _metadata, ...head }) =>
      tx.audit.set({ ...head, ...data }),
  },
  { version: 1 },
)

t.test('a projection can store the event that its handler gets', async (t) => {
  await using store = await openStore({ Deposited, deposit }, { path: t.testdir(), history: 'permanent' })
  await store.execute.deposit(ann)
  const view = await store.project(trail)
  t.equal((await view.reached(store.offset)).audit.size, 2)
  t.equal(given({ Deposited }, [{ type: 'Deposited', data: ann }]).project(trail).audit.size, 1)
})

t.test('every reader gets an event with the same six properties', async (t) => {
  await using store: Any = await openStore(
    { Deposited, deposit },
    { path: t.testdir(), history: 'permanent' },
  )
  await store.execute.deposit(ann)
  const seen: Record<string, string[]> = {}
  const note = (reader: string, stored: object) => void (seen[reader] = Object.keys(stored))
  for await (const stored of store.events()) note('events', stored)
  await using subscription = store.subscribe()
  note('subscribe', (await subscription.next()).value)
  const handlers = { Deposited: (_tx: Any, stored: Any) => note('projection', stored) }
  await (await store.project(projection('keys', { Deposited }, {}, handlers, { version: 1 }))).reached(2)
  const evolve = { Deposited: (_state: Any, stored: Any) => note('entity', stored) }
  await store.load(entity({ Deposited }, { tags: () => ['ann'], initial: undefined, evolve }))
  await new Promise((resolve) =>
    store.consume('keys', {}, (stored: Any) => resolve(note('consumer', stored))),
  )
  for (const reader of ['events', 'subscribe', 'projection', 'entity', 'consumer'])
    t.strictSame(seen[reader], properties, reader)
})
