// Virtual time.
import { rmSync } from 'node:fs'
import { setImmediate } from 'node:timers/promises'
import { freeAddress } from '@quorate/base/testing'
import t, { type Test } from 'tap'
import { z } from 'zod'
import {
  again,
  command,
  connectStore,
  entity,
  event,
  given,
  openStore,
  projection,
  Refusal,
  refuse,
  scope,
  upcast,
  value,
} from '../../../src/index.ts'
import { EntityFold } from '../../../src/client/events/entity-fold.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { balance, bank } from '../../support/entity-bank.ts'
import { range } from '../../support/ledger.ts'
import { inside } from '../../support/inside.ts'

const { Deposited, Withdrawn } = bank
const permanent = { history: 'permanent' } as const
const ann = { account: 'ann' }
const tags = ({ account }: { account: string }) => [`account:${account}`]

async function open(t: Test, definition: Any = bank, options: object = {}) {
  const values: Record<string, number> = {}
  const metrics = {
    set: (name: string, now: number) => void (values[name] = now),
    add: (name: string, by: number) => void (values[name] = (values[name] ?? 0) + by),
    record: () => undefined,
  }
  const store: Any = await openStore(definition, { path: t.testdir(), ...permanent, metrics, ...options })
  return Object.assign(store, {
    metric: (name: string) => setImmediate().then(() => setImmediate(values[name] ?? 0)),
  })
}

t.test(
  'calls share the load of an entity that the cache has no room for, and so keep their order',
  async (t) => {
    await using store = await open(t, bank, { entityCacheBytes: 0 })
    await store.execute.depositMany({ ...ann, cents: 0, count: 100 })
    await Promise.all(range(0, 40).map(() => store.execute.pay({ ...ann, cents: 1 })))
    t.ok((await store.metric('store_entity_read_events')) < 400)
  },
)

for (const entityCacheBytes of [0, 1_000_000]) {
  t.test(
    `concurrent commands see each other's events, with a cache of ${entityCacheBytes} bytes`,
    async (t) => {
      await using store = await open(t, bank, { entityCacheBytes })
      await store.execute.depositMany({ ...ann, cents: 0, count: 100 })
      const results = await Promise.all(range(0, 60).map(() => store.attempt.pay({ ...ann, cents: 100 })))
      t.same(
        results.slice(0, 49),
        range(1, 50).map((count) => 4_950 - 100 * count),
      )
      t.ok(results.slice(49).every((result) => result instanceof Refusal))
      t.same(await store.load(balance, ann), { state: 50, offset: 149 })
      t.same(await store.load(balance, { account: 'nobody' }), { state: 0, offset: 0 })
    },
  )

  t.test(`a command reads several long entities, with a cache of ${entityCacheBytes} bytes`, async (t) => {
    await using store = await open(t, bank, { entityCacheBytes })
    for (const account of ['ann', 'bob']) await store.execute.depositMany({ account, cents: 0, count: 1_000 })
    const transfer = { from: 'ann', to: 'bob', cents: 500 }
    const options = { idempotencyKey: 'k', unchanged: { types: ['Withdrawn'] } }
    const both = await Promise.all([1, 2].map(() => store.execute.transfer(transfer, options)))
    t.same(
      both,
      [1, 2].map(() => [499_000, 500_000]),
    )
  })
}

t.test('a condition is checked again after the wait for an entity', async (t) => {
  await using store = await open(t)
  await store.execute.depositMany({ ...ann, cents: 0, count: 2_000 })
  const waiting = store.execute.pay({ ...ann, cents: 1 }, { unchanged: { types: ['Audited'] } })
  await Promise.all([store.execute.audit(), t.rejects(waiting, { code: 'STORE_CONDITION_FAILED' })])
})

