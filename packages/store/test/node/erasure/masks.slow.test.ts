// Virtual time.
import { sleep, systemClock } from '@quorate/base'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { backupStore, command, event, openStore, restoreStore, upcast } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { forgetting, linesOf, people, peopleWith } from '../../support/people.ts'
import { threeNodes } from '../../support/three-nodes.ts'

const history = 'permanent'
const user = z.string()
const byUser = { tags: (data: Any) => [`user:${data.user}`], tagsVersion: 1 }
const erased = (data: Any) => ({ ...data, user: 'nobody' })
const ann = { tags: ['user:ann'] }

function definitionOf(Paid: Any): Any {
  const pay = command({ Paid }, { all: z.array(z.any()) }, (tx: Any, { all }) =>
    all.forEach((data) => tx.Paid(data)),
  )
  return { Paid, pay, touch: command({}, {}, () => undefined) }
}
const open = (t: Test, Paid: Any): Promise<Any> =>
  openStore(definitionOf(Paid), { path: t.testdirName, history })
const erase = (store: Any, query: object) => store.execute.touch({}, { erase: query })

t.test('a mask gets the tags that matched, and a condition holds for the party that stays', async (t) => {
  t.testdir()
  const Sent = event(
    1,
    { from: user, to: user },
    {
      tags: ({ from, to }) => [`user:${from}`, `user:${to}`],
      tagsVersion: 1,
      erased({ from, to }, { tags }) {
        const mask = (name: string) => (tags.length === 0 || tags.includes(`user:${name}`) ? 'nobody' : name)
        return { from: mask(from), to: mask(to) }
      },
    },
  )
  await using store = await open(t, Sent)
  const pairs = [
    ['ann', 'bob'],
    ['bob', 'ann'],
    ['cy', 'di'],
    ['cy', 'bob'],
  ]
  await store.execute.pay({ all: pairs.map(([from, to]) => ({ from, to })) })
  await erase(store, { anyOf: [ann, { tags: ['user:di'] }, { tags: ['user:cy', 'user:none'] }] })
  t.same(await linesOf(store.events()), ['1 nobody bob', '2 bob nobody', '3 cy nobody', '4 cy bob'])
  await store.execute.touch({}, { unchanged: { tags: ['user:bob', 'user:nobody'], after: 2 } })
  await t.rejects(store.execute.touch({}, { unchanged: { ...ann, after: 2 } }), {
    code: 'STORE_CONDITION_FAILED',
  })
  await erase(store, { types: ['Paid'], until: 1 })
  t.same(await linesOf(store.events({ limit: 1 })), ['1 nobody nobody'])
})

t.test('a mask is not written while a member cannot read its version', async (t) => {
  const old = { user, euros: z.int() }
  const up = upcast(1, old, ({ user, euros }) => ({ user, cents: 100 * euros }))
  const [first, second] = [
    definitionOf(event(1, old, { ...byUser, erased })),
    definitionOf(event(2, { user, cents: z.int() }, { ...byUser, erased, upcasts: [up] })),
  ]
  const nodes = await threeNodes(t)
  await nodes.openAll(first, () => ({ history }))
  await nodes.node(1).execute.pay({ all: [{ user: 'ann', euros: 1 }] })
  await nodes.upgrade(1, second)
  await nodes.node(1).members.transferLeadership(1)
  await t.rejects(erase(nodes.node(1), ann), {
    code: 'STORE_UPGRADE_PENDING',
    details: { reason: 'older-definition' },
  })
  t.same(await linesOf(nodes.node(3).events()), ['1 ann 1'])
  for (const id of [2, 3]) await nodes.upgrade(id, second)
  await erase(nodes.node(3), ann)
  t.same(await linesOf(nodes.node(3).events()), ['1 nobody 100'])
  for (const id of [1, 2]) await nodes.node(id).execute.pay({ all: [{ user: 'ann', cents: id }] })
  // One of them sends it to the leader.
  for (const id of [1, 2]) await erase(nodes.node(id), { ...ann, until: 2 + id, remove: true })
  t.same(await linesOf(nodes.node(2).events()), ['1 nobody 100'])
})

t.test('what a mask leaves unchanged is not validated again, and what it changes is', async (t) => {
  t.testdir()
  const fieldsWith = (number: Any) => ({ user, cents: number, to: z.object({ name: user, zip: number }) })
  const [loose, strict] = [fieldsWith(z.int()), fieldsWith(z.int().positive())]
  const data = { user: 'ann', cents: 0, to: { name: 'a', zip: 0 } }
  await using first = await open(t, event(1, loose, byUser))
  await first.execute.pay({ all: [data] })
  await first.close()
  let change: object = { cents: -1 }
  const refined = z.object(strict).refine(({ cents }) => cents > 5)
  await using store = await open(
    t,
    event(1, refined, { ...byUser, erased: (each) => ({ ...erased(each), ...change }) }),
  )
  for (change of [{ cents: -1 }, { to: { name: '', zip: -1 } }, { user: 1 }])
    await t.rejects(erase(store, ann), { code: 'STORE_ERASURE_FAILED' })
  change = { to: { name: '', zip: 0 } }
  await erase(store, ann)
  t.match(await Array.fromAsync(store.events()), [{ data: { ...erased(data), ...change } }])
})

