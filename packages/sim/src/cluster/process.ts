import {
  type Batch,
  nextOffset,
  type Offset,
  type RaftLog,
  silentLogger,
  sleep,
  type Snapshots,
} from '@quorate/base'
import type { SeededRandom } from '@quorate/base/testing'
import {
  openRaft,
  type RaftNode,
  type RaftRequest,
  type RaftResponse,
  type RaftStatus,
  type RaftTransport,
  type StateMachine,
  type Voter,
} from '@quorate/raft'
import { withCheckedCalls } from '../checks/call-order.ts'
import { check, Violation } from '../checks/violation.ts'
import type { Channel, SimulatedNetwork } from '../machine/network.ts'
import type { NodeClock } from '../machine/node-clock.ts'
import type { VirtualTime } from '../machine/virtual-time.ts'
import type { Application, Host, HostedOptions, HostedStateMachine, Service } from './application.ts'
import type { ClusterOptions } from './cluster-options.ts'
import type { Monitor } from './monitor.ts'

/** Warnings that must not occur while a majority of voters keeps its disks. */
const impossibleWarnings: ReadonlySet<string | undefined> = new Set([
  'INVALID_REQUEST',
  'INVALID_RESPONSE',
  'INCONSISTENT_QUORUM_ID',
  'VOTER_ROLLED_BACK',
])

/** What the nodes of a cluster share. */
export interface ClusterContext {
  readonly options: ClusterOptions
  readonly time: VirtualTime
  /** The random source of the whole cluster. */
  readonly random: SeededRandom
  readonly network: SimulatedNetwork
  readonly monitor: Monitor
  readonly application: Application
  /** The bootstrap voters. */
  readonly firstVoters: readonly Voter[]
  readonly nodes: readonly Host['node'][]
  readonly leader: Host['node'] | undefined
}

/** What a process finds on its machine. */
export interface Machine {
  readonly clock: NodeClock
  readonly log: RaftLog
  readonly snapshots: Snapshots
  /** It has to join a quorum that its disk knows nothing of. */
  readonly joins: boolean
}

/** A process on a node: the real Raft node, and the application on it. Everything here ends with it. */
export class SimulatedProcess implements Host {
  readonly node: Host['node']
  readonly clock: NodeClock
  readonly raftOptions: Host['raftOptions']
  readonly service: Service
  isCurrent = true
  /** Everything before it was given to the state machine. */
  appliedOffset: Offset = 0
  /** The voter sets that would result from the changes requested of it. */
  readonly plannedVoters = new Set<readonly Voter[]>()
  readonly #cluster: ClusterContext
  #raft: RaftNode | undefined
  /** Why the Raft node does not open on this disk. */
  #refusal: Error | undefined
  /** It has loaded its disk and joined the protocol. */
  #isServing = false

