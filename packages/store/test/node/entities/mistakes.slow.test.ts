// Virtual time.
// Own process: it checks warnings that a process emits once.
import { freeAddress } from '@quorate/base/testing'
import t from 'tap'
import { z } from 'zod'
import { command, connectStore, entity, event, given, openStore } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { ledger } from '../../support/ledger.ts'
import { captureWarnings } from '../../support/warnings.ts'

const { Deposited } = ledger
const permanent = { history: 'permanent' } as const
const tags = ({ account }: Any) => [`account:${account}`]
const [ann, bob] = [{ account: 'ann' }, { account: 'bob' }]
const invalid = { code: 'STORE_DEFINITION_INVALID' }
const deposits = [{ type: 'Deposited', data: { ...ann, cents: 100 } }] as const
const of = (initial: Any, evolve: Any) =>
  entity({ Deposited }, { tags, initial, evolve: { Deposited: evolve } })

t.test('an entity with tags refuses an event without any', async (t) => {
  const Withdrawn = event(3, Deposited.fields)
  const options = { initial: 0, evolve: { Withdrawn: (count: number) => count + 1 } }
  const balance = entity({ Withdrawn }, { tags, ...options })
  const pay = command(
    { balance, Withdrawn },
    Deposited.fields,
    (tx, input) => void (tx.balance.get() || tx.Withdrawn(input)),
  )
  await using store = await openStore({ Withdrawn, pay }, { path: t.testdir(), ...permanent })
  await t.rejects(store.execute.pay({ ...ann, cents: 1 }), { ...invalid, message: /Withdrawn has no tags/ })
  t.match(await store.load(entity({ Withdrawn }, { tags: () => [], ...options })), { state: 0 })
})

class Account {
  #cents = 0
  add(cents: number) {
    this.#cents += cents
    return this
  }
  plus(cents: number) {
    return new Account().add(this.#cents + cents)
  }
  get cents() {
    return this.#cents
  }
}

t.test('an instance that evolve changes is refused for every key, also inside plain data', async (t) => {
  captureWarnings(t)
  await using store = await openStore(ledger, { path: t.testdir(), ...permanent })
  await store.execute.deposit({ ...ann, cents: 100 })
  for (const changing of [
    of(new Account(), (account: Any, { data }: Any) => account.add(data.cents)),
    of({ all: [new Account()] }, ({ all }: Any, { data }: Any) => ({ all: [all[0].add(data.cents)] })),
  ])
    for (const key of [ann, bob])
      await t.rejects(store.load(changing, key), { ...invalid, message: /Account in place/ })
  await t.rejects(
    store.load(
      of(
        () => 0,
        () => 0,
      ),
      ann,
    ),
    invalid,
  )
})

t.test('an unchanged instance works and warns once, and a Set does not warn', async (t) => {
  const warnings = captureWarnings(t)
  await using store: Any = await openStore(ledger, { path: t.testdir(), ...permanent })
  await store.execute.depositMany({ ...ann, cents: 0, count: 3 })
  t.equal(
    (
      await store.load(
        of(new Set(), (all: Any, { data }: Any) => (data.cents ? new Set(all).add(data.cents) : all)),
        ann,
      )
    ).state.size,
    2,
  )
  t.same(warnings, [])
  const sum = of(new Account(), (account: Any, { data }: Any) =>
    data.cents ? account.plus(data.cents) : account,
  )
  t.same([(await store.load(sum, ann)).state.cents, (await store.load(sum, bob)).state.cents], [3, 0])
  t.same(
    warnings.map(({ code }) => code),
    ['STORE_ENTITY_NOT_PLAIN'],
  )
})

t.test('evolve gets the fields of its key that tags has read', async (t) => {
  const fields = { from: z.string(), to: z.string(), cents: z.int() }
  const Moved = event(1, fields, { tags: ({ from, to }) => [`account:${from}`, `account:${to}`] })
  const balance = entity(
    { Moved },
    {
      tags: ({ account }: { account: string }) => [`account:${account}`],
      initial: 0,
      evolve: {
        Moved: (sum, { data }, { account }) => sum + (data.to === account ? data.cents : -data.cents),
      },
    },
  )
  const move = command({ Moved, balance }, fields, (tx, input) => {
    tx.Moved(input)
    return [input.from, input.to].map((account) => tx.balance.get({ account }))
  })
  await using store = await openStore({ Moved, move }, { path: t.testdir(), ...permanent })
  await store.execute.move({ from: 'ann', to: 'bob', cents: 5 })
  t.same(await store.execute.move({ from: 'bob', to: 'ann', cents: 2 }), [3, -3])
  const prying = of(0, (_: Any, __: Any, key: Any) => key.cents)
  t.throws(() => given(ledger, deposits).load(prying, { ...ann, cents: 1 }), /key\.cents/)
  const nested = (field: string) =>
    entity(
      { Deposited },
      {
        tags: ({ of: owner }: Any) => tags(owner),
        initial: 0,
        evolve: { Deposited: (_, __, key: Any) => key.of[field] },
      },
    )
  const key = { of: Object.freeze({ ...ann, cents: 1 }) }
  t.equal(given(ledger, deposits).load(nested('account'), key), 'ann')
  t.throws(() => given(ledger, deposits).load(nested('cents'), key), /key\.of\.cents/)
})

t.test('given applies the time and the metadata of a record', async (t) => {
  const seen = of([], (all: Any, { timeMs, metadata }: Any) => [...all, [timeMs, metadata]])
  const records = [{ ...deposits[0], timeMs: 5, metadata: { by: 'cy' } }, ...deposits]
  t.same(given(ledger, records, { now: 9 }).load(seen, ann), [
    [5, { by: 'cy' }],
    [9, {}],
  ])
  t.throws(() => given(ledger, [{ ...deposits[0], timeMs: NaN }]), { code: 'STORE_RECORD_INVALID' })
})

t.test('a slow load lets timers run within a page', async (t) => {
  const peers = { 1: await freeAddress() }
  await using node = await openStore(ledger, { id: 1, peers, path: t.testdir(), ...permanent })
  await using client = connectStore(ledger, { peers })
  await node.execute.depositMany({ ...ann, cents: 1, count: 20 })
  for (const store of [node, client]) {
    let [inTurn, most] = [0, 0]
    const slow = of(0, (count: number) => {
      if (inTurn === 0) setImmediate(() => (inTurn = 0))
      most = Math.max(most, ++inTurn)
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 6)
      return count + 1
    })
    t.match(await store.load(slow, ann), { state: 20 })
    t.ok(most <= 8, `${most} events in one turn`)
  }
})