t.test('a long entity is read once, beside other commands, and before its command starts', async (t) => {
  let starts = 0
  const look = command({ balance }, { account: z.string() }, (tx) => (starts++, tx.balance.get()))
  await using store = await open(t, { ...bank, look })
  await store.execute.depositMany({ ...ann, cents: 1, count: 20_000 })
  const looks = [store.execute.look(ann), store.execute.look(ann)]
  const deposit = store.execute.deposit({ ...ann, cents: 7 })
  t.same([await deposit, await Promise.all(looks), starts], [20_001, [200_010_007, 200_010_007], 2])
  for (const _ of range(0, 5)) await store.execute.pay({ ...ann, cents: 1 })
  t.ok((await store.metric('store_entity_read_events')) <= 20_006)
})

t.test('a load that outlasts the wait fails without an effect, and serves the retry', async (t) => {
  const path = t.testdir()
  {
    await using store = await openStore(bank, { path, ...permanent })
    await store.execute.depositMany({ ...ann, cents: 1, count: 2_000 })
  }
  await using store: Any = await openStore(bank, { path, ...permanent, commandTimeoutMs: 1_000 })
  const [{ reader }, gate] = [inside(store).eventHistory, Promise.withResolvers<void>()]
  const page = reader.page.bind(reader)
  reader.page = (...args: Any[]) => gate.promise.then(() => page(...args))
  await t.rejects(store.execute.pay({ ...ann, cents: 1 }), { code: 'STORE_INDEX_PENDING' })
  gate.resolve()
  await store.load(balance, ann)
  t.equal(await store.execute.pay({ ...ann, cents: 1 }), 2_000_999)
})

t.test('the cache stays within its limit', async (t) => {
  await using store = await open(t, bank, { entityCacheBytes: 10_000 })
  await Promise.all(range(0, 200).map((number) => store.attempt.pay({ account: `${number}`, cents: 1 })))
  const bytes = await store.metric('store_entity_cache_bytes')
  t.ok(bytes > 5_000 && bytes <= 10_000, `${bytes} bytes`)
})

t.test('evolve gets the same event from the command, from the open batch and from the index', async (t) => {
  const seen = entity(
    { Deposited },
    { tags, initial: [] as unknown[], evolve: { Deposited: (all, one) => [...all, one] } },
  )
  const add = command({ seen, Deposited, limits: bank.limits }, { account: z.string() }, (tx, input) => {
    tx.limits.set({ ...input, cents: 1 })
    tx.Deposited({ ...input, cents: 1 })
    return tx.seen.get()
  })
  await using store = await open(t, { ...bank, add })
  const [first, second] = await Promise.all([1, 2].map((id) => store.execute.add(ann, { metadata: { id } })))
  const stored = await Array.fromAsync(store.events())
  t.strictSame([first, second, (await store.load(seen, ann)).state], [stored.slice(0, 1), stored, stored])
})

t.test('events that are rolled back leave the entity', async (t) => {
  const regret = command({ balance, Deposited }, { account: z.string() }, (tx, input) => {
    tx.Deposited({ ...input, cents: 100 })
    return refuse('regret', { balance: tx.balance.get() })
  })
  const outer = command({ balance, Deposited }, { account: z.string() }, (tx, input) => {
    tx.Deposited({ ...input, cents: 1 })
    const { details } = regret(tx, input)
    tx.Deposited({ ...input, cents: 2 })
    return [details, tx.balance.get()]
  })
  await using store = await open(t, { ...bank, regret, outer })
  t.match(await store.attempt.regret(ann), { details: { balance: 100 } })
  t.same(await store.execute.outer(ann), [{ balance: 101 }, 3])
})

t.test('events of a batch that the log refuses leave the entity', async (t) => {
  await using store = await open(t)
  await store.execute.deposit({ ...ann, cents: 100 })
  const { ordering } = inside(store).parts
  const append = ordering.append.bind(ordering)
  ordering.append = () => ((ordering.append = append), false)
  const paid = store.execute.pay({ ...ann, cents: 60 })
  const refused = store.attempt.pay({ ...ann, cents: 60 })
  await setImmediate()
  await store.execute.audit()
  t.match([await paid, await refused], [40, Refusal])
})

