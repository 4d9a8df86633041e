// Virtual time.
import { readFileSync } from 'node:fs'
import { silentLogger as logger, sleep, systemClock } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { decodeEntry, encodeEntry } from '../../src/backends/shared/entry-codec.ts'
import { connectStore, openStore, type SharedLog, sharedOrdering } from '../../src/index.ts'
import { takingTurnsOn } from '../programs/taking-turns.ts'
import { range, sizable } from '../support/notes.ts'
import { SharedTable } from '../support/shared-table.ts'

const tables = new Map<string, SharedTable>()

/** An append takes `appendMs`, and takes effect half way. */
function logOf(name: string, appendMs: number): SharedLog {
  const log = tables.getOrInsertComputed(name, () => new SharedTable(() => 0.5)).log()
  return {
    ...log,
    async append(...entry) {
      await sleep(systemClock, appendMs / 2)
      const isAppended = await log.append(...entry)
      await sleep(systemClock, appendMs / 2)
      return isAppended
    },
  }
}

for (const appendMs of [2, 100])
  takingTurnsOn((name) => sharedOrdering(logOf(name, appendMs)), `, with appends of ${appendMs} ms`)

takingTurnsOn(
  async (name) => sharedOrdering(logOf(name, 2), { listen: '127.0.0.1:0', address: await freeAddress() }),
  ', with a wrong `address`',
)

/** Opens a node, and returns a client that knows no other. */
async function clientOfNewNode(t: Test) {
  const listen = await freeAddress()
  const log = sharedOrdering(logOf(t.name, 2))
  const node = await openStore(sizable, { log, clientListeners: [{ listen }], logger })
  const client = connectStore(sizable, { peers: [listen], logger })
  t.teardown(async () => {
    await client.close()
    await node.close()
  })
  return client
}

t.test('a node that has taken over for a client leads until that client returns', async (t) => {
  const [first, second, third] = [
    await clientOfNewNode(t),
    await clientOfNewNode(t),
    await clientOfNewNode(t),
  ]
  await first.execute.put({ id: 0, text: '' })
  const { entries } = tables.get(t.name)!
  const before = entries.length
  const takingOver = second.execute.put({ id: 1, text: '' })
  while (entries.length === before) await sleep(systemClock, 1)
  // The third node has read the takeover by then, and the client returns after 20 ms.
  await sleep(systemClock, 5)
  await Promise.all([takingOver, third.execute.put({ id: 2, text: '' })])
  t.equal(entries.length - before, 4, 'one takeover and one batch for each')
})

t.test('a command that writes nothing also ends the turn of its client', async (t) => {
  const clients = [await clientOfNewNode(t), await clientOfNewNode(t)]
  const startMs = performance.now()
  for (const turn of range(10)) await clients[turn % 2]!.execute.echo({ bytes: 0 })
  t.ok(performance.now() - startMs < 500, `${performance.now() - startMs} ms`)
})

t.test('a node that takes over for itself holds back no other node and no client', async (t) => {
  const client = await clientOfNewNode(t)
  await client.execute.put({ id: 0, text: '' })
  const open = () => openStore(sizable, { log: sharedOrdering(logOf(t.name, 2)), logger })
  await using first = await open()
  await using second = await open()
  const user = { principal: 'User:ann', remoteAddress: '' }
  const { entries } = tables.get(t.name)!
  const before = entries.length
  const startMs = performance.now()
  for (const node of [first, second, first, second]) await node.onBehalfOf(user).execute.echo({ bytes: 0 })
  t.equal(entries.length - before, 4, 'a takeover costs one entry')
  await sleep(systemClock, 10)
  await client.execute.put({ id: 1, text: '' })
  t.ok(performance.now() - startMs < 200, `${performance.now() - startMs} ms`)
})

for (const kind of ['onBehalfOf', 'execute'])
  t.test(`steady calls of ${kind} in one process do not starve the client of another`, async (t) => {
    const network = memoryNetwork({ latencyMs: 10 })
    const open = (options = {}) =>
      openStore(sizable, { log: sharedOrdering(logOf(t.name, 2)), logger, ...options })
    await using _serving = await open({
      clientListeners: [{ listen: 'node', transport: network.transport('node') }],
    })
    await using busy = await open()
    await using client = connectStore(sizable, {
      peers: ['node'],
      transport: network.transport('client'),
      logger,
    })
    const { execute } =
      kind === 'execute' ? busy : busy.onBehalfOf({ principal: 'User:ann', remoteAddress: '' })
    const own: Promise<unknown>[] = []
    const timer = setInterval(() => own.push(execute.put({ id: 0, text: '' })), 20)
    const startMs = performance.now()
    try {
      for (const id of range(12)) await client.execute.put({ id, text: '' })
    } finally {
      clearInterval(timer)
      await Promise.all(own)
    }
    t.ok(performance.now() - startMs < 12 * 150, `${performance.now() - startMs} ms`)
  })

t.test("busy clients of other processes hold a process's own command for one turn", async (t) => {
  const network = memoryNetwork({ latencyMs: 1 })
  await using stack = new AsyncDisposableStack()
  const open = async (options = {}) =>
    stack.use(await openStore(sizable, { log: sharedOrdering(logOf(t.name, 2)), logger, ...options }))
  const own = await open()
  const load = new AbortController()
  const loops = await Array.fromAsync(range(4), async (id) => {
    const listen = `node-${id}`
    await open({ clientListeners: [{ listen, transport: network.transport(listen) }] })
    const transport = network.transport(`client-${id}`)
    const client = stack.use(connectStore(sizable, { peers: [listen], transport, logger }))
    return async () => {
      while (!load.signal.aborted) await client.execute.put({ id, text: '' })
    }
  })
  const running = Promise.all(loops.map((loop) => loop()))
  stack.defer(async () => void (load.abort(), await running))
  for (const _ of range(10)) {
    await sleep(systemClock, 100)
    const startMs = performance.now()
    await own.execute.put({ id: 9, text: '' })
    t.ok(performance.now() - startMs < 250, `${performance.now() - startMs} ms`)
  }
})

t.test('the entry of such a takeover has the bytes of its fixture', async (t) => {
  const fixture = readFileSync(new URL('../fixtures/takeover-2/entry', import.meta.url))
  const leader = { term: 7, nodeId: 5, address: undefined, isForItself: true }
  const content = { previous: 9, leader, batches: [] }
  t.same([Buffer.from(encodeEntry(content)), decodeEntry(fixture)], [fixture, content])
})