  /** @throws what `openRaft` throws */
  constructor(node: Host['node'], cluster: ClusterContext, machine: Machine) {
    this.node = node
    this.clock = machine.clock
    this.#cluster = cluster
    const { pipeliningRate = 0 } = cluster.options
    this.raftOptions = {
      pipelinesFetches: pipeliningRate > 0 && cluster.random.chance(pipeliningRate),
      ...cluster.options.tuning,
      ...machine,
      id: node.id,
      directoryId: node.directoryId,
      clusterId: 'simulated',
      voters: cluster.firstVoters,
      transport: this.#transport(),
      random: cluster.random,
      logger: { ...silentLogger, warn: (fields, message) => this.#onWarning(fields, message) },
    }
    this.service = cluster.application.start(this)
    if (this.#refusal === undefined) return
    // An application that opens the node inside a promise would hide this error, and keep this process among its running ones.
    this.isCurrent = false
    throw this.#refusal
  }

  get raft(): RaftNode {
    if (this.#raft === undefined) throw new Error('the application has not opened its Raft node')
    return this.#raft
  }

  get status(): RaftStatus | undefined {
    return this.#isServing ? this.raft.status() : undefined
  }

  openRaft(stateMachine: HostedStateMachine, stateHash: () => number, more: HostedOptions = {}): RaftNode {
    const { applyDelayMs } = stateMachine
    const watched = this.#watched(stateMachine, stateHash)
    const formed = applyDelayMs === undefined ? watched : this.#awaited(watched, applyDelayMs)
    try {
      this.#raft = openRaft({
        ...this.raftOptions,
        ...more,
        stateMachine: withCheckedCalls(formed, (violation) => this.#cluster.monitor.report(violation)),
      })
      return this.#raft
    } catch (error) {
      this.#refusal = error as Error
      throw error
    }
  }

  openChannel<Request, Response>(name: string): Channel<Request, Response> {
    return this.#cluster.network.channel(this.node.id, this.clock, name)
  }

  enter(happening: () => void): void {
    this.clock.enter(() => {
      if (this.isCurrent) happening()
    })
  }

  #transport(): RaftTransport {
    const {
      network,
      monitor,
      options: { maxFrameBytes, omitsDirectories },
    } = this.#cluster
    const channel = network.channel<RaftRequest, RaftResponse>(this.node.id, this.clock, 'raft', monitor)
    return {
      maxFrameBytes,
      carriesBatchParts: true,
      carriesReadVoter: true,
      carriesFetchStreams: true,
      request: (to, request, options) => {
        const response = channel.request(to, request, options)
        return omitsDirectories === true && request.type === 'vote'
          ? response.then(withoutDirectory)
          : response
      },
      serve: (handler) => {
        this.#isServing = true
        return channel.serve(handler)
      },
    }
  }

  /** Wraps `stateMachine` to check its inputs and its state. */
  #watched(stateMachine: HostedStateMachine, stateHash: () => number): StateMachine {
    const { node } = this
    const { monitor } = this.#cluster
    const resume: StateMachine['resume'] = async (isUsable) => {
      const point = await stateMachine.resume?.(isUsable)
      if (point === undefined || !this.isCurrent) return point
      this.appliedOffset = offsetOf(point)
      monitor.reach.checkpointsResumed += 1
      monitor.onLoad(node, this.appliedOffset, stateHash())
      return point
    }
    return {
      ...(stateMachine.resume && { resume }),
      ready: () => (node.lastingFault === 'stuck' ? new Promise(() => undefined) : stateMachine.ready?.()),
      canSnapshot: () => stateMachine.canSnapshot?.() !== false,
      apply: (batches) => {
        if (!this.isCurrent) return
        for (const batch of batches) {
          monitor.onApply(node, batch)
          stateMachine.apply([batch])
          this.appliedOffset = nextOffset(batch)
          monitor.onApplied(node, batch, stateHash())
        }
        monitor.touch(node)
      },
      snapshot: () => stateMachine.snapshot(),
      snapshotMade: (snapshot) => stateMachine.snapshotMade(snapshot),
      load: async (contents, snapshot) => {
        await stateMachine.load(contents, snapshot)
        if (!this.isCurrent) return
        this.appliedOffset = snapshot.endOffset
        monitor.onLoad(node, snapshot.endOffset, stateHash())
      },
      leadership: (leadership) => {
        if (leadership.leaderId === node.id) monitor.onLeading(node, leadership.epoch)
        stateMachine.leadership(leadership)
      },
    }
  }

  /** Gives `stateMachine` an `apply` that Raft awaits, and whose state is incomplete in between. */
  #awaited(stateMachine: StateMachine, delayMs: () => number): StateMachine {
    const { monitor } = this.#cluster
    const apply = async (batches: readonly Batch[]): Promise<void> => {
      monitor.reach.awaitedApplies += 1
      const half = batches.length >> 1
      for (const part of [batches.slice(0, half), batches.slice(half)]) {
        await sleep(this.clock, delayMs())
        stateMachine.apply(part)
      }
      const point = this.raft.resumePoint()
      monitor.check(() =>
        check(
          point !== undefined && offsetOf(point) === nextOffset(batches.at(-1)!),
          'a resume point has the pending batches',
          () => `node ${this.node.id} gives ${point} in an apply from offset ${batches[0]?.baseOffset}`,
        ),
      )
    }
    // oxlint-disable-next-line typescript/no-misused-promises -- `awaitsApply` allows it.
    return { ...stateMachine, awaitsApply: true, apply }
  }

  #onWarning(fields: { readonly reason?: string; readonly code?: string }, message: string): void {
    const { monitor, options } = this.#cluster
    if (options.hasLiar === true) monitor.reach.liesLogged += Number(impossibleWarnings.has(fields.code))
    else if (impossibleWarnings.has(fields.code)) {
      monitor.report(
        new Violation('correct nodes send only valid messages', `node ${this.node.id} ${message}`),
      )
    }
    if (fields.reason !== 'disk-stalled') return
    this.node.isResigning = true
    monitor.reach.diskStallResignations += 1
  }
}

function offsetOf(resumePoint: string): Offset {
  return (JSON.parse(resumePoint) as { position: { offset: Offset } }).position.offset
}

function withoutDirectory(response: RaftResponse): RaftResponse {
  if (response.type !== 'vote') return response
  const { directoryId: _, voterIds: __, ...rest } = response
  return rest
}
