import { type Clock, type RaftLog, type Random, systemClock, systemRandom } from '@quorate/base'
import type { NodeId } from '../messages.ts'
import type { RaftOptions, RaftTuning } from '../options.ts'
import { memoryLog } from './memory-log.ts'
import { MemoryNetwork } from './memory-network.ts'

/** Timeouts for a single process, where a response takes less than a millisecond. */
const tuning: RaftTuning = {
  electionTimeoutMs: 50,
  fetchTimeoutMs: 200,
  fetchMaxWaitMs: 50,
  electionJitterMs: 10,
}

/** Options of {@link memoryQuorum}. */
export interface MemoryQuorumOptions {
  /** @default [1, 2, 3] */
  readonly voters?: readonly NodeId[]
  /** A `manualClock` runs the quorum in virtual time. @default systemClock */
  readonly clock?: Clock
  /** With a `seededRandom` and a `manualClock`, the quorum is deterministic. @default systemRandom */
  readonly random?: Random
}

/** A quorum whose disks and network are in memory. */
export interface MemoryQuorum {
  /** Isolates and reconnects nodes. */
  readonly network: MemoryNetwork
  /**
   * Every option of `openRaft` for the node `id`, except its state machine. An id that is not a voter's gives an observer. Each
   * call returns the same log, so a reopened node finds its data.
   */
  readonly node: (id: NodeId) => Omit<RaftOptions, 'stateMachine'>
}

/** Creates the logs and the network of a quorum for a test. The caller opens the nodes. */
export function memoryQuorum({
  voters = [1, 2, 3],
  clock = systemClock,
  random = systemRandom,
}: MemoryQuorumOptions = {}): MemoryQuorum {
  const network = new MemoryNetwork(clock)
  const logs = new Map<NodeId, RaftLog>()
  return {
    network,
    node(id) {
      const log = logs.getOrInsertComputed(id, () => memoryLog())
      const identity = { id, directoryId: `disk-${id}`, clusterId: 'memory', voters }
      return { ...identity, ...tuning, log, transport: network.transport(id), clock, random }
    },
  }
}
