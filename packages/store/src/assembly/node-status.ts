import type { Cancel } from '@quorate/base'
import type { StoreError } from '../errors.ts'
import { healthOf } from '../problems/backend-health.ts'
import { withCauses } from '../problems/causes.ts'
import { type HealthView, PartHealth } from '../node/status/part-health.ts'
import { bounds, type StoreProblem, type Trouble } from '../problems/problem.ts'
import type { Leadership } from '../protocol/ordering.ts'
import type { QuorumView } from '../protocol/quorum-view.ts'
import { release } from '../protocol/release.ts'
import type { Readiness, StoreStatus } from '../protocol/status.ts'
import type { DiskGuard } from '../node/disk-guard.ts'
import type { EventHistory } from '../node/event-history.ts'
import { PeriodicHealth } from '../node/leader/periodic-health.ts'
import type { StoreMeter } from '../node/metrics/store-meter.ts'
import type { PartOptions } from '../node/node-options.ts'
import type { Projections } from '../features/projections/projections.ts'
import type { Purges } from '../node/purge/purges.ts'
import type { Replica } from '../node/replica/replica.ts'
import type { CatchUp } from '../node/schema/catch-up.ts'
import type { MigrationRunner } from '../node/schema/migration-runner.ts'
import type { ClockWatch } from '../node/status/clock-watch.ts'
import { rankOf } from '../node/status/cluster-problems.ts'
import { Lag } from '../node/status/lag.ts'
import { MemberStatuses } from '../node/status/member-statuses.ts'
import { MemoryWatch } from '../node/status/memory-watch.ts'
import { Vitals } from '../node/status/vitals.ts'
import type { NodeTables } from '../node/tables/node-tables.ts'

/** The parts of a node that its status describes. */
export interface NodeStatusOptions extends Pick<
  PartOptions,
  'engine' | 'ordering' | 'archiver' | 'machine' | 'clock' | 'logger' | 'problems'
> {
  readonly clocks: ClockWatch
  readonly replica: Replica
  readonly tables: NodeTables
  readonly history: EventHistory
  readonly purges: Purges
  readonly projections: Projections
  readonly migrations: MigrationRunner
  readonly catchUp: CatchUp
  readonly disk: DiskGuard | undefined
  readonly meter: StoreMeter | undefined
  /** Called with each periodic check. */
  readonly onCheck: () => void
}

const checkIntervalMs = 1_000
/** A restart or a burst of writes delays the index for less than this, and is no reason for an election. */
const maxLagMs = 2_000
/** The status of each member carries those of the others, and must fit into one response. */
const maxRelayedProblems = 20

/** Decides whether a node is ready and fit to lead, checks its problems every second, and assembles its status. */
export class NodeStatus {
  readonly periodic: PeriodicHealth
  readonly parts: PartHealth
  readonly #options: NodeStatusOptions
  readonly #members: MemberStatuses
  readonly #indexLag: Lag
  readonly #rebuilding: Lag
  readonly #vitals: Vitals
  readonly #memory: MemoryWatch | undefined
  readonly #startedMs: number
  /** The problems of the last check that other members get. */
  #relayed: StoreProblem[] = []
  #leadership: Leadership | undefined
  /** The index has had everything since it was opened. */
  #wasIndexed = false
  /** At the last check, the node had stopped applying the log. */
  #isStale = false
  #isOpen = false
  #isClosing = false
  #isDraining = false
  #failure: StoreProblem | undefined
  #cancel: Cancel | undefined

