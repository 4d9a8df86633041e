import { type Batch, errorCode } from '@quorate/base'
import type { NodeId } from '@quorate/raft'
import { type Change, type RecordOf, Refusal, StoreError, type StoreStatus } from '@quorate/store'
import { engineOf, type StoreNode } from '@quorate/store/internal'
import { check, Violation } from '../checks/violation.ts'
import type { ApplicationOptions, Host, Service } from '../cluster/application.ts'
import { numberIn, textOf } from '../text.ts'
import type { Archives } from './archives.ts'
import type { CommandHistory, IssuedCommand } from './command-history.ts'
import type { CommittedChanges } from './committed-changes.ts'
import type { Copies } from './copies.ts'
import type { EntityModel } from './entity-model.ts'
import { EntityUser } from './entity-user.ts'
import { ErasingUser } from './erasing-user.ts'
import type { ErasureModel } from './erasure-model.ts'
import type { EventModel } from './event-model.ts'
import type { HandlerFaults } from './handler-faults.ts'
import { indexPlaceOf, scratchPlaceOf, tablePlaceOf } from './index-disk.ts'
import type { JobModel } from './job-model.ts'
import { runJobs } from './job-user.ts'
import {
  checkNotes,
  definitionOf,
  type everyRecord,
  type ledgers,
  type Release,
  rowsHashOf,
  type stampForms,
} from './ledger.ts'
import { openOnHost } from './open-on-host.ts'
import { addresses, RemoteUser } from './remote-user.ts'
import { readAgain } from './read-again.ts'
import type { Rollout } from './rollout.ts'
import type { StampMigration, unmigratedStamps } from './stamps.ts'
import { type Streaming, StreamUser } from './stream-user.ts'
import { ProjectionUser } from './projection-user.ts'

/** What the stores of a cluster share. */
export interface StoreServiceOptions extends ApplicationOptions {
  readonly history: CommandHistory
  readonly committed: CommittedChanges
  readonly rollout: Rollout
  readonly model: EventModel
  readonly erasures: ErasureModel
  readonly entities: EntityModel
  readonly copies: Copies
  readonly jobs: JobModel
  readonly handlerFaults: HandlerFaults
  /** Absent in a run without an archive. */
  readonly archives: Pick<Archives, 'archiverOf'> | undefined
  /** Absent in a run without a migration. */
  readonly migration: StampMigration | undefined
  /** Whether this run has erasures, purges and shedding. */
  readonly erases: boolean
  /** Whether the next process of a node keeps its tables on disk. */
  readonly isOnDisk: (node: NodeId) => boolean
  /** The nodes that have been started. */
  readonly nodes: () => readonly NodeId[]
  /** A process that starts after this offset has the option `history`. */
  readonly historyFrom: number
  /** See `CommandLinkOptions`. */
  readonly answered: Set<string>
}

type Store = { [R in Release]: StoreNode<(typeof ledgers)[R]> }[Release]
type StoreChange = { [R in Release]: Change<(typeof ledgers)[R]> }[Release]
type NewerChange = Change<typeof ledgers.newer> | Change<typeof ledgers.newest>
type Kind = 'swap' | 'count' | 'inSlices' | 'fill' | 'mark' | 'note' | 'clear' | 'label'

const commonKinds: readonly Kind[] = ['swap', 'count', 'count', 'inSlices', 'fill', 'mark', 'label']

/** So small that a large change of the ledger takes several batches. */
const maxBatchBytes = 40
/** Retain every step: a record that is never read cannot be checked. */
const keptSteps = { maxSteps: Infinity, maxBytes: Infinity, maxStateBytes: Infinity }
const limits = { maxPendingCommands: 100, maxBatchBytes, maxResultBytes: 4_096, ...keptSteps }

const clientCount = 2

/** Errors that guarantee that the command was not executed. */
const notDone = new Set(['STORE_NO_LEADER', 'STORE_OVERLOADED', 'STORE_UPGRADE_PENDING'])

