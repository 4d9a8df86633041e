import { errorCode, sleep } from '@quorate/base'
import t, { type Test } from 'tap'
import { NodeInspector } from '../../src/api/inspect/node-inspector.ts'
import { runningSource } from '../../src/api/inspect/running-source.ts'
import { StoreNode } from '../../src/assembly/store-node.ts'
import type { IndexDirectory } from '../../src/event-index/storage.ts'
import { StoreError } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { engineOf } from '../../src/state-machine/engine.ts'
import { clientSite, counted } from '../support/client-site.ts'
import { idsOf } from '../support/notes.ts'

const limits = {
  maxPendingCommands: 100,
  maxBatchBytes: 65_536,
  maxSteps: 10,
  maxBytes: 65_536,
  maxStateBytes: 65_536,
}

/** A real disk would make the virtual time of a call depend on the machine. */
function indexInMemory(): IndexDirectory {
  const files = new Map<string, Uint8Array>()
  return {
    list: async () => new Map(Array.from(files, ([name, { length }]) => [name, length])),
    read: (name, position, target) =>
      target.set(files.get(name)!.subarray(position, position + target.length)),
    async write(name, position, bytes) {
      const before = files.get(name) ?? new Uint8Array()
      const after = Buffer.concat([before], Math.max(before.length, position + bytes.length))
      after.set(bytes, position)
      files.set(name, after)
    },
    replace: async (name, bytes) => void files.set(name, Uint8Array.from(bytes)),
    remove: async (name) => void files.delete(name),
    async sync() {},
    async close() {},
  }
}

/** Three voters with one event. Node 1 leads. */
async function openHistory(t: Test) {
  const site = clientSite(t)
  const { clock, nodes } = site
  const failures = new Map<number, (error: Error) => void>()
  const start = (id: number, hasIndex = true) =>
    site.open(id, {
      async open({ log: ordering, ...ports }) {
        ordering.failed = new Promise((resolve) => void failures.set(id, resolve))
        const node: Any = new StoreNode({
          ...ports,
          engine: engineOf(counted),
          ordering,
          limits,
          commandTimeoutMs: 4_000,
          wantsHistory: true,
          indexPlace: hasIndex ? { open: async () => indexInMemory() } : undefined,
          inspector: new NodeInspector(() => node, ports),
          // The listener outlives the store, as it does while files are closed.
          release: () => sleep(clock, 100),
        })
        await node.open()
        return node
      },
    })
  await clock.settle(Promise.all([1, 2, 3].map((id) => start(id))))
  await clock.advance(5_000)
  await site.lead(1)
  const say = (from: number) => clock.settle(nodes[3].execute.say({ from, bytes: 1 }))
  await say(0)

  /** Makes the barriers of a node wait. @returns a function that ends the node, and with it those barriers */
  const stall = (id: number) => {
    const gate = Promise.withResolvers<void>()
    nodes[id].parts.ordering.confirm = () => gate.promise.then(() => Promise.reject(new Error('ended')))
    return async (reason?: Error): Promise<void> => {
      await clock.advance(100)
      if (reason === undefined) void nodes[id].close()
      else failures.get(id)!(reason)
      await clock.advance(0)
      gate.resolve()
    }
  }
  return { ...site, start, say, stall }
}

/** By name, the result or the error code of each call. */
async function outcomesOf(calls: Record<string, Promise<unknown>>): Promise<object> {
  const outcomes = Object.entries(calls).map(async ([name, call]) => [name, await call.catch(errorCode)])
  return Object.fromEntries(await Promise.all(outcomes))
}

const peers = ['n2', 'n3', 'n1']
const endings = {
  closes: undefined,
  resets: new StoreError('STORE_OBSERVER_RESET', 'the quorum was restored'),
  fails: new Error('the disk is gone'),
}