  constructor(options: NodeStatusOptions) {
    this.#options = options
    this.periodic = new PeriodicHealth(options, options.meter)
    this.parts = new PartHealth(options.engine.definition, () => this.#healthView(), options.logger)
    this.#members = new MemberStatuses(options)
    this.#vitals = new Vitals(options)
    const { machine, logger } = options
    this.#memory = machine?.memory && new MemoryWatch(machine.memory, machine.clock, logger)
    this.#startedMs = options.clock.wallTime()
    this.#indexLag = new Lag(options.clock)
    this.#rebuilding = new Lag(options.clock)
    options.problems.watch(() => this.#troubles())
  }

  /** Call it before the replay, so that one that hangs is reported. */
  start(): void {
    if (this.#isClosing) return
    const { clock, machine = this.#options } = this.#options
    const setMs = machine.clock.now()
    const dueMs = clock.now() + checkIntervalMs
    this.#cancel = clock.setTimer(checkIntervalMs, () => {
      // A program's clock may skip ahead, which blocks nothing.
      const delayMs = Math.max(0, Math.min(clock.now() - dueMs, machine.clock.now() - setMs))
      this.start()
      if (this.#isOpen) this.#watchMembers()
      // A replay blocks the event loop, and holds up nothing else.
      if (this.#isOpen)
        this.#vitals.check({ delayMs, isReady: this.isReady, hasPeers: this.#members.hasPeers })
      this.#options.onCheck()
      this.#memory?.check()
      this.parts.check()
      this.#check()
    })
  }

  /** The log can be read. */
  opened(): void {
    this.#isOpen = true
    if (this.#isClosing) return
    this.#options.archiver?.start(this.#options.problems)
    // At once, so that the node has compared its clock before it can be elected.
    this.#watchMembers()
    this.#check()
  }

  leadership(leadership: Leadership): void {
    this.#leadership = leadership
    this.periodic.leadership(leadership)
  }

  /** The process is about to stop, so the node is no longer ready, also for the count of spare voters. */
  drain(): void {
    this.#isDraining = true
    this.#options.meter?.set('store_ready', 0)
  }

  /** The node has begun to close. */
  closing(): void {
    this.#isClosing = true
    this.#cancel?.()
    this.#options.meter?.set('store_ready', 0)
  }

  failed({ message }: StoreError): void {
    const sinceMs = Math.floor(this.#options.clock.wallTime())
    this.#failure = { code: 'STORE_FAILED', sinceMs, message, details: {} }
    this.#options.meter?.set('store_problems', 1)
  }

  /** See `Follower.shouldLead`. */
  get isFit(): boolean {
    const { history, disk, tables, replica, migrations, clocks } = this.#options
    const isRebuilding = replica.lacksIndexes || migrations.isConverting
    const lagMs = Math.max(this.#indexLagMs, this.#rebuilding.measure(0, Number(isRebuilding)))
    const isImpaired =
      clocks.isWrong ||
      history.indexer?.failure !== undefined ||
      disk?.isFull === true ||
      tables.store?.writeFailure !== undefined
    return lagMs < maxLagMs && !isImpaired
  }

  get readiness(): Readiness {
    const { ordering, replica, clocks } = this.#options
    const view = ordering.members?.view()
    const status = this.#ownStatus(view, this.#relayed)
    return {
      directoryId: view?.directoryId ?? '',
      offset: status.offset,
      ready: status.ready,
      quorumId: view?.quorumId,
      restoredAt: replica.sessions.restoredAt,
      isSteady: status.ready && this.#vitals.isSteady && this.isFit,
      ...this.#members.links,
      timeMs: clocks.own.wallTime(),
      startedMs: this.#startedMs,
      status,
    }
  }

  /** See `Store.status`. */
  async status(): Promise<StoreStatus> {
    const view = this.#options.ordering.members?.view()
    const quorum = view && (await this.#members.list(view, () => this.readiness))
    const problems = this.#failure ? [this.#failure] : this.#isClosing ? [] : this.#check()
    return { ...this.#ownStatus(view, structuredClone(problems)), members: [], ...quorum }
  }

  #ownStatus(view: QuorumView | undefined, problems: StoreProblem[]): NonNullable<Readiness['status']> {
    const { ordering, replica, history, purges, projections, disk, archiver } = this.#options
    const leaderId = this.#failure ? undefined : (view ?? this.#leadership)?.leaderId
    const unpurgedSinceMs = replica.history?.erasure?.unpurgedSinceMs ?? 0
    const freeBytes = disk?.freeBytes
    return {
      nodeId: ordering.nodeId,
      release,
      role: leaderId === ordering.nodeId ? 'leader' : isObserver(view) ? 'observer' : 'follower',
      ...(leaderId !== undefined && { leaderId }),
      ready: this.isReady,
      offset: replica.folded.state.offset,
      ...(history.isOn && history.indexer && { indexedOffset: Math.max(0, history.indexer.offset) }),
      projections: projections.offsets,
      rewriteRemaining: history.rewriteRemaining,
      purge: {
        stepsRemaining: purges.local?.stepsRemaining ?? 0,
        ...(unpurgedSinceMs > 0 && { unpurgedSinceMs }),
      },
      ...(freeBytes !== undefined && { freeBytes }),
      ...(archiver && { archive: archiver.status }),
      problems,
    }
  }

  get #indexLagMs(): number {
    const { history, replica } = this.#options
    const { offset } = replica.folded.state
    return this.#indexLag.measure(history.isOn ? (history.indexer?.offset ?? offset) : offset, offset)
  }

  get isReady(): boolean {
    const { ordering, history, replica, catchUp } = this.#options
    if (!this.#isOpen) return false
    const indexer = history.isOn ? history.indexer : undefined
    const isIndexing = this.#indexLagMs >= maxLagMs
    this.#wasIndexed =
      catchUp.isDone && (indexer === undefined || indexer.isCurrent || (this.#wasIndexed && !isIndexing))
    if (
      this.#isClosing ||
      this.#isDraining ||
      this.#isStale ||
      this.#leadership?.leaderId === undefined ||
      healthOf(ordering)?.isReady() === false
    )
      return false
    return this.#wasIndexed && !replica.lacksIndexes
  }

  #healthView(): HealthView | undefined {
    const { ordering, engine, replica, clock, logger } = this.#options
    if (!this.isReady || isObserver(ordering.members?.view())) return undefined
    return {
      image: engine.imageOf(replica.folded.state),
      nowMs: clock.now(),
      term: this.#leadership?.term ?? 0,
      isLeader: this.#leadership?.isOwn === true,
      logger,
    }
  }

  #watchMembers(): void {
    const view = this.#options.ordering.members?.view()
    if (view !== undefined) this.#members.watch(view)
  }

  #check(): StoreProblem[] {
    const { problems, meter, ordering } = this.#options
    const found = withCauses({ nodeId: ordering.nodeId, problems: problems.check() }, this.#members.reports)
    this.#relayed = found.toSorted((one, other) => rankOf(one) - rankOf(other)).slice(0, maxRelayedProblems)
    this.#isStale = found.some(
      ({ code, details }) => code === 'STORE_NODE_BEHIND' && details['nodeId'] === ordering.nodeId,
    )
    const isReady = this.isReady
    meter?.set('store_problems', found.length)
    meter?.set('store_ready', Number(isReady))
    return found
  }

  *#troubles(): Generator<Trouble | undefined | false, void, undefined> {
    const { ordering, history, migrations, disk, clocks } = this.#options
    const afterMs = bounds.outageMs
    const health = healthOf(ordering)
    if (!this.#isOpen) {
      // A long replay has no leader and no index yet, and is no problem while it advances.
      for (const trouble of health?.troubles() ?? [])
        if (trouble && trouble.code === 'STORE_NODE_BEHIND') yield trouble
      return
    }
    yield* this.#vitals.troubles()
    yield clocks.trouble ?? clocks.troubleBeside(health?.wallTime?.())
    // The leader's backend reports an absent voter too, but without the error.
    yield* this.#members.troubles()
    if (health !== undefined) yield* health.troubles()
    else if (ordering.appendFailure !== undefined)
      yield {
        code: 'STORE_LOG_UNAVAILABLE',
        message: `cannot use the log: ${ordering.appendFailure.message}`,
        afterMs,
      }
    // Raft tells a node that is loading a snapshot of its leader only afterwards.
    if (this.#leadership?.leaderId === undefined && (health === undefined || ordering.members === undefined))
      yield { code: 'STORE_NO_LEADER', message: 'no process leads the store; check the log backend', afterMs }
    yield* history.troubles()
    yield* this.periodic.troubles()
    yield* this.parts.troubles
    yield migrations.trouble
    yield disk?.trouble
  }
}

function isObserver(view: QuorumView | undefined): boolean {
  const own = view?.members.find(({ directoryId }) => directoryId === view.directoryId)
  return view !== undefined && own?.isVoter !== true
}
