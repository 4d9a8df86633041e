import type { Clock } from '@quorate/base'
import type { SeededRandom } from '@quorate/base/testing'
import type { NodeId, RaftNode, RaftOptions, StateMachine } from '@quorate/raft'
import type { DiskSpeed } from '../machine/disk-speed.ts'
import type { Channel, SimulatedNetwork } from '../machine/network.ts'
import type { ClockFault } from '../machine/node-clock.ts'
import type { VirtualTime } from '../machine/virtual-time.ts'
import type { Monitor, MonitoredNode } from './monitor.ts'
import type { StoreStatus } from '@quorate/store'

/**
 * What the nodes of a simulated cluster run on Raft, and what its clients do with it. One object for a whole cluster, so that
 * it can compare what clients were told with what happened.
 */
export interface Application {
  /** Starts the application in a new process. */
  start(host: Host): Service
  /** A client that runs one operation at a time, on any nodes, for the whole run. */
  openClient(random: SeededRandom): Client
  /** Checks the global state after every event. */
  afterEvent?(): void
  /** The faults end, so it must stop injecting its own. */
  heal?(): void
  /** Whether it converges beside nodes that keep any {@link LastingFault}. @default they stay down */
  readonly outlastsFaults?: boolean
  /** Whether its stores know each other's addresses, and so watch each other. @default false */
  readonly watchesVoters?: boolean
  /** What has not converged after the faults end; undefined if everything has. It leaves out the nodes that are `isImpaired`. */
  missing?(): string | undefined
  /** Whether it is copying data through the log, in pieces so small that this takes longer than a recovery. */
  isCopying?(): boolean
  /** Checks what needs real files and real time, once the cluster has stopped. @throws Violation */
  afterRun?(): Promise<void>
  /** Replaces the whole run, including the seed's faults and the recovery. @throws Violation */
  play?(stage: Stage, random: SeededRandom): Promise<void>
}

/**
 * What a node outside the healthy majority keeps for good.
 *
 * - `down`, `paused`: it does not run.
 * - `slow`: each sync outlasts the fetch timeout.
 * - `stuck`: it votes and acknowledges, but its state machine applies nothing.
 * - `deaf`, `mute`: nothing reaches it, or nothing leaves it.
 * - `patchy`: some of its links are blocked, each in one direction.
 *
 * A drill gives one of these to a voter of a healthy store, or one of the following.
 *
 * - `skewed`: its wall clock is wrong.
 * - `cut`: it cannot reach one other follower.
 * - `blocked`, `flapping`: its event loop or its network fails again and again.
 */
export type LastingFault =
  | 'down'
  | 'paused'
  | 'slow'
  | 'stuck'
  | 'deaf'
  | 'mute'
  | 'patchy'
  | 'skewed'
  | 'cut'
  | 'blocked'
  | 'flapping'

/** The part of the cluster that an application may control. */
export interface Stage {
  readonly nodes: readonly StagedNode[]
  /** The leader of the latest epoch. */
  readonly leader: StagedNode | undefined
  readonly network: Pick<SimulatedNetwork, 'block' | 'heal'>
  /** Runs for `durationMs`, or until `done` holds. @returns whether it held @throws Violation */
  run(durationMs: number, done?: () => boolean): Promise<boolean>
  /** Writes a fault into the trace that concerns `node`, or 0 for all. */
  traceFault(node: NodeId, detail: string): void
}

/** A node that can be made to fail. */
export interface StagedNode {
  readonly id: NodeId
  /** A client writes something that `key` decides. */
  write(key: number): void
  /** Crashes the process. */
  kill(): void
  start(): Promise<void>
}

/** Makes the application of one cluster. */
export type ApplicationFactory = (cluster: ApplicationOptions) => Application

/** What an application gets from its cluster. */
export interface ApplicationOptions {
  readonly monitor: Monitor
  readonly random: SeededRandom
  /** For a part that has a random stream and a clock of its own. */
  readonly seed: number
  readonly time: VirtualTime
  /** Milliseconds after which nodes time out on a silent leader. */
  readonly fetchTimeoutMs: number
  /** Padding added to each snapshot. A snapshot of a few bytes would complete before any fault could hit it. */
  readonly snapshotPaddingBytes: number
  /** The size of an occasional large write. @default all are small */
  readonly largeWriteBytes?: number | undefined
  /** How slow the slowest clock runs; the fastest is as much faster. */
  readonly minClockRate: number
  /** Milliseconds that a message takes at most. */
  readonly maxDelayMs: number
}

/** The process that an application runs in. */
export interface Host {
  /** `restart` stops the process gracefully, and starts another. */
  readonly node: MonitoredNode & {
    readonly lastingFault: LastingFault | undefined
    readonly clockFault: ClockFault
    readonly speed: DiskSpeed
    /** It has a lasting fault, or a leader that has one is out of its reach. */
    readonly isImpaired: boolean
    restart(): void
    kill(): void
    start(): Promise<void>
  }
  readonly clock: Clock
  /** Whether it is still the current process of its node. The actions of a dead one have no effect. */
  readonly isCurrent: boolean
  /** The options of this process's Raft node, except the state machine. */
  readonly raftOptions: Omit<RaftOptions, 'stateMachine'>
  /**
   * Opens that node. Call it once, before `start` returns.
   *
   * @param stateHash - the hash of the current state, equal on all nodes at the same offset
   * @throws what `openRaft` throws
   */
  openRaft(stateMachine: HostedStateMachine, stateHash: () => number, more?: HostedOptions): RaftNode
  /** Requests of the application's own between its processes, on the same network as those of Raft. */
  openChannel<Request, Response>(name: string): Channel<Request, Response>
  /**
   * Calls `happening` in the process: now, when it resumes from a pause, or never if it is dead by then. A caller that uses the
   * Raft node there must have the monitor `touch` the node, because the change may not be visible otherwise.
   */
  enter(happening: () => void): void
}

/** What an application offers on one node while a process runs there. */
export interface Service {
  /** Writes something that `key` decides, as `count` records, if the node can. */
  write(key: number, count: number): void
  /** A linearizable read. */
  read(): void
  /** Accepted writes whose outcome it has not reported. */
  readonly openWrites: number
  /** The status of its store, if it has one that is open. */
  status?(): Promise<StoreStatus> | undefined
  /** The time of the last batch that its store has applied. */
  logTimeMs?(): number
  /** Whether the application itself gives cause for the problem `code`, as mixed versions do. */
  explains?(code: string): boolean
  /** The problems that committed rows make every node list until an operator acts, as for a consumer that a failure has paused. */
  lastingProblems?(): readonly string[]
  /** Shuts down gracefully, while its node still runs. */
  leave?(): Promise<void>
}

/** A client of the whole cluster. */
export interface Client {
  /** Starts the next operation, or retries the one that has no response. */
  step(): void
}

/** The options of Raft that an application sets. */
export type HostedOptions = Pick<RaftOptions, 'retainFrom' | 'boundaries' | 'skipsRetainedLog' | 'shouldLead'>

/** A state machine with snapshots. */
export type HostedStateMachine = StateMachine &
  Required<Pick<StateMachine, 'snapshot' | 'snapshotMade' | 'load'>> & {
    /** If set, Raft awaits `apply`, which the host delays by these milliseconds at its start and in its middle. */
    readonly applyDelayMs?: () => number
  }