t.test('an erasure can remove masked events, also under a definition without the mask', async (t) => {
  const path = t.testdir()
  await using first = await openStore(people, { path, history })
  for (const name of ['ann', 'bob', 'cy']) await first.execute.pay({ user: name, cents: 1 })
  await first.execute.forget(...forgetting('ann'))
  await t.rejects(first.execute.expire({}, { erase: { ...ann, remove: 1 as Any } }), {
    code: 'STORE_QUERY_INVALID',
  })
  await first.close()
  await using store = await openStore(peopleWith(), { path })
  const expire = (remove: boolean) =>
    store.execute.expire({}, { erase: { types: ['Paid'], until: 2, remove }, idempotencyKey: 'k' })
  await expire(true)
  await t.rejects(expire(false), { code: 'STORE_IDEMPOTENCY_MISMATCH' })
  t.same(await linesOf(store.events({ types: ['Paid'] })), ['3 cy 1'])
  t.same(await linesOf(store.events({ tags: ['user:nobody'] })), [])
})

t.test(
  'retention masks only what has newly expired, after a purge, a restore and a new version',
  async (t) => {
    const root = t.testdir()
    let calls = 0
    const options = { ...byUser, erased: (data: Any) => ((calls += 1), erased(data)) }
    const Paid = event(1, { user }, options)
    const pay = (store: Any, length: number) =>
      store.execute.pay({ all: Array.from({ length }, () => ({ user: 'ann' })) })
    const callsOf = async (store: Any, query: object = { olderThanMs: 1 }): Promise<number> => {
      await sleep(systemClock, 3)
      calls = 0
      await erase(store, { types: ['Paid'], ...query })
      return calls
    }
    await using store: Any = await openStore(definitionOf(Paid), { path: `${root}/store`, history })
    await pay(store, 1_200)
    t.equal(await callsOf(store, { olderThanMs: 3_600_000 }), 0)
    // A mask runs twice, to see that it settles. This erasure leaves out earlier events, so the next cannot begin at its end.
    t.equal(await callsOf(store, { olderThanMs: 1, after: 1_199 }), 2)
    await erase(store, ann)
    t.same([await callsOf(store), await callsOf(store)], [1_200, 0])
    await pay(store, 3)
    t.equal(await callsOf(store), 6)
    await store.purge()
    await backupStore(store, `${root}/backup`)
    const newer = event(2, { user }, { ...options, upcasts: [upcast(1, { user }, (data) => data)] })
    await using restored = await restoreStore(definitionOf(newer), `${root}/backup`, {
      path: `${root}/restored`,
    })
    t.equal(await callsOf(restored), 0)
    await pay(restored, 1)
    t.equal(await callsOf(restored), 2)
    t.equal(await callsOf(store, {}), 1_203, 'without an age, it masks every event again')
  },
)

t.test('retention with a tag that masks keep skips the earlier events, until the tags change', async (t) => {
  t.testdir()
  let calls = 0
  const paidWith = (tagsVersion: number, tags: (data: Any) => string[]) =>
    event(1, { user, shop: user }, { tags, tagsVersion, erased: (data) => ((calls += 1), erased(data)) })
  const pay = (store: Any, shop: string, length: number) =>
    store.execute.pay({ all: Array.from({ length }, () => ({ user: 'ann', shop })) })
  const callsOf = async (store: Any, shop: string): Promise<number> => {
    await sleep(systemClock, 3)
    calls = 0
    await erase(store, { tags: [shop], olderThanMs: 1 })
    return calls
  }
  await using first = await open(
    t,
    paidWith(1, ({ shop }) => [shop]),
  )
  for (const [shop, length] of Object.entries({ b: 2, a: 600, c: 1 })) await pay(first, shop, length)
  await pay(first, 'a', 600)
  t.equal(await callsOf(first, 'a'), 2_400)
  await pay(first, 'a', 3)
  t.equal(await callsOf(first, 'a'), 256 + 6, 'one search finds that the tag lasts')
  t.equal(await callsOf(first, 'b'), 4, 'another tag begins at the start')
  await first.close()
  await using store = await open(
    t,
    paidWith(2, () => ['a']),
  )
  while ((await callsOf(store, 'a').catch(upgradePending)) === undefined);
  t.same(
    new Set((await Array.fromAsync(store.events())).map(({ data }: Any) => data.user)),
    new Set(['nobody']),
  )
})

function upgradePending(error: Any): undefined {
  if (error.code !== 'STORE_UPGRADE_PENDING') throw error
}
