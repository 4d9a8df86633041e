import { silentLogger, systemClock as clock, systemRandom as random } from '@quorate/base'
import { closers } from '@quorate/base/internal'
import { createMemoryStorage, type MemoryStorage, openMemoryLog } from '@quorate/log/memory'
import { openRaft } from '@quorate/raft'
import type { Transport } from '@quorate/transport'
import { memoryNetwork } from '@quorate/transport-memory'
import { openLink } from '../../src/backends/raft/link.ts'
import { RaftOrdering } from '../../src/backends/raft/raft-ordering.ts'

/** Three voters in one process, whose disks are in memory. */
export class MemoryQuorum {
  readonly #network = memoryNetwork()
  readonly #disks = new Map<number, MemoryStorage>()
  readonly peers = { 1: 'one', 2: 'two', 3: 'three' }

  transport(id: number): Transport {
    return this.#network.transport(`node ${id}`)
  }

  /** Opens node `id` on what it left on its disk. */
  async open(id: 1 | 2 | 3): Promise<RaftOrdering> {
    const disk = this.#disks.getOrInsertComputed(id, () => createMemoryStorage())
    const parts = closers()
    const log = parts.add(await openMemoryLog({ storage: disk }))
    const ports = { clock, random, logger: silentLogger }
    const options = {
      peers: this.peers,
      listen: this.peers[id],
      transport: this.transport(id),
      commandTimeoutMs: 4_000,
    }
    const link = await openLink({ ...options, ...ports }, parts)
    const identity = { id, directoryId: `disk ${id}`, clusterId: 'test', voters: [1, 2, 3] }
    const raft = { ...identity, ...ports, log, transport: link.quorum }
    return new RaftOrdering({
      raft,
      open: (stateMachine) => openRaft({ ...raft, stateMachine }),
      link,
      timeoutMs: 4_000,
      release: () => parts.closeAll(),
    })
  }
}
