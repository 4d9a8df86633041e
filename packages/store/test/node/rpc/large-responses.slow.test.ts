import { setImmediate } from 'node:timers/promises'
import { silentLogger } from '@quorate/base'
import { closers } from '@quorate/base/internal'
import { type ResponseGate, responseGate } from '@quorate/transport/internal'
import { freeAddress } from '@quorate/base/testing'
import { until } from '@quorate/testkit'
import type { Transport } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { command, event, table } from '../../../src/index.ts'
import { range } from '../../support/ledger.ts'
import { connectStore, openStore } from '../../support/patient.ts'

const sized = { id: z.int(), bytes: z.int() }
const texts = table(1, { id: z.int(), text: z.string() }, { key: 'id' })
const Noted = event(2, { text: z.string() }, { tags: () => ['notes'] })

async function setUp(t: Test, transport: Transport, voters = 1) {
  const executed: number[] = []
  const definition = {
    texts,
    Noted,
    get: command({}, sized, (_, { id, bytes }) => (executed.push(id), 'x'.repeat(bytes))),
    put: command({ texts, Noted }, sized, (tx, { id, bytes }) => {
      tx.texts.set({ id, text: 'x'.repeat(bytes) })
      tx.Noted({ text: 'x'.repeat(bytes) })
    }),
    heartbeat: command({}, {}, () => true, { answerDelayMs: 1 }),
  }
  const opened = closers()
  const root = t.testdir()
  t.teardown(() => opened.closeAll())
  const peers: Record<number, string> = {}
  for (const id of range(1, voters + 1)) peers[id] = await freeAddress()
  const options = { peers, logger: silentLogger, commandTimeoutMs: 100_000 }
  const open = async (id: number) =>
    opened.add(
      await openStore(definition, { ...options, id, transport, path: `${root}/${id}`, history: 'permanent' }),
    )
  const nodes = await Promise.all(range(1, voters + 1).map(open))
  const client = opened.add(connectStore(definition, options))
  await client.execute.heartbeat({})
  return { nodes, client, executed }
}

/** A listener that closes a connection long before a burst of these tests is queued. */
const narrow = (more = {}) =>
  tcp({ maxFrameBytes: 2 ** 20, maxWriteQueueBytes: 2 ** 22, maxBufferedBytes: 2 ** 23, ...more })

async function firstOf<Item>(items: AsyncIterable<Item>): Promise<Item> {
  for await (const item of items) return item
  throw new Error('there is none')
}

for (const kind of ['read', 'execute'] as const)
  t.test(
    `a thousand concurrent calls of ${kind} run once each, in order, as their results leave`,
    async (t) => {
      const { client, executed } = await setUp(t, narrow())
      let [received, mostAhead] = [0, 0]
      const call = async (id: number): Promise<number> => {
        const { length } = await client[kind].get({ id, bytes: 100_000 })
        mostAhead = Math.max(mostAhead, executed.length - ++received)
        return length
      }
      t.same(new Set(await Promise.all(range(0, 1_000).map(call))), new Set([100_000]))
      t.same(executed, range(0, 1_000))
      t.ok(mostAhead < 800, `at most ${mostAhead} results were on their way`)
    },
  )

/** As a user's own transport, it does not tell the store when it stops reading. */
function withoutGate(transport: Transport): Transport {
  const listen: Transport['listen'] = (address, handler) =>
    transport.listen(address, (frame, { peer, signal }) => handler(frame, { peer: { ...peer }, signal }))
  return { ...transport, listen }
}

for (const [name, transport] of [
  ['tcp()', narrow({ maxInFlightRequests: 8 })],
  ['another transport', withoutGate(tcp({ maxInFlightRequests: 8 }))],
] as const)
  t.test(
    `on ${name}, later calls do not fill the connection on which earlier results must be collected`,
    async (t) => {
      const { client, executed } = await setUp(t, transport)
      const calls = range(0, 100).map((id) => client.execute.get({ id, bytes: 1_000_000 }))
      for (const id of range(100, 140)) {
        await setImmediate()
        calls.push(client.execute.get({ id, bytes: 1 }))
      }
      await Promise.all(calls)
      t.same(executed, range(0, 140))
    },
  )

t.test('a thousand long polls hold no room while they wait, and all get their row', async (t) => {
  const { client } = await setUp(t, narrow())
  const watchers = range(0, 1_000).map(() => client.changes({ tables: ['texts'] })[Symbol.asyncIterator]())
  await Promise.all(watchers.map((watcher) => watcher.next()))
  const polls = watchers.map(async (watcher) => {
    for (;;) for (const { after } of (await watcher.next()).value.rows.texts) return after.text.length
  })
  t.equal((await client.read.get({ id: 0, bytes: 500_000 })).length, 500_000)
  await client.execute.put({ id: 1, bytes: 30_000 })
  t.same(new Set(await Promise.all(polls)), new Set([30_000]))
})

/** A transport whose connections have no room until `room` is resolved. */
function gated() {
  const built: number[] = []
  const room = Promise.withResolvers<void>()
  const gate = {
    isOpen: false as boolean,
    isBlocked: true as boolean,
    holdsResults: false as boolean,
    roomBytes: Infinity,
    waitingAtListener: 0,
    count: (bytes: number) => void built.push(bytes),
    roomFor: () => undefined,
    wait<Result>(build: () => Result | Promise<Result>): Promise<Result> {
      gate.waitingAtListener += 1
      return room.promise.then(build)
    },
  } satisfies ResponseGate
  const plain = tcp()
  const listen: Transport['listen'] = (address, handler) =>
    plain.listen(address, (frame, { peer, signal }) =>
      handler(frame, { peer: Object.defineProperty({ ...peer }, responseGate, { value: gate }), signal }),
    )
  return { room, gate, built, transport: { ...plain, listen } }
}

t.test('a client does not take a result that waits for room for lost', async (t) => {
  const { room, gate, built, transport } = gated()
  const { client } = await setUp(t, transport)
  gate.holdsResults = true
  const call = client.execute.get({ id: 0, bytes: 5_000 })
  await until(() => gate.waitingAtListener >= 2)
  room.resolve()
  await call
  t.equal(built.length, 1)
})

t.test('elections, replication, heartbeats and small results need no room', async (t) => {
  const { room, gate, transport } = gated()
  const { nodes, client } = await setUp(t, transport, 2)
  for (const caller of [...nodes, client]) await caller.execute.put({ id: 1, bytes: 100_000 })
  t.equal(gate.waitingAtListener, 0)

  const held = [
    client.read.get({ id: 0, bytes: 1 }),
    firstOf(client.events({ tags: ['notes'] })),
    firstOf(client.changes({ tables: ['texts'] })),
    ...range(0, 20).map((id) => client.execute.get({ id, bytes: 1_000_000 })),
  ]
  let settled = 0
  const all = Promise.all(held.map((call) => call.finally(() => (settled += 1))))
  await until(() => gate.waitingAtListener >= 4)
  t.equal(await client.execute.heartbeat({}), true)
  t.equal(settled, 0)
  Object.assign(gate, { isOpen: true, isBlocked: false })
  room.resolve()
  await all
})
