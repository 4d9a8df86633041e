import { silentLogger } from '@quorate/base'
import { closers } from '@quorate/base/internal'
import { manualClock, seededRandom } from '@quorate/base/testing'
import {
  createMemorySnapshotDirectory,
  createMemoryStorage,
  openMemoryLog,
  openMemorySnapshots,
} from '@quorate/log/memory'
import { openRaft } from '@quorate/raft'
import { memoryNetwork } from '@quorate/transport-memory'
import t, { type Test } from 'tap'
import { z } from 'zod'
import { openLink } from '../../../src/backends/raft/link.ts'
import { RaftOrdering } from '../../../src/backends/raft/raft-ordering.ts'
import { ChangeServer } from '../../../src/features/changes/node/change-server.ts'
import { command, connectStore, openStore, table } from '../../../src/index.ts'

const fields = { id: z.int(), text: z.string() }
const tables = { followed: table(1, fields, { key: 'id' }), busy: table(2, fields, { key: 'id' }) }
const input = { name: z.enum(['followed', 'busy']), count: z.int(), text: z.string() }
const load = command(tables, input, (tx, { name, count, text }) => {
  for (let id = 0; id < count; id++) tx[name].set({ id, text })
})
const definition = { ...tables, load }
const peers: Readonly<Record<number, string>> = { 1: 'one', 2: 'two', 3: 'three' }

/** Three voters in virtual time. One that restarts has only the snapshot that it took last. */
async function quorum(t: Test) {
  const clock = manualClock()
  const network = memoryNetwork({ clock })
  const ports = { clock, random: seededRandom(1), logger: silentLogger }
  const opened = closers()
  t.teardown(() => clock.settle(opened.closeAll()))
  const open = async (
    id: number,
    storage = createMemoryStorage(),
    directory = createMemorySnapshotDirectory(),
  ) => {
    const parts = closers()
    const log = parts.add(await openMemoryLog({ storage, clock }))
    const snapshots = parts.add(await openMemorySnapshots({ directory }))
    const listen = peers[id]!
    const link = await openLink(
      { ...ports, peers, listen, transport: network.transport(listen), commandTimeoutMs: 4_000 },
      parts,
    )
    const identity = { id, directoryId: `disk ${id}`, clusterId: 'test', voters: [1, 2, 3] }
    const raft = { ...identity, ...ports, log, snapshots, transport: link.quorum }
    const ordering = new RaftOrdering({
      raft,
      open: (stateMachine) => openRaft({ ...raft, stateMachine }),
      link,
      peers,
      timeoutMs: 4_000,
      release: () => parts.closeAll(),
    })
    const store = opened.add(await openStore(definition, { ...ports, log: ordering }))
    return { ordering, store, storage, directory }
  }
  const nodes = await clock.settle(Promise.all([1, 2, 3].map((id) => open(id))))
  await clock.advance(5_000)
  return {
    clock,
    network,
    connect: () =>
      opened.add(connectStore(definition, { ...ports, peers, transport: network.transport('client') })),
    async restart(this: void, id: number, meanwhile: () => Promise<void>): Promise<void> {
      const { ordering, store, storage, directory } = nodes[id - 1]!
      await clock.settle(ordering.snapshot().then(() => store.close()))
      await meanwhile()
      await clock.settle(open(id, storage, directory))
    },
  }
}

// In the second order, the clients move to a node whose snapshot is later than their last change.
for (const [order, count] of [
  [[1, 2, 3], 20_000],
  [[3, 2, 1], 10],
] as const)
  t.test(
    `restarting the nodes ${order.join(', ')} resets no client, while another table is busy`,
    async (t) => {
      const { clock, connect, restart } = await quorum(t)
      const { execute } = connect()
      await clock.settle(execute.load({ name: 'followed', count, text: 'first' }))
      const stop = new AbortController()
      const received = Array.from({ length: 10 }, (): string[] => [])
      const following = received.map(async (own) => {
        for await (const { reset, rows } of connect().changes({ tables: ['followed'], signal: stop.signal }))
          own.push(`${reset ? 'reset' : 'delta'} ${rows.followed.length} ${rows.followed[0]?.after?.text}`)
      })
      const untilAllHave = async (text: string): Promise<void> => {
        while (!received.every((own) => own.at(-1)?.endsWith(text))) await clock.advance(10)
      }
      const busySecond = async (): Promise<void> => {
        for (let part = 0; part < 2; part++) {
          await clock.settle(
            execute.load({ name: 'busy', count: 500, text: String(clock.now()).padEnd(200) }),
          )
          await clock.advance(500)
        }
      }
      await untilAllHave('first')
      await busySecond()
      for (const id of order) {
        await restart(id, async () => {
          if (id === 1) await clock.settle(execute.load({ name: 'followed', count: 2, text: 'second' }))
          await busySecond()
        })
        await busySecond()
      }
      await clock.settle(execute.load({ name: 'followed', count: 1, text: 'last' }))
      await untilAllHave('last')
      stop.abort()
      await clock.settle(Promise.all(following))
      t.same([...new Set(received.map(String))], [`reset ${count} first,delta 2 second,delta 1 last`])
    },
  )

t.test('beyond 256 iterations, no poll is held for more than 250 ms', async (t) => {
  const { clock, connect } = await quorum(t)
  const client = connect()
  const stop = new AbortController()
  let resets = 0
  const following = Array.from({ length: 300 }, async (_, id) => {
    const chosen = [{ table: 'followed', prefix: [id] }] as const
    for await (const { reset } of client.changes({ tables: chosen, signal: stop.signal }))
      resets += Number(reset)
  })
  const haveBegun = (): boolean => resets === following.length
  while (!haveBegun()) await clock.advance(10)
  await clock.advance(600)
  const polls = t.capture(ChangeServer.prototype, 'serve', Reflect.get(ChangeServer.prototype, 'serve'))
  await clock.advance(1_000)
  t.equal(polls().length, 4 * 300)
  stop.abort()
  await clock.settle(Promise.all(following))
})

t.test('a new iteration returns to a node that has restarted, while the next one is silent', async (t) => {
  const { clock, connect, network, restart } = await quorum(t)
  const stop = new AbortController()
  const client = connect()
  const first = client.changes({ tables: ['followed'], signal: stop.signal })[Symbol.asyncIterator]()
  await clock.settle(first.next())
  network.block('client', 'two')
  await restart(1, async () => {
    const polling = first.next()
    await clock.advance(100)
    stop.abort()
    await clock.settle(polling)
  })
  await clock.advance(5_000)
  const second = client.changes({ tables: ['followed'] })[Symbol.asyncIterator]()
  t.match(await clock.settle(second.next(), 400), { value: { reset: true } })
})
