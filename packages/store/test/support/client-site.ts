import { type Clock, silentLogger } from '@quorate/base'
import { closers } from '@quorate/base/internal'
import { manualClock, seededRandom } from '@quorate/base/testing'
import {
  createMemorySnapshotDirectory,
  createMemoryStorage,
  openMemoryLog,
  openMemorySnapshots,
} from '@quorate/log/memory'
import { openRaft } from '@quorate/raft'
import { memoryNetwork, type MemoryNetworkOptions } from '@quorate/transport-memory'
import type { Test } from 'tap'
import { openLink } from '../../src/backends/raft/link.ts'
import { RaftOrdering } from '../../src/backends/raft/raft-ordering.ts'
import { command, connectStore, openStore } from '../../src/index.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { sizable } from './notes.ts'

export const counted = { ...sizable, count: command({ notes: sizable.notes }, {}, (tx) => tx.notes.size) }

interface NodeOptions {
  /** The voters of a new quorum, or those to join. */
  readonly voters?: readonly number[]
  readonly isNewDisk?: boolean
  /** Each read of its log waits for this, and then returns one batch. */
  readonly beforeRead?: () => unknown
  /** Each write of its log waits for this. */
  readonly beforeWrite?: () => unknown
  readonly open?: (options: Any) => Promise<Any>
}

/** Nodes `n1`, `n2` and so on with disks in memory, and their clients, in virtual time and with default timeouts. */
export function clientSite(t: Test, link: MemoryNetworkOptions = {}, storeOptions: object = {}) {
  const clock = manualClock()
  const random = seededRandom(1)
  const network = memoryNetwork({ latencyMs: 1, ...link, clock, random })
  const ports = { clock, random, logger: silentLogger }
  const opened = closers()
  const disks = new Map<number, Any>()
  const nodes: Record<number, Any> = {}
  let diskCount = 0
  t.teardown(() => clock.settle(opened.closeAll()))

  async function open(id: number, options: NodeOptions = {}): Promise<Any> {
    const { voters = [1, 2, 3], isNewDisk = false, beforeRead, beforeWrite } = options
    if (isNewDisk || !disks.has(id))
      disks.set(id, {
        directoryId: `disk ${++diskCount}`,
        joins: !voters.includes(id) || (isNewDisk && voters.length > 1),
        storage: createMemoryStorage(),
        directory: createMemorySnapshotDirectory(),
      })
    const { directoryId, joins, storage, directory } = disks.get(id)
    const parts = closers()
    const log = parts.add(await openMemoryLog({ storage, clock }))
    const read = log.read.bind(log)
    const write = log.write.bind(log)
    let written = Promise.resolve()
    if (beforeRead) log.read = async (from) => (await beforeRead(), read(from, { maxBytes: 0 }))
    if (beforeWrite) log.write = (change) => (written = written.then(beforeWrite).then(() => write(change)))
    const snapshots = parts.add(await openMemorySnapshots({ directory }))
    const peers = Object.fromEntries([...voters, id].map((each) => [each, `n${each}`]))
    const place = { peers, listen: `n${id}`, transport: network.transport(`n${id}`), clusterId: 'test' }
    const own = await openLink({ ...ports, ...place, commandTimeoutMs: 4_000 }, parts)
    const raft = {
      ...ports,
      id,
      directoryId,
      joins,
      clusterId: 'test',
      voters: voters.map((each) => ({ id: each, endpoints: { quorum: `n${each}` } })),
      log,
      snapshots,
      transport: own.quorum,
    }
    const ordering = new RaftOrdering({
      raft,
      open: (stateMachine) => openRaft({ ...raft, stateMachine }),
      link: own,
      peers,
      timeoutMs: 4_000,
      release: () => parts.closeAll(),
    })
    const all = { ...ports, ...storeOptions, log: ordering }
    return (nodes[id] = opened.add(await (options.open?.(all) ?? openStore(counted, all))))
  }

  /** A client that records the address of each request, the codes of its warnings, and its pending timers. */
  function connect(peers: readonly string[], options: object = {}) {
    const asked: string[] = []
    const warnings: string[] = []
    const timers = new Set<object>()
    const inner = network.transport('client')
    const transport = {
      listen: inner.listen.bind(inner),
      async connect(address: string, more: Any) {
        asked.push(address)
        const connection = await inner.connect(address, more)
        const request = connection.request.bind(connection)
        connection.request = (...frame) => (asked.push(address), request(...frame))
        return connection
      },
    }
    const own: Clock = {
      ...clock,
      setTimer(delayMs, callback) {
        const cancel = clock.setTimer(delayMs, () => (timers.delete(cancel), callback()))
        timers.add(cancel)
        return () => (timers.delete(cancel), cancel())
      },
    }
    const logger = { ...silentLogger, warn: ({ code }: Any) => void warnings.push(code) }
    const client = opened.add(
      connectStore(counted, { random, clock: own, logger, peers, transport, ...options }),
    )
    return { client, asked, warnings, timers }
  }

  const stop = (id: number): Promise<void> => clock.settle(nodes[id].close())
  const lead = async (id: number): Promise<void> => {
    await clock.settle(nodes[id].members.transferLeadership(id))
    await clock.advance(1_000)
  }
  /** Writes one row at a time. */
  const write = async (id: number, from: number, count = 1): Promise<void> => {
    for (let row = from; row < from + count; row++)
      await clock.settle(nodes[id].execute.put({ id: row, text: '' }))
  }
  return { clock, network, nodes, open, connect, stop, lead, write }
}

/** A {@link clientSite} with three voters and ten rows. Node 1 leads. */
export async function threeVoters(t: Test, link?: MemoryNetworkOptions, storeOptions?: object) {
  const site = clientSite(t, link, storeOptions)
  const { clock, nodes, open, lead, write } = site
  await clock.settle(Promise.all([1, 2, 3].map((id) => open(id))))
  await clock.advance(5_000)
  await lead(1)
  await write(1, 0, 10)
  await clock.settle(Promise.all([1, 2, 3].map((id) => nodes[id].barrier())))
  return site
}