t.test('each step of a command sees the steps before it', async (t) => {
  const drain = command({ balance, Withdrawn }, { account: z.string() }, (tx, input) =>
    tx.balance.get() === 0 ? 'empty' : (tx.Withdrawn({ ...input, cents: 1 }), again),
  )
  await using store = await open(t, { ...bank, drain })
  await store.execute.deposit({ ...ann, cents: 20 })
  t.same([await store.execute.drain(ann), store.offset], ['empty', 21])
})

t.test('no code can change a cached state', async (t) => {
  const initial = { list: [] as number[], set: new Set<number>() }
  const changing = (change: (state: typeof initial) => unknown) =>
    entity({ Deposited }, { tags, initial, evolve: { Deposited: (state) => (change(state), state) } })
  await using store = await open(t)
  await store.execute.deposit({ ...ann, cents: 1 })
  for (const change of [changing(({ list }) => list.push(1)), changing(({ set }) => set.add(1))])
    await t.rejects(store.load(change, ann), TypeError)
  const bytes = entity(
    { Deposited },
    { tags, initial: [new Uint8Array(1)], evolve: { Deposited: (state) => state } },
  )
  for (const _ of [1, 2]) await t.rejects(store.load(bytes, ann), /cannot have bytes/)
})

t.test(
  'after a rollback, an entity fails at an event that it cannot read, even if the command catches that',
  async (t) => {
    const [path, peers] = [t.testdir(), { 1: await freeAddress() }]
    const money = { account: z.string(), cents: z.int() }
    const Charged = event(9, money, { tags })
    const Recast = event(10, money, {
      tags,
      upcasts: [upcast(3, Withdrawn.fields, ({ account, cents }) => ({ account, cents }))],
    })
    {
      const write = command({ Deposited, Charged, Recast }, {}, (tx) => {
        for (const account of ['ann', 'bob', 'eve']) tx.Deposited({ account, cents: 100 })
        tx.Charged({ ...ann, cents: 100 })
        tx.Recast({ account: 'bob', cents: 100 })
      })
      const newer = { limits: bank.limits, Deposited, Charged, Recast, write }
      await using store = await openStore(newer, { path, id: 1, peers, ...permanent })
      await store.execute.write({}, { metadata: {} })
    }
    // As on a node that has never run the newer version.
    rmSync(`${path}/outline.json`)
    const lenient = entity(balance.uses, { ...(balance as Any).options, unknown: 'skip' })
    const guess = command({ balance, Withdrawn }, { of: z.string() }, (tx, { of }) => {
      try {
        tx.balance.get({ account: of })
      } catch {
        tx.Withdrawn({ account: of, cents: 1 })
      }
    })
    await using store: Any = await openStore({ ...bank, guess }, { path, id: 1, peers, ...permanent })
    await using client: Any = connectStore({ ...bank, guess }, { peers })
    for (const caller of [store, client]) {
      const at = (offset: number) => ({ code: 'STORE_EVENT_UNREADABLE', details: { offset } })
      await t.rejects(caller.execute.pay({ ...ann, cents: 1 }), at(4))
      await t.rejects(caller.execute.guess({ of: 'bob' }), at(5))
      await t.rejects(caller.load(balance, ann), at(4))
      await t.rejects(caller.load(lenient, { account: 'bob' }), at(5))
      t.same(await caller.load(lenient, ann), { state: 100, offset: 1 })
    }
    const skipping = await client.consume('mail', {}, () => undefined, { unknown: 'skip' })
    t.match(await skipping.failed, { code: 'STORE_EVENT_UNREADABLE', details: { offset: 5 } })
    t.equal(await client.execute.pay({ account: 'eve', cents: 1 }), 99)
    t.same(await client.load(balance, { account: 'eve' }), { state: 99, offset: await store.barrier() })
    await t.rejects(client.read.pay({ account: 'eve', cents: 1_000 }), { code: 'STORE_COMMAND_MISPLACED' })
  },
)

