// Virtual time.
import { getEventListeners, once } from 'node:events'
import { Readable } from 'node:stream'
import { setTimeout } from 'node:timers/promises'
import { freeAddress, manualClock } from '@quorate/base/testing'
import { until } from '@quorate/testkit'
import t, { type Test } from 'tap'
import { connectStore, openStore } from '../../../src/index.ts'
import type { Any } from '../../../src/schema/definition/any.ts'
import { centsOf, ledger, range } from '../../support/ledger.ts'
import { inside } from '../../support/inside.ts'

/** No wait ends by its timeout within a test. */
const longWaits = { commandTimeoutMs: 60_000 }
const of = (account: string | number) => ({ tags: [`account:${account}`] })
const done = { done: true, value: undefined }

/** A node, and the process that subscribes: the node itself, a client over TCP, or an observer without a disk. */
async function open(t: Test, place: string) {
  const opened: Any[] = []
  t.teardown(async () => {
    for (const each of opened) await each.close()
  })
  const peers = { 1: await freeAddress() }
  const node: Any = await openStore(ledger, {
    id: 1,
    peers,
    path: t.testdir(),
    history: 'permanent',
    ...longWaits,
  })
  const store: Any =
    place === 'a node'
      ? node
      : await (place === 'a client' ? connectStore : openStore)(ledger, { peers, ...longWaits })
  opened.push(store, node)
  await store.execute.deposit({ account: 'first', cents: 0 })
  await centsOf(store.events(of('first')))
  const { indexer } = inside(node).eventHistory
  const counts = { searches: 0, waiting: 0 }
  const [search, matched] = [indexer.index.search.bind(indexer.index), indexer.matched?.bind(indexer)]
  indexer.index.search = (...args: Any[]) => (counts.searches++, search(...args))
  indexer.matched = (...args: Any[]) => (counts.waiting++, matched(...args).finally(() => counts.waiting--))
  return { node, store, counts }
}

for (const place of ['a node', 'a client', 'an observer']) {
  t.test(`on ${place}, a write wakes only the subscribers that it matches`, async (t) => {
    const { store, counts } = await open(t, place)
    const queries = [
      ...range(0, 50).map(of),
      { types: ['Audited'] },
      { ...of('ann'), types: ['Withdrawn'] },
      { tags: ['account:ann', 'account:bob'] },
      { anyOf: [of('bob'), { types: ['Audited'] }] },
    ]
    const firsts = queries.map((query) => store.subscribe(query).next())
    await until(() => counts.searches >= queries.length)
    const before = counts.searches
    for (const cents of range(0, 20)) await store.execute.deposit({ account: 'ann', cents })
    t.equal(counts.searches, before)
    await store.execute.deposit({ account: '7', cents: 1 })
    await store.execute.withdraw({ account: 'ann', cents: 1 })
    await store.execute.audit({})
    const woken = await Promise.all([7, 50, 51, 53].map((index) => firsts[index]))
    t.same(
      woken.map(({ value }) => value.offset),
      [22, 24, 23, 24],
    )
    t.equal(counts.searches, before + 4)
  })

  t.test(`on ${place}, the consumer ends a waiting subscription, and the node forgets it`, async (t) => {
    const { store, counts } = await open(t, place)
    const stop = new AbortController()
    const [returned, thrown, disposed, streamed] = range(0, 4).map((index) => store.subscribe(of(index)))
    const aborted = range(0, 3).map(() => store.subscribe({ ...of(5), signal: stop.signal }))
    const waits = [returned, returned, thrown, disposed, ...aborted].map((each) => each.next())
    const stream = Readable.from(streamed).resume()
    await until(() => counts.searches >= 7)
    t.equal(getEventListeners(stop.signal, 'abort').length, 1)
    t.same(await returned.return('result'), { done: true, value: 'result' })
    await t.rejects(thrown.throw(new Error('thrown')), { message: 'thrown' })
    await disposed[Symbol.asyncDispose]()
    await once(stream.destroy(), 'close')
    stop.abort()
    t.same(
      await Promise.all(waits),
      waits.map(() => done),
    )
    await until(() => counts.waiting === 0, { timeoutMs: 3_000 })
    await store.execute.deposit({ account: '0', cents: 1 })
    t.same(await returned.next(), done)
  })
}

for (const place of ['a client', 'an observer']) {
  t.test(`the commands of ${place} do not wait behind 1,500 subscriptions`, async (t) => {
    const { store, counts } = await open(t, place)
    const firsts = range(0, 1_500).map(() => store.subscribe(of('ann')).next())
    await until(() => counts.searches >= 1_024)
    const command = store.execute.deposit({ account: 'bob', cents: 1 })
    t.equal(await Promise.race([command, setTimeout(4_000, 'late', { ref: false })]), 2)
    await store.execute.deposit({ account: 'ann', cents: 1 })
    t.same(new Set((await Promise.all(firsts)).map(({ value }) => value.offset)), new Set([3]))
  })
}

t.test('an event for thousands of subscribers, and a long scan, yield to the event loop', async (t) => {
  const { store, counts } = await open(t, 'a node')
  let [inTurn, most] = [0, 0]
  const onDelivery = (): void => {
    if (inTurn === 0) setImmediate(() => (inTurn = 0))
    most = Math.max(most, ++inTurn)
  }
  const firsts = range(0, 2_000).map(() => store.subscribe(of('ann')).next().then(onDelivery))
  await until(() => counts.waiting === firsts.length)
  await store.execute.deposit({ account: 'ann', cents: 1 })
  await Promise.all(firsts)
  t.ok(most < 500, `${most} deliveries in one turn`)

  await store.execute.depositMany({ account: 'bob', cents: 0, count: 3_000 })
  let [read, readInFirstTurn] = [0, Infinity]
  setImmediate(() => (readInFirstTurn = read))
  for await (const _ of store.events(of('bob'))) read++
  t.ok(readInFirstTurn <= 1_024)
})

t.test('a read takes overlapping calls in order, as a generator does', async (t) => {
  await using store: Any = await openStore(ledger, { path: t.testdir(), history: 'permanent' })
  await store.execute.depositMany({ account: 'ann', cents: 0, count: 600 })
  const read = store.events()
  t.equal(read[Symbol.asyncIterator](), read)
  const calls = [...range(0, 550).map(() => read.next()), read.return(), read.next()]
  t.same(
    (await Promise.all(calls)).map(({ value }) => value?.data.cents),
    [...range(0, 550), undefined, undefined],
  )
  const failing = store.events({ after: 601 })
  const [first, second] = [failing.next(), failing.next()]
  await t.rejects(first, { code: 'STORE_HISTORY_LOST' })
  t.same(await second, done)
})

t.test('reads and subscriptions need no timer to make progress', async (t) => {
  const clock = manualClock()
  // Virtual time races with the real disk, so a command must not run out of it.
  await using store: Any = await clock.settle(
    openStore(ledger, { path: t.testdir(), history: 'permanent', clock, commandTimeoutMs: 1e9 }),
    1e9,
  )
  await clock.settle(store.execute.depositMany({ account: 'ann', cents: 0, count: 1_500 }), 1e9)
  await clock.settle(centsOf(store.events({ backwards: true, limit: 1 })), 1e9)
  t.same(await centsOf(store.events()), range(0, 1_500))
  for await (const { offset } of store.subscribe()) if (offset === 1_500) break
})
