// Virtual time.
import { silentLogger as logger, sleep, systemClock } from '@quorate/base'
import { afterOthers } from '@quorate/base/internal'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { EventIndex } from '../../src/event-index/event-index.ts'
import { connectStore, openStore } from '../../src/index.ts'
import { idsOf, range, sizable } from '../support/notes.ts'

const clients = 12
const cell = new Int32Array(new SharedArrayBuffer(4))

/** Counts the turns of the event loop until `work` ends. Each is blocked for `busyMs`. */
async function turnsOf(work: Promise<unknown>, busyMs: number): Promise<number> {
  const ended = { is: false }
  const end = work.finally(() => (ended.is = true))
  let turns = 0
  for (; !ended.is; turns++) {
    if (busyMs > 0) Atomics.wait(cell, 0, 0, busyMs)
    await afterOthers()
  }
  await end
  return turns
}

async function setUp(t: Test, size = clients) {
  const network = memoryNetwork()
  const clientListeners = [{ listen: 'node', transport: network.transport('node') }]
  t.teardown(() => node.close())
  const node = await openStore(sizable, { path: t.testdir(), history: 'permanent', clientListeners, logger })
  const subscribe = async (count: number): Promise<void> => {
    const transport = network.transport('client')
    await using client = connectStore(sizable, { peers: ['node'], transport, logger })
    await idsOf(client.subscribe({ after: 0 }), count)
  }
  await node.execute.say({ bytes: 0 })
  return {
    node,
    subscribe,
    subscribeAll: (count: number) => Promise.all(range(size).map(() => subscribe(count))),
  }
}

/** The most events that the node reads in one turn of the event loop, from now on. */
function watchTurns(t: Test): { readonly most: number } {
  const search: EventIndex['search'] = Reflect.get(EventIndex.prototype, 'search')
  const events = { inTurn: 0, most: 0 }
  t.capture(EventIndex.prototype, 'search', function (this: EventIndex, ...query: Parameters<typeof search>) {
    const found = search.apply(this, query)
    if (events.inTurn === 0) void afterOthers().then(() => (events.inTurn = 0))
    events.most = Math.max(events.most, (events.inTurn += found.events.length))
    return found
  })
  return events
}

t.test('clients that steady writes have left behind share no limit on the events of a turn', async (t) => {
  const { node, subscribeAll } = await setUp(t)
  const received = subscribeAll(1 + 12 * 1_024)
  await sleep(systemClock, 1_000)
  for (const _ of range(12)) await node.execute.say({ count: 1_024, bytes: 0 })
  const turns = await turnsOf(received, 0)
  t.ok(turns < 12 * clients, `${turns} turns for ${24 * clients} full pages`)
})

for (const count of [2_000, 10_000])
  t.test(`one commit of ${count} events reaches its subscribers in short turns`, async (t) => {
    const { node, subscribeAll } = await setUp(t)
    const received = subscribeAll(1 + count)
    await sleep(systemClock, 1_000)
    const events = watchTurns(t)
    await node.execute.say({ count, bytes: 0 })
    await received
    t.ok(events.most <= 1_024, `${events.most} events in one turn`)
  })

t.test('a client that has caught up does not wait for the backlogs of others', async (t) => {
  const { node, subscribe, subscribeAll } = await setUp(t, 30)
  await node.execute.say({ count: 4_096, bytes: 0 })
  const live = subscribe(1 + 4_096 + 1)
  await sleep(systemClock, 1_000)
  const backlogs = subscribeAll(1 + 4_096)
  await sleep(systemClock, 10)
  await node.execute.say({ count: 1, bytes: 0 })
  const turns = await turnsOf(live, 0)
  t.ok(turns < 10, `${turns} turns`)
  await backlogs
})

t.test('very many clients that steady writes have left behind do not fill one turn', async (t) => {
  const { node, subscribeAll } = await setUp(t, 50)
  const received = subscribeAll(1 + 1_024)
  await sleep(systemClock, 1_000)
  const events = watchTurns(t)
  for (const _ of range(6)) await node.execute.say({ count: 1_024, bytes: 0 })
  await received
  t.ok(events.most < 18_000, `${events.most} events in one turn`)
})

t.test('clients that catch up get a share of the time of a busy node', async (t) => {
  const { node, subscribeAll } = await setUp(t)
  await node.execute.say({ count: 2_048, bytes: 0 })
  await sleep(systemClock, 1_000)
  const turns = await turnsOf(subscribeAll(2_048), 10)
  t.ok(turns < 3 * clients, `${turns} turns for ${4 * clients} full pages`)
})

t.test('clients that catch up do not take the sending of their own pages for a busy node', async (t) => {
  const { node, subscribeAll } = await setUp(t)
  await node.execute.say({ count: 2_048, bytes: 0 })
  await sleep(systemClock, 1_000)
  const search: EventIndex['search'] = Reflect.get(EventIndex.prototype, 'search')
  t.capture(EventIndex.prototype, 'search', function (this: EventIndex, ...query: Parameters<typeof search>) {
    const found = search.apply(this, query)
    // A slow machine takes 20 microseconds to send an event.
    void afterOthers().then(() => Atomics.wait(cell, 0, 0, found.events.length / 50))
    return found
  })
  const turns = await turnsOf(subscribeAll(2_048), 0)
  t.ok(turns >= 4 * clients, `${turns} turns for ${4 * clients} full pages`)
})

t.test('a resume of changes yields only about once for each 64 KiB that it folds', async (t) => {
  await using node = await openStore(sizable, { path: t.testdir(), logger })
  await node.execute.put({ id: 0, text: '' })
  const after = node.offset
  for (const _ of range(200)) await node.execute.generate({ count: 8, bytes: 1_024 })
  const changes = node.changes({ after })[Symbol.asyncIterator]()
  const turns = await turnsOf(changes.next(), 0)
  await changes.return?.()
  t.ok(turns < 45, `${turns} turns for 1.6 MB`)
})
