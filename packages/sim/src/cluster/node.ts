import type { Offset } from '@quorate/base'
import type { NodeId, RaftStatus, Voter } from '@quorate/raft'
import { Violation } from '../checks/violation.ts'
import { isMember } from '../checks/voters.ts'
import type { DiskSpeed } from '../machine/disk-speed.ts'
import { Disk } from '../machine/disk.ts'
import { type ClockFault, NodeClock } from '../machine/node-clock.ts'
import type { MonitoredNode } from './monitor.ts'
import { type ClusterContext, type Machine, SimulatedProcess } from './process.ts'
import type { LastingFault } from './application.ts'

/** Log errors that stop a node because its disk is full or damaged. */
const diskErrors = new Set(['LOG_FAILED', 'LOG_CORRUPT', 'LOG_DAMAGED'])

/** Errors of a node whose snapshots are damaged and have no fallback. */
const snapshotErrors = new Set(['LOG_SNAPSHOT_CORRUPT', 'RAFT_SNAPSHOT_MISSING'])

/** The directory id of disk number `count` of node `id`. */
export function directoryOf(id: NodeId, count: number): string {
  return `disk-${id}-${count}`
}

/** One node. Its disk and clock faults outlive its processes. */
export class SimulatedNode implements MonitoredNode {
  readonly id: NodeId
  disk: Disk
  readonly clockFault: ClockFault
  /** The furthest that its wall clock was ever set forward. */
  maxWallOffsetMs = 0
  speed: DiskSpeed
  starts = 0
  /** How many disks it has had. */
  #disks = 1
  /** It was configured to join an existing quorum. */
  #joins = false
  /** Its disk lost data, and must be replaced. */
  isDamaged = false
  /** Never to be started again. */
  staysDown = false
  lastingFault: LastingFault | undefined
  isResigning = false
  readonly #cluster: ClusterContext
  #process: SimulatedProcess | undefined
  #isBusy = false

  constructor(cluster: ClusterContext, id: NodeId, clockRate: number) {
    this.#cluster = cluster
    this.id = id
    this.clockFault = { rate: clockRate, wallOffsetMs: 0 }
    this.speed = cluster.options.disk
    this.disk = this.#newDisk(cluster.firstVoters)
  }