/** The store of one process, and its callers. */
export class StoreService implements Service {
  openWrites = 0
  readonly #streams: StreamUser
  /** A client on the same machine, with a version of its own. */
  readonly #remote: RemoteUser | undefined
  readonly #erasing: ErasingUser | undefined
  readonly #entities: EntityUser
  readonly #projection: ProjectionUser
  /** The offset of the last change that its subscriber has had. */
  #changedUntil = 0
  readonly #kinds: readonly Kind[]
  readonly #host: Host
  readonly #options: StoreServiceOptions
  readonly #release: Release
  readonly #store: Store

  constructor(host: Host, options: StoreServiceOptions) {
    this.#host = host
    this.#options = options
    const { committed, monitor, rollout, random, history, historyFrom } = options
    this.#release = rollout.next(host.node)
    this.#kinds = commonKinds.concat(
      rollout.hasEffects ? ['clear'] : [],
      this.#release === 'older' ? [] : ['note'],
    )
    monitor.trace(host.node.id, 'release', -1, -1, -1, this.#release)
    const hosted = {
      ...options,
      limits,
      peers: addresses,
      events: {
        archiver: options.archives?.archiverOf(host.clock, (): Store => this.#store),
        indexPlace: indexPlaceOf(host, random, monitor.reach),
        tablePlace: tablePlaceOf(host, random, monitor.reach),
        scratchPlace: scratchPlaceOf(host, random),
        // A file for every few rows, or only for checkpoints.
        tableCacheBytes: random.pick([4_000, 40_000, 4_000_000]),
        wantsHistory: history.knownEnd >= historyFrom,
        // No entry, two, or all.
        entityCacheBytes: random.pick([0, 1_700, 1_700, 10_000]),
        ...(options.erases && {
          purgeAfterMs: random.pick([30_000, Infinity]),
          shedAboveBytes: random.pick([20_000, Infinity]),
        }),
      },
      onCommitted: (batch: Batch) => monitor.check(() => committed.onCommitted(batch)),
      onLoaded: () => this.#onLoaded(),
      rowsHash: () => rowsHashOf(this.#store),
    }
    const isOnDisk = options.isOnDisk(host.node.id)
    monitor.reach.startsWithDiskTables += Number(isOnDisk)
    const engine = engineOf(definitionOf(this.#release, isOnDisk ? 'disk' : 'memory', this.#nextStampForm()))
    const store = (this.#store = openOnHost(host, { ...hosted, engine }))
    if (host.raftOptions.log.endOffset === 0)
      options.copies.checkEmpty(`node ${host.node.id}`, store as never)
    this.#streams = new StreamUser(host, options, {
      name: `node ${host.node.id}`,
      release: this.#release,
      store: store as unknown as Streaming,
      range: () => (store.historyStart === undefined ? undefined : [store.historyStart, store.offset]),
    })
    this.#remote = host.node.id <= clientCount ? new RemoteUser(host, options) : undefined
    this.#erasing = options.erases ? new ErasingUser(host, options, store as never) : undefined
    this.#entities = new EntityUser(host, options, store as never)
    this.#projection = new ProjectionUser(host, options, store as never)
    runJobs(host, options, store as never)
    void this.#follow()
  }

  /** Whether its process runs, so that clients can reach it. */
  get isCurrent(): boolean {
    return this.#host.isCurrent
  }

  /** Whether the history is being copied, which takes a commit for every {@link maxBatchBytes}. */
  get isCopying(): boolean {
    if (this.#host.node.isImpaired) return false
    return (
      this.#store.replicated().purge?.next !== undefined ||
      (this.#openRewrite ?? this.#unarchived) !== undefined
    )
  }

  /** What a subscriber or projection on this machine has yet to receive, or which rewrite or purge is open. */
  get missing(): string | undefined {
    const { disk, status, isImpaired } = this.#host.node
    if (isImpaired) return undefined
    const leader = this.#options.rollout.releaseOf(status?.leaderId)
    // A node cannot index the damaged part of its log.
    const own = disk.hasDamage
      ? undefined
      : (this.#streams.missing(leader) ??
        this.#erasing?.missing ??
        this.#projection.missing ??
        this.#openRewrite ??
        this.#unarchived)
    return own ?? this.#remote?.missing(leader)
  }

  get #openRewrite(): string | undefined {
    const isOpen = this.#store.replicated().history?.generations?.next !== undefined
    return isOpen ? `node ${this.#host.node.id} has an open rewrite` : undefined
  }

  get #unarchived(): string | undefined {
    const { offset = Infinity } = this.#store.parts.archiver?.status ?? {}
    return offset < this.#store.offset ? `node ${this.#host.node.id} has archived up to ${offset}` : undefined
  }

  status(): Promise<StoreStatus> {
    return this.#store.status()
  }

  logTimeMs(): number {
    return this.#store.replicated().last.now
  }

  explains(code: string): boolean {
    const { rollout, model, nodes, migration } = this.#options
    // The outages of a run are as long as its retention.
    if (code === 'STORE_ARCHIVE_OVERRUN') return true
    const differs = (id: NodeId): boolean =>
      rollout.releaseOf(id) !== this.#release || migration?.has(id) !== migration?.has(this.#host.node.id)
    if (code === 'STORE_UPGRADE_PENDING') return nodes().some(differs)
    return code === 'STORE_REWRITE_BLOCKED' && !model.isReadableBy(this.#release)
  }

  lastingProblems(): readonly string[] {
    return this.#options.jobs.state.problems
  }

  write(key: number, count: number): void {
    this.call(count > 1 ? 'fill' : this.#options.random.pick(this.#kinds), key)
  }

  /** Calls some command. `onOutcome` is called unless the process dies before. */
  callAny(key: number, onOutcome: () => void): void {
    this.call(this.#options.random.pick(this.#kinds), key, onOutcome)
  }

  call(kind: Kind, key: number, onOutcome: () => void = () => undefined): void {
    this.#host.enter(() => {
      this.#streams.step()
      this.#remote?.step()
      this.#erasing?.step()
      this.#entities.step()
      this.#projection.step()
      this.#stamp()
      // A failed snapshot is the node's to report.
      if (this.#options.rollout.needsSnapshot(this.#host.node)) this.#store.snapshot().catch(() => undefined)
      const command = this.#options.history.issue()
      this.openWrites += 1
      this.#attempt(kind, command, key).then(
        (answer) => this.#tell(onOutcome, () => this.#onAnswer(kind, command, key, answer)),
        (error: unknown) => this.#tell(onOutcome, () => this.#onError(kind, command, error)),
      )
    })
  }

  read(): void {
    this.#host.enter(() => {
      const { monitor, history } = this.#options
      const mustSee = history.knownEnd
      this.#store.barrier().then(
        (offset) => {
          if (!this.isCurrent) return
          monitor.reach.reads += 1
          void readAgain(this.#store, history, monitor)
          monitor.check(() =>
            check(
              offset >= mustSee,
              'reads see what was acknowledged',
              () => `node ${this.#host.node.id} shows ${offset} records, and ${mustSee} were known before`,
            ),
          )
        },
        () => {
          monitor.reach.readsRefused += 1
        },
      )
    })
  }

  #nextStampForm(): (typeof stampForms)[number] {
    const { migration, monitor } = this.#options
    const { node, clock } = this.#host
    if (migration === undefined) return 'absent'
    const isMigrated = migration.next({
      nodeId: node.id,
      isKnownVoter: () =>
        monitor.safety.committed.voters.some(({ directoryId }) => directoryId === node.directoryId),
      // A paused process restarts as soon as it resumes.
      restart: () => void clock.setTimer(0, () => node.restart()),
    })
    return isMigrated ? 'migrated' : 'unmigrated'
  }

  /** The model follows the log, so the outcome does not matter. */
  #stamp(): void {
    const { migration, random, monitor } = this.#options
    if (migration === undefined || !random.chance(0.3)) return
    const store = this.#store as unknown as StoreNode<ReturnType<typeof unmigratedStamps>>
    store.execute.stamp(migration.input()).catch((error: unknown) => {
      if (!(error instanceof StoreError))
        monitor.report(new Violation('every proposal has an outcome', String(error)))
    })
  }

  #onLoaded(): void {
    const [first] = this.#store.image.registers
    if (this.#release === 'older' && first !== undefined && first.key < 0)
      this.#options.monitor.reach.newerFieldsCarried += 1
  }

  #attempt(kind: Kind, { id }: IssuedCommand, key: number): Promise<number | Refusal> {
    const { attempt, image } = this.#store
    if (kind === 'swap') return attempt.swap({ id, key, expected: image.registers.get(key)?.id ?? 0 })
    if (kind === 'count') return attempt.count({ id, key: textOf(numberIn(this.#options.seed, key), 1_000) })
    if (kind === 'label') return attempt.label({ id, key: this.#options.rollout.labelKey })
    if (kind !== 'note') return attempt[kind]({ id, key })
    if (!('note' in attempt)) throw new Error('older programs have no notes')
    return attempt.note({ id, key })
  }

  /** The caller gets the result after all subscribers have seen the store's image. */
  #tell(onOutcome: () => void, outcome: () => void): void {
    this.#host.clock.setTimer(0, () => {
      this.openWrites -= 1
      this.#options.monitor.check(outcome)
      onOutcome()
    })
  }

  #onAnswer(kind: Kind, command: IssuedCommand, key: number, answer: number | Refusal): void {
    const { monitor, history } = this.#options
    const { reach } = monitor
    const isRefused = answer instanceof Refusal
    monitor.trace(this.#host.node.id, 'outcome', -1, -1, command.id, isRefused ? 'refused' : 'done')
    if (isRefused) {
      reach.commandsRefused += 1
      return history.notDone(command)
    }
    reach.commandsAnswered += 1
    reach.proposalsAcknowledged += 1
    history.acknowledged(command)
    if (kind === 'count') history.counted(command, key, answer)
  }

  #onError(kind: Kind, command: IssuedCommand, error: unknown): void {
    const { monitor, history } = this.#options
    const { reach } = monitor
    const code = error instanceof StoreError ? error.code : String(error)
    monitor.trace(this.#host.node.id, 'outcome', -1, -1, command.id, code)
    if (code === 'STORE_UPGRADE_PENDING')
      // Only the leader's own program can be too old for a note, and only that of a member for what `clear` writes.
      reach[kind === 'note' ? 'commandsAheadOfLeader' : 'commandsAheadOfMember'] += 1
    if (code === 'STORE_RESULT_PURGED') return history.acknowledged(command)
    if (notDone.has(code)) return history.notDone(command)
    if (code !== 'STORE_OUTCOME_UNKNOWN' && code !== 'STORE_FAILED')
      throw new Violation('every proposal has an outcome', `command ${command.id}: ${String(error)}`)
    reach.commandsUnknown += 1
  }

  async #follow(): Promise<void> {
    try {
      for await (const change of this.#store.changes({ after: 0 }))
        this.#options.monitor.check(() => this.#onChange(change))
    } catch (error) {
      // It reads the log when it is behind, and the disk may fail it.
      if (errorCode(error)?.startsWith('LOG_') !== true) throw error
    }
  }

  #onChange(change: StoreChange): void {
    const { offset, image } = change
    const hasOwnRecord = this.#options.committed.hasOwnRecord(this.#changedUntil, offset)
    const fits = this.#options.rollout.fitsRowsAfter(this.#release, this.#changedUntil)
    this.#changedUntil = offset
    const torn = [...image.cells].find(({ id }) => id !== image.last)
    check(
      torn === undefined,
      'a large transaction is atomic',
      () => `at ${offset} cell ${torn?.cell} is of ${torn?.id}, and the last change is ${image.last}`,
    )
    if (!isNewer(change)) return
    checkNotes(offset, change.image)
    // Programs leave out the records that they do not know, and the store's own.
    if (hasOwnRecord || !fits || !this.#options.model.isReadableBy(this.#release)) return
    const records = recordsOf(change)
    this.#options.history.onRecords(records, offset - records.length)
  }
}

function isNewer(change: StoreChange): change is NewerChange {
  return 'notes' in change.image
}

/** @throws Violation if what was folded cannot be read */
function recordsOf(change: NewerChange): readonly RecordOf<typeof everyRecord>[] {
  try {
    return (change.records ?? []) as readonly RecordOf<typeof everyRecord>[]
  } catch (error) {
    throw new Violation('a node stops only after a disk failure', String(error), { cause: error })
  }
}
