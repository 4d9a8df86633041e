import { type SeededRandom, seededRandom } from '@quorate/base/testing'
import type { NodeId, Voter } from '@quorate/raft'
import type { SafetyChecker } from '../checks/safety.ts'
import { SimulatedNetwork } from '../machine/network.ts'
import { VirtualTime } from '../machine/virtual-time.ts'
import type { Reach } from '../reach.ts'
import type { Application } from './application.ts'
import type { ClusterOptions } from './cluster-options.ts'
import { Monitor } from './monitor.ts'
import { directoryOf, SimulatedNode } from './node.ts'
import type { ClusterContext } from './process.ts'

/** Raft fits its messages to any limit, and a store only to one of this size or more. */
const minStoreFrameBytes = 262_144

/** A whole cluster of the real node on memory logs under virtual time, checked after every event. */
export class Cluster implements ClusterContext {
  readonly options: ClusterOptions
  readonly time = new VirtualTime()
  readonly random: SeededRandom
  readonly firstVoters: readonly Voter[]
  readonly monitor: Monitor
  readonly network: SimulatedNetwork
  readonly application: Application
  readonly nodes: readonly SimulatedNode[]

  constructor(options: ClusterOptions) {
    this.options = options
    this.random = seededRandom(options.seed)
    const { time, random } = this
    const { tuning, minClockRate, print, snapshotPaddingBytes, maxFrameBytes = Infinity } = options
    const { fetchTimeoutMs, diskStallTimeoutMs = fetchTimeoutMs } = tuning
    const voterIds = Array.from({ length: options.voters }, (_, index) => index + 1)
    // Raft adds no voter to a node that lists nothing but its own id.
    const firstVoters = voterIds.map((id) =>
      options.namesDirectories || options.voters === 1 ? { id, directoryId: directoryOf(id, 1) } : { id },
    )
    this.firstVoters = firstVoters
    const times = { time, fetchTimeoutMs, diskStallTimeoutMs, minClockRate }
    const monitor = new Monitor({ ...times, firstVoters, print })
    this.monitor = monitor
    this.network = new SimulatedNetwork({
      time,
      random,
      reach: monitor.reach,
      faults: options.network,
      onLost: (from, to) => monitor.onLost(from, to),
      links: options.links,
      onFrame: (from, to, bytes, isOfRaft) =>
        monitor.onFrame(
          from,
          to,
          bytes,
          isOfRaft ? maxFrameBytes : Math.max(maxFrameBytes, minStoreFrameBytes),
        ),
      onCongested: (from, to, isOver) => monitor.onCongested(from, to, isOver),
    })
    const { longestDelayMs: maxDelayMs } = options.network
    const environment = { monitor, random, fetchTimeoutMs, snapshotPaddingBytes, minClockRate, maxDelayMs }
    const { seed, largeWriteBytes } = options
    this.application = options.application({ ...environment, seed, time, largeWriteBytes })
    const observerIds = Array.from({ length: options.observers }, (_, index) => 101 + index)
    this.nodes = [...voterIds, ...observerIds].map(
      (id) => new SimulatedNode(this, id, clockRate(options, random)),
    )
  }

  /** How often each thing happened. */
  get reach(): Reach {
    return this.monitor.reach
  }

  /** What is known of the logs of all nodes. */
  get safety(): SafetyChecker {
    return this.monitor.safety
  }

  /** The nodes that are voters by what is committed, with the disk they have. */
  get voters(): readonly SimulatedNode[] {
    return this.nodes.filter((node) => node.isVoter)
  }

  get voterIds(): readonly NodeId[] {
    return this.safety.committed.voters.map(({ id }) => id)
  }

  /** Among the nodes that consider themselves leader, the one with the latest epoch. */
  get leader(): SimulatedNode | undefined {
    let latest: SimulatedNode | undefined
    for (const node of this.nodes) {
      if (node.isLeader && (node.status?.epoch ?? 0) > (latest?.status?.epoch ?? 0)) latest = node
    }
    return latest
  }

  /** Runs for `durationMs`, or until `done` holds. @throws Violation */
  run(durationMs: number, done?: () => boolean): Promise<boolean> {
    const afterEvent = (): void => {
      this.application.afterEvent?.()
      this.monitor.afterEvent()
    }
    return this.time.run(durationMs, afterEvent, done)
  }

  /** Writes a fault into the trace that concerns `node`, or 0 for all. */
  traceFault(node: NodeId, detail: string): void {
    this.monitor.trace(node, 'fault', -1, -1, -1, detail)
  }
}

function clockRate({ minClockRate, clocks }: ClusterOptions, random: SeededRandom): number {
  if (clocks === 'extreme') return random.pick([minClockRate, 1 / minClockRate])
  return random.between(minClockRate, 1 / minClockRate)
}
