// Virtual time.
import { inspect } from 'node:util'
import { freeAddress } from '@quorate/base/testing'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { command, connectStore, entity, event, given, openStore, refuse } from '../../src/index.ts'

// oxlint-disable-next-line typescript/no-explicit-any
type Any = any
type Evolve = (state: Any, event: Any, key: Any) => Any

const fields = { account: z.string(), at: z.string(), cents: z.int() }
const tags = ({ account, at }: Any) => [`account:${account}`, `month:${at.slice(0, 7)}`]
const Spent = event(1, fields, { tags, tagsVersion: 1 })
const history = 'permanent'
const keyAt = (second: number) => ({ account: 'ann', at: `2030-01-01 ${second}` })
const spending = (second: number, cents = 1) => ({ ...keyAt(second), cents })
const range = (length: number) => Array.from({ length }, (_, index) => index)
const sum: Evolve = (total, { data }) => total + data.cents

function shopWith(evolve: Evolve, options: object = {}) {
  const calls = { count: 0 }
  const counted: Evolve = (...all) => (calls.count++, evolve(...all))
  const spent: Any = entity({ Spent }, { tags, initial: 0, evolve: { Spent: counted }, ...options })
  const spend = command({ Spent, spent }, fields, (tx: Any, input) => {
    const before = tx.spent.get()
    tx.Spent(input)
    return before
  })
  const compare = command(
    { Spent, spent },
    { ...fields, undo: z.boolean() },
    (tx: Any, { undo, ...input }) => {
      for (const second of [1, 2]) tx.spent.get(keyAt(second))
      tx.Spent(input)
      const states = [1, 2].map((second) => tx.spent.get(keyAt(second)))
      return undo ? refuse('undone') : states
    },
  )
  const add = command({ Spent }, fields, (tx, input) => tx.Spent(input))
  return { calls, spent, definition: { Spent, spend, compare, add } as Any }
}

async function open(t: Test, definition: Any, options: object = {}): Promise<Any> {
  return openStore(definition, { path: t.testdir(), history, ...options })
}

const sharing: Record<string, Evolve> = {
  'does not read the key': sum,
  'reads a field that the keys share': (total, { data }, { account }) =>
    account === data.account ? total + data.cents : NaN,
}
for (const [title, evolve] of Object.entries(sharing))
  t.test(`keys with equal tags share a state if evolve ${title}`, async (t) => {
    const { calls, spent, definition } = shopWith(evolve)
    await using store = await open(t, definition)
    for (const second of range(20)) t.equal(await store.execute.spend(spending(second)), second)
    const all = range(200).map((second) => store.execute.spend(spending(20 + second)))
    t.same(await Promise.all(all), range(220).slice(20))
    t.equal(calls.count, evolve === sum ? 219 : 220)
    t.equal((await store.load(spent, keyAt(998))).state, 220)
    calls.count = 0
    t.same([(await store.load(spent, keyAt(999))).state, calls.count], [220, 0])
  })

t.test('arrays with equal tags share a state until evolve reads them', async (t) => {
  const options = { tags: ([account, at]: Any) => tags({ account, at }) }
  const { calls, spent, definition } = shopWith(
    (total, { data }, key) => (data.cents ? total : key[1]),
    options,
  )
  await using store = await open(t, definition)
  const keys = [1, 2].map((second) => Object.values(keyAt(second)))
  await store.execute.add(spending(0))
  for (const key of keys) await store.load(spent, key)
  t.equal(calls.count, 1)
  await store.execute.add(spending(0, 0))
  for (const key of keys) t.equal((await store.load(spent, key)).state, key[1])
})

t.test('tags gets the key itself, and can clone it if evolve reads it', async (t) => {
  const seen: unknown[] = []
  const cloning = { tags: (key: object) => (seen.push(key), tags(structuredClone(key))) }
  const events = [{ type: 'Spent', data: spending(0) }] as const
  const key = keyAt(1)
  t.equal(given({ Spent }, events).load(shopWith(sum, cloning).spent, key), 1)
  t.equal(seen.length, 1)
  t.equal(seen[0], key)
  const { spent } = shopWith((_, __, { at }) => at, cloning)
  const test = given({ Spent }, events)
  for (const second of [1, 2]) t.equal(test.load(spent, keyAt(second)), keyAt(second).at)
})

