import { type Clock, silentLogger } from '@quorate/base'
import { closers } from '@quorate/base/internal'
import { manualClock, seededRandom } from '@quorate/base/testing'
import { openMemoryLog } from '@quorate/log/memory'
import { openRaft } from '@quorate/raft'
import { memoryNetwork } from '@quorate/transport-memory'
import type { Test } from 'tap'
import { z } from 'zod'
import { openLink } from '../../src/backends/raft/link.ts'
import { RaftOrdering } from '../../src/backends/raft/raft-ordering.ts'
import { command, type StoreStatus, table } from '../../src/index.ts'
import { StoreNode } from '../../src/assembly/store-node.ts'
import type { Any } from '../../src/schema/definition/any.ts'
import { sizable } from './notes.ts'
import { engineOf } from '../../src/state-machine/engine.ts'

const stamps = table(3, { timeMs: z.number() }, { key: 'timeMs' })
export const definition = {
  ...sizable,
  stamps,
  stamp: command({ stamps }, {}, (tx, _, { now }) => (tx.stamps.set({ timeMs: now }), now)),
}
const limits = {
  maxPendingCommands: 100,
  maxBatchBytes: 65_536,
  maxSteps: 10,
  maxBytes: 65_536,
  maxStateBytes: 65_536,
}

/** The faults of one node, which a test sets. */
interface Faults {
  /** Added to its wall clock. */
  skewMs: number
  /** Its timers wait until then. */
  blockedUntilMs: number
  /** Each write of its log waits for this. */
  sync: () => Promise<void>
}

/** Three voters on memory logs and in virtual time, with node 1 as their leader. */
export async function virtualQuorum(
  t: Test,
  optionsOf: (id: number, faults: Faults, clock: Clock) => object = () => ({}),
) {
  const time = manualClock()
  const random = seededRandom(1)
  const network = memoryNetwork({ clock: time })
  const peers = { 1: 'node-1', 2: 'node-2', 3: 'node-3' }
  const open = async (id: 1 | 2 | 3) => {
    const faults: Faults = { skewMs: 0, blockedUntilMs: 0, sync: async () => undefined }
    const clock: Clock = {
      now: () => time.now(),
      wallTime: () => time.wallTime() + faults.skewMs,
      setTimer(delayMs, callback) {
        let cancel = time.setTimer(delayMs, () => {
          if (time.now() >= faults.blockedUntilMs) callback()
          else cancel = time.setTimer(faults.blockedUntilMs - time.now(), callback)
        })
        return () => cancel()
      },
    }
    const ports = { clock, random, logger: silentLogger, commandTimeoutMs: 4_000 }
    const parts = closers()
    const log = parts.add(await openMemoryLog())
    const write = log.write.bind(log)
    let written = Promise.resolve()
    log.write = (change) => (written = written.then(faults.sync).then(() => write(change)))
    const transport = network.transport(peers[id])
    const clientListeners = [{ listen: `listener-${id}`, transport }]
    const link = await openLink({ ...ports, peers, listen: peers[id], transport, clientListeners }, parts)
    const identity = { id, directoryId: `disk ${id}`, clusterId: 'test', voters: [1, 2, 3] }
    const raft = { ...identity, clock, random, logger: silentLogger, log, transport: link.quorum }
    const ordering = new RaftOrdering({
      raft,
      open: (stateMachine, _, shouldLead) => openRaft({ ...raft, stateMachine, shouldLead }),
      link,
      peers,
      timeoutMs: 4_000,
      release: () => parts.closeAll(),
    })
    const store = new StoreNode({
      ...ports,
      engine: engineOf(definition),
      ordering,
      limits,
      ...optionsOf(id, faults, clock),
    })
    await store.open()
    return { store, faults }
  }
  const nodes = await time.settle(Promise.all([open(1), open(2), open(3)]))
  t.teardown(() => time.settle(Promise.all(nodes.map(({ store }) => store.close()))))
  const node = (id: number): Any => nodes[id - 1]!.store
  await time.settle(node(1).members.transferLeadership(1))
  await time.advance(20_000)
  return {
    time,
    network,
    node,
    faults: (id: number): Faults => nodes[id - 1]!.faults,
    status: (id: number): Promise<StoreStatus> => time.settle(node(id).status()),
    /** Writes, and returns how far the time of the command is ahead of the true time. */
    write: async (id: number): Promise<number> =>
      (await time.settle<number>(node(id).execute.stamp({}))) - time.wallTime(),
  }
}