  #newDisk(firstVoters: readonly Voter[]): Disk {
    const { random, monitor, time } = this.#cluster
    return new Disk({
      random,
      reach: monitor.reach,
      speed: () => this.speed,
      firstVoters,
      nowMs: () => time.nowMs,
      watch: {
        onCut: (truncateTo) => monitor.onCut(this, truncateTo),
        onAppended: (batch) => monitor.onAppended(this, batch),
        onDurable: () => monitor.onDurable(this),
        onInstall: (endOffset) => monitor.onInstall(this, endOffset),
        onSnapshot: () => monitor.onSnapshot(this),
        onViolation: (violation) => monitor.report(violation),
      },
    })
  }

  /** The id of its current disk. */
  get directoryId(): string {
    return directoryOf(this.id, this.#disks)
  }

  /** Whether its first disk was replaced, so that it has to join the quorum as a node that was never there. */
  get hasNewDisk(): boolean {
    return this.#disks > 1
  }

  /** Whether it is a voter, with its current disk, in the committed voter set. */
  get isVoter(): boolean {
    return isMember(this.#cluster.monitor.safety.committed.voters, this.id, this.directoryId)
  }

  /** Its running or paused process. */
  get process(): SimulatedProcess | undefined {
    return this.#process
  }

  get isUp(): boolean {
    return this.#process !== undefined
  }

  /** See `Host.node`. */
  get isImpaired(): boolean {
    if (this.lastingFault !== undefined) return true
    const { network, nodes } = this.#cluster
    // Finding the leader takes the status of every node, and the checks ask this after every event.
    if (nodes.every(({ lastingFault }) => lastingFault !== 'patchy')) return false
    const { leader } = this.#cluster
    return leader?.lastingFault === 'patchy' && !network.connects(this.id, leader.id)
  }

  get isStopped(): boolean {
    return this.#process?.clock.isStopped ?? false
  }

  get runningSinceMs(): number {
    return this.#process?.clock.runningSinceMs ?? 0
  }

  get status(): RaftStatus | undefined {
    return this.#process?.status
  }

  get isLeader(): boolean {
    return this.status?.role === 'leader'
  }

  /** Everything before it was given to its state machine. */
  get appliedOffset(): Offset {
    return this.#process?.appliedOffset ?? 0
  }

  /** Writes that its process accepted, and whose outcome it has not reported. */
  get openWrites(): number {
    return this.#process?.service.openWrites ?? 0
  }

  /** A client writes something that `key` decides. */
  write(key: number, count = 1): void {
    this.#process?.service.write(key, count)
  }

  /** A client reads. */
  read(): void {
    this.#process?.service.read()
  }

  /** Starts a process on the disk, unless there is one, or never can be again. */
  async start(): Promise<void> {
    if (this.isUp || this.#isBusy || this.staysDown) return
    const { monitor, time } = this.#cluster
    const clock = new NodeClock(time, this.clockFault)
    this.starts += 1
    this.isResigning = false
    this.#isBusy = true
    const opened = await this.disk.open(clock).catch((error: Error) => {
      this.#stoppedBy(error)
      return undefined
    })
    this.#isBusy = false
    if (opened === undefined) return
    if (opened.log.hardState?.vote !== undefined) monitor.reach.restartsWithVote += 1
    monitor.onStart(this)
    const process = this.#run({ ...opened, clock, joins: this.#joins })
    if (process === undefined) return
    this.#process = process
    void process.raft.failed.then((error) => {
      if (this.#process === process) this.#stoppedBy(error)
    })
    monitor.touch(this)
  }

  /** Runs a process, unless the disk is too damaged. */
  #run(machine: Machine): SimulatedProcess | undefined {
    try {
      return new SimulatedProcess(this, this.#cluster, machine)
    } catch (error) {
      this.#stoppedBy(error as Error)
      this.disk.crash()
      return undefined
    }
  }

  /** Crashes the process and, with `isMachineDown`, takes its machine off the network. */
  kill(isMachineDown = false): void {
    const process = this.#process
    if (process === undefined) return
    const { monitor } = this.#cluster
    monitor.reach.crashes += 1
    if (this.isLeader) monitor.reach.leaderCrashes += 1
    monitor.trace(this.id, 'crash')
    this.#drop(process, isMachineDown)
  }

  /** Stops the process gracefully, and starts another. */
  restart(): void {
    const process = this.#process
    if (process === undefined || this.#isBusy || process.clock.isStopped) return
    const { monitor, network } = this.#cluster
    this.#isBusy = true
    this.isResigning = true
    monitor.trace(this.id, 'close')
    const left = process.service.leave?.() ?? Promise.resolve()
    void left
      .then(() => process.raft.close())
      .then(async () => {
        this.#isBusy = false
        if (this.#process !== process) return
        monitor.reach.gracefulRestarts += 1
        this.#end(process)
        network.disconnect(this.id, false)
        await this.disk.close()
        process.clock.kill()
        await this.start()
      })
  }

  /** As SIGSTOP does. */
  stop(): void {
    if (this.#process === undefined || this.isStopped) return
    this.#cluster.monitor.reach.stops += 1
    this.#cluster.monitor.trace(this.id, 'stop')
    this.#process.clock.stop()
  }

  /** As SIGCONT does. */
  resume(): void {
    if (!this.isStopped) return
    this.#cluster.monitor.trace(this.id, 'resume')
    this.#process?.clock.resume()
  }

  /**
   * Gives the machine an empty disk with a new directory id. Its process must be dead.
   *
   * @param joins - whether the node is configured to join the quorum; otherwise it keeps its original configuration
   */
  replaceDisk({ joins = true } = {}): void {
    this.#cluster.network.forget(this.id)
    this.kill(true)
    if (this.#isBusy) return
    const { id, directoryId } = this
    const lost = { id, directoryId, durable: this.disk.durable }
    this.#disks += 1
    this.isDamaged = false
    this.#joins = joins
    this.disk = this.#newDisk(joins ? [] : this.#cluster.firstVoters)
    this.#cluster.monitor.onReplaced(this, lost)
  }

  #stoppedBy(error: Error): void {
    const { monitor } = this.#cluster
    const code = (error as { code?: string }).code ?? error.name
    monitor.trace(this.id, 'fail', -1, -1, -1, code)
    const isSnapshotLost = this.disk.snapshots.hasDamage && snapshotErrors.has(code)
    if (!diskErrors.has(code) && !isSnapshotLost) {
      const what = `node ${this.id} stopped: ${error.message}`
      monitor.report(new Violation('a node stops only after a disk failure', what, { cause: error }))
    }
    const isHit = code === 'LOG_DAMAGED' || (code === 'LOG_CORRUPT' && this.disk.hasDamage)
    if (isHit || isSnapshotLost) this.isDamaged = true
    if (this.#process !== undefined) this.#drop(this.#process, false)
  }

  #drop(process: SimulatedProcess, isMachineDown: boolean): void {
    this.#cluster.monitor.onDeath(this)
    this.#end(process)
    this.#isBusy = false
    process.clock.kill()
    this.#cluster.network.disconnect(this.id, isMachineDown)
    this.disk.crash()
  }

  #end(process: SimulatedProcess): void {
    process.isCurrent = false
    this.#process = undefined
  }
}