t.test('an entity on a new tag waits until the old events have it', async (t) => {
  const path = t.testdir()
  {
    await using store = await openStore(bank, { path, ...permanent })
    await store.execute.depositMany({ ...ann, cents: 1, count: 3 })
  }
  const Tagged = event(2, Deposited.fields, { tags: (data) => [...tags(data), 'all'], tagsVersion: 1 })
  const total = entity(
    { Tagged },
    { tags: () => ['all'], initial: 0, evolve: { Tagged: (sum, { data }) => sum + data.cents } },
  )
  const sum = command({ total }, {}, (tx) => tx.total.get())
  await using store = await openStore({ limits: bank.limits, Tagged, sum }, { path, ...permanent })
  t.equal(await store.execute.sum(), 6)
})

t.test('an entity works in a scope, and needs permanent history', async (t) => {
  {
    await using store = await open(t, { inner: scope(1, { ...bank, balance }) })
    await store.execute.inner.deposit({ ...ann, cents: 5 })
    t.same(
      [await store.execute.inner.pay({ ...ann, cents: 2 }), (await store.load(balance, ann)).state],
      [3, 3],
    )
  }
  await using store = await openStore(bank, { path: t.testdir() })
  await t.rejects(store.execute.pay({ ...ann, cents: 0 }), { code: 'STORE_HISTORY_DISABLED' })
  await t.rejects(store.load(balance, ann), { code: 'STORE_HISTORY_DISABLED' })
})

t.test('a mistake in an entity is named', async (t) => {
  const { options } = balance as Any
  for (const [events, changes, message] of [
    [{ Deposited, Withdrawn }, { evolve: { Deposited: () => 0 } }, /evolve has no function for Withdrawn/],
    [{ Deposited }, {}, /evolve has Withdrawn/],
    [{ Deposited, Withdrawn }, { intial: 0 }, /no option 'intial'/],
    [{ Deposited, Withdrawn: event(7, {}) }, {}, /uses Withdrawn, which is not part of the store/],
  ] as const) {
    const look = command({ wrong: entity(events as Any, { ...options, ...changes }) }, {}, () => 0)
    t.throws(() => given({ ...bank, look } as Any, []), { code: 'STORE_DEFINITION_INVALID', message })
  }
})

t.test('given runs entities and projections', async (t) => {
  const sums = projection(
    'sums',
    bank,
    { sum: value(1, z.int(), 0) },
    {
      Deposited: (tx, { data }) => tx.sum.set(tx.sum.get() + data.cents),
    },
  )
  const world = given(bank, [
    { type: 'Deposited', data: { ...ann, cents: 100 } },
    { type: 'Deposited', data: { account: 'bob', cents: 5 } },
    { type: 'Withdrawn', data: { ...ann, cents: 30 } },
  ])
  t.same([world.load(balance, ann), world.project(sums).sum], [70, 105])
  t.same(world.when.transfer({ from: 'ann', to: 'bob', cents: 70 }).answer, [0, 75])
  t.match(world.when.pay({ ...ann, cents: 71 }).answer, { code: 'too-little' })
})

t.test('a read without a cache starts again if its events are erased between two pages', async (t) => {
  await using store = await open(t)
  await store.execute.depositMany({ ...ann, cents: 1, count: 2_000 })
  let pages = 0
  const page = async (request: Any) => {
    if (++pages === 2)
      await store.execute.deposit({ account: 'bob', cents: 1 }, { erase: { tags: tags(ann) } })
    return inside(store).eventHistory.reader.page(request)
  }
  const { entities, events } = inside(store).engine
  const plan = entities.find(balance)
  t.match(await new EntityFold(plan, tags(ann), events).read(plan.keyOf(ann), { page }, Infinity, true), {
    state: 0,
  })
})