/** Each makes a state of the key, and finds `at` in that state. */
const readers: Record<string, readonly [(key: Any) => unknown, (state: Any) => unknown]> = {
  'reads a field': [({ at }) => at, (at) => at],
  'spreads it': [(key) => ({ ...key }), ({ at }) => at],
  'inspects it': [(key) => inspect(key), (text) => /at: '(.*)'/.exec(text)?.[1]],
  'returns it': [(key) => key, ({ at }) => at],
  'keeps it in a map': [(key) => new Map([[1, key]]), (map) => map.get(1).at],
  'keeps it in a closure': [(key) => ({ at: () => key.at }), ({ at }) => at()],
}
for (const [title, [read, atOf]] of Object.entries(readers))
  t.test(`concurrent loads get their own states if evolve ${title} at a late event`, async (t) => {
    const { spent, definition } = shopWith((state, { data }, key) => (data.cents ? state : read(key)))
    await using store = await open(t, definition)
    await store.execute.add(spending(0))
    await store.load(spent, keyAt(0))
    await Promise.all(range(50).map((index) => store.execute.add(spending(0, 49 - index))))
    const key = keyAt(0)
    const loads = [1, 2, 3].map((second) => store.load(spent, Object.assign(key, keyAt(second))))
    t.same(
      (await Promise.all(loads)).map(({ state }) => atOf(state)),
      [1, 2, 3].map((second) => keyAt(second).at),
    )
  })

/** An event without cents adds the second of the key, and throws for second 13. */
const late: Evolve = (total, { data }, key) => {
  const amount = data.cents || Number(key.at.slice(11))
  if (amount === 13) throw new Error('unlucky')
  return total + amount
}

for (const entityCacheBytes of [1, 1_000_000]) {
  t.test(`commands get their own states and errors, with a cache of ${entityCacheBytes} bytes`, async (t) => {
    await using store = await open(t, shopWith(late).definition, { entityCacheBytes })
    await Promise.all(range(51).map((index) => store.execute.add(spending(0, index < 50 ? 1 : 0))))
    const all = [13, 1, 2].map((second) => store.execute.spend(spending(second, 100)))
    const [unlucky, ...others] = await Promise.allSettled(all)
    t.equal(unlucky!.status, 'rejected')
    t.same(
      others.map(({ value }: Any) => value % 100),
      [51, 52],
    )
  })

  t.test(`uncommitted events count for each key, with a cache of ${entityCacheBytes} bytes`, async (t) => {
    await using store = await open(t, shopWith(late).definition, { entityCacheBytes })
    await store.execute.spend(spending(0, 100))
    const all = [spending(1, 0), spending(2, 100), spending(3, 100)].map((each) => store.execute.spend(each))
    t.same(await Promise.all(all), [100, 102, 203])
  })
}

t.test("a command's own event counts for each key, and not after a refusal", async (t) => {
  const { spent, definition } = shopWith(late)
  const own = { ...spending(0, 0), undo: false }
  t.match((given(definition, []) as Any).when.compare(own), { answer: [1, 2] })
  await using store = await open(t, definition)
  await store.execute.spend(spending(0, 100))
  await t.rejects(store.execute.compare({ ...own, undo: true }))
  t.same(await store.execute.compare(own), [101, 102])
  await store.execute.spend(spending(3, 100), { erase: { tags: ['account:ann'], until: 1 } })
  t.equal((await store.load(spent, keyAt(4))).state, 104)
})

t.test('a client gets the state of the key as it was at the call', async (t) => {
  const { spent, definition } = shopWith(late)
  const peers = { 1: await freeAddress() }
  await using node = await open(t, definition, { id: 1, peers })
  await using client: Any = connectStore(definition, { peers })
  await node.execute.add(spending(0, 0))
  const key = keyAt(0)
  const loads = [1, 2].map((second) => client.load(spent, Object.assign(key, keyAt(second))))
  t.match(await Promise.all(loads), [{ state: 1 }, { state: 2 }])
})

t.test('keys that differ in a field that evolve reads share no state, whatever its type', async (t) => {
  const values: unknown[] = ['a', 'b'].flatMap((text) => [
    new Set([text]),
    new Map([[text, 1]]),
    Buffer.from(text),
  ])
  values.push(undefined, null, NaN, Infinity, -Infinity, 1, 1n, '1n', new Date(1), [], {}, [[]], [{}])
  const { definition, spent } = shopWith((_state, _event, key) => inspect(key.value), {
    tags: ({ account, value }: Any) => (value === 'none' ? [] : [`account:${account}`]),
  })
  await using store = await open(t, definition)
  await store.execute.add(spending(1))
  const states: string[] = []
  for (const value of values) states.push((await store.load(spent, { account: 'ann', value })).state)
  t.same(
    states,
    // A plain object reaches `evolve` as a proxy.
    values.map((value) => inspect(value).replace(/^\{\}$/, 'Proxy({})')),
  )
})