for (const [ending, reason] of Object.entries(endings))
  t.test(`the calls of a client continue at the next node when theirs ${ending}`, async (t) => {
    const { clock, network, connect, say, stall } = await openHistory(t)
    // Each call has its own, so that none is moved by another.
    const client = (): Any => connect(peers).client
    const handled: number[] = []
    await clock.settle(client().consume('mail', {}, ({ data }: Any) => void handled.push(data.id)))
    await clock.advance(1_000)
    await using tool = runningSource({ peers, clock, transport: network.transport('tool') })
    const end = stall(2)
    const changes = client().changes({ tables: ['notes'] })
    const pending = outcomesOf({
      events: idsOf(client().events({ limit: 1 })),
      subscribe: idsOf(client().subscribe({ onCaughtUp() {} }), 2),
      changes: changes.next().then(({ value }: Any) => value.reset),
      list: client()
        .consumers.list()
        .then(([{ name }]: Any) => name),
      reached: client().consumers.reached('mail', 0),
      rows: tool.reads
        .rows({ table: 'notes', key: [], limit: 1, allowStale: false })
        .then(({ rows }) => rows),
      backup: Array.fromAsync(tool.reads.backup(false)).then(({ length }) => length > 0),
    })
    await end(reason)
    const later = outcomesOf({
      read: client().read.count({}),
      execute: client().execute.count({}),
      status: client().status().then(Boolean),
      view: client().view().then(Boolean),
      members: client()
        .members.list()
        .then(({ length }: Any) => length),
    })
    await say(1)
    t.strictSame(await clock.settle(pending), {
      events: [0],
      subscribe: [0, 1],
      changes: true,
      list: 'mail',
      reached: undefined,
      rows: [],
      backup: true,
    })
    t.strictSame(await clock.settle(later), { read: 0, execute: 0, status: true, view: true, members: 3 })
    await clock.advance(3_000)
    t.strictSame(handled, [0, 1])
  })

t.test('when all nodes close, reads are unreachable, and subscriptions and consumers wait', async (t) => {
  const { clock, connect, start, say, stall } = await openHistory(t)
  const { client } = connect(peers)
  const handled: number[] = []
  await clock.settle(client.consume('mail', {}, ({ data }) => void handled.push(data.id)))
  await clock.advance(3_000)
  const ends = [1, 2, 3].map(stall)
  // An idle consumer confirms its next poll.
  await clock.advance(2_000)
  const reads = outcomesOf({ events: idsOf(client.events()), list: client.consumers.list() })
  const subscribed = idsOf(client.subscribe({ onCaughtUp() {} }), 2).catch(errorCode)
  for (const end of ends) await end()
  t.strictSame(await clock.settle(reads), { events: 'STORE_UNREACHABLE', list: 'STORE_UNREACHABLE' })
  await clock.advance(1_000)
  await clock.settle(Promise.all([1, 2, 3].map((id) => start(id))))
  await clock.advance(5_000)
  await say(1)
  t.strictSame(await clock.settle(subscribed), [0, 1])
  await clock.advance(15_000)
  t.strictSame(handled, [0, 1])
})

t.test("an observer without an index does not take the leader's close for its own", async (t) => {
  const { clock, start, say, stall } = await openHistory(t)
  const observer = await clock.settle(start(4, false))
  await clock.settle(observer.barrier())
  const end = stall(1)
  const outcomes = outcomesOf({
    events: idsOf(observer.events()),
    subscribe: idsOf(observer.subscribe({ onCaughtUp() {} }), 2),
  })
  await end()
  await say(1)
  t.strictSame(await clock.settle(outcomes), { events: 'STORE_NO_LEADER', subscribe: [0, 1] })
})

t.test('a node that closes is not taken for a release without a status', async (t) => {
  const { clock, connect, nodes } = await openHistory(t)
  void nodes[2].close()
  await t.rejects(clock.settle(connect(peers).client.status('n2')), { code: 'STORE_UNREACHABLE' })
})

t.test("a client's own close ends its reads with a plain StoreError", async (t) => {
  const { clock, connect, stall } = await openHistory(t)
  const { client } = connect(peers)
  stall(2)
  const results = Promise.allSettled([idsOf(client.events()), client.consumers.list()])
  await clock.advance(100)
  await clock.settle(client.close())
  for (const { reason } of (await results) as PromiseRejectedResult[])
    t.strictSame(
      [reason.constructor === StoreError, reason.name, reason.code],
      [true, 'StoreError', 'STORE_CLOSED'],
    )
})
