import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { zstdCompressSync } from 'node:zlib'
import { type Clock, type Offset, silentLogger } from '@quorate/base'
import { type ArchiveSource, describeArchive, restoreStore, StoreError } from '@quorate/store'
import { Archiver, engineOf, nodeOf, parseBaseName } from '@quorate/store/internal'
import { ByteWriter } from '@quorate/store/internal-testing'
import { check, Violation } from '../checks/violation.ts'
import type { ApplicationOptions } from '../cluster/application.ts'
import { gapWarnings, type State } from '../fork/restore-outcome.ts'
import { bucketOf, SimulatedBucket } from '../machine/bucket.ts'
import type { CommittedChange } from './committed-changes.ts'
import { personalRowsOf } from './copies.ts'
import type { ErasureModel } from './erasure-model.ts'
import { everyRecord } from './ledger.ts'
import type { StampMigration } from './stamps.ts'

/** The bucket at a time when it had every write. */
interface Frozen {
  readonly objects: Map<string, Uint8Array>
  /** Every base that it has had. */
  readonly bases: readonly string[]
  readonly atMs: number
}

/** Choices that a test makes instead of the seed. */
export interface ForcedArchive {
  readonly retainMs?: number
  /** The oldest retained point is restored, beside the random ones. */
  readonly restoresOldest?: boolean
}

const engine = engineOf(everyRecord)
const rule = 'an archive restores every point that it has promised'
/** Each opens two real stores. */
const restores = 3

/** A restored store completes its pending migration when it opens. */
export function migrated(state: State): State {
  if (!engine.migrations.arePending(state)) return state
  const leading = { now: 0, up: () => 0, random: () => 0, memories: new Map(), others: [] }
  const request = { command: '.migrate', input: new Uint8Array() }
  return migrated(engine.decide(state, request, leading, new ByteWriter()).state)
}

/** Archives the stores of a cluster to one faulty bucket, and compares restores with the serial model. */
export class Archives {
  readonly #options: ApplicationOptions
  /** The offsets after which a node has warned of a gap. */
  readonly #reportedGaps = new Set<Offset>()
  readonly #erasures: ErasureModel
  readonly #migration: StampMigration | undefined
  readonly #forced: ForcedArchive
  readonly #bucket: SimulatedBucket
  readonly #retainMs: number
  readonly #baseIntervalMs: number
  readonly #changes: CommittedChange[] = []
  #frozen: Frozen | undefined

  constructor(
    options: ApplicationOptions,
    erasures: ErasureModel,
    migration: StampMigration | undefined,
    forced: ForcedArchive = {},
  ) {
    const { random, monitor } = options
    this.#options = options
    this.#erasures = erasures
    this.#migration = migration
    this.#forced = forced
    this.#bucket = new SimulatedBucket(random, () => monitor.nowMs)
    this.#retainMs = forced.retainMs ?? random.pick([40_000, 120_000, 86_400_000])
    this.#baseIntervalMs = random.pick([8_000, 30_000])
  }

  /** Whether the bucket has ever had a base. */
  get hasBase(): boolean {
    return this.#everStoredBases.length > 0
  }

  /** The archiver of one process. Its wall clock is right, because retention relies on that. */
  archiverOf(own: Clock, node: ConstructorParameters<typeof Archiver>[0]['node']): Archiver {
    const { random, monitor } = this.#options
    const clock = { now: () => own.now(), setTimer: own.setTimer.bind(own), wallTime: () => this.#wallMs }
    const warn = (fields: object, message?: string): void => {
      if ('after' in fields) {
        monitor.reach.archiveGaps += 1
        this.#reportedGaps.add(fields.after as Offset)
      }
      if ('code' in fields && fields.code === 'STORE_ARCHIVE_DAMAGED')
        monitor.report(new Violation(rule, `${message}`))
    }
    return new Archiver({
      bucket: this.#bucket.on(own),
      node,
      clock,
      random,
      logger: { ...silentLogger, warn },
      compress: (contents) => zstdCompressSync(contents),
      retainDays: this.#retainMs / 86_400_000,
      baseIntervalMs: this.#baseIntervalMs,
      maxBacklogBytes: random.pick([100_000, 33_554_432, 33_554_432]),
      segmentBytes: 8_000,
    })
  }

  onCommitted(change: CommittedChange): void {
    if (change.records.length > 0) this.#changes.push(change)
  }

  heal(): void {
    this.#bucket.hasFaults = false
    this.#options.monitor.reach.bucketFaults += this.#bucket.faults
  }

  /** The cluster has converged. A later loss of the majority would change the history. */
  freeze(): void {
    this.#frozen = {
      objects: new Map(this.#bucket.objects),
      bases: this.#everStoredBases,
      atMs: this.#wallMs,
    }
  }

  /** Restores some points on the real disk. @throws Violation */
  async restore(): Promise<void> {
    if (this.#frozen === undefined) return
    const { random, monitor } = this.#options
    const bucket = bucketOf(this.#frozen.objects, async (request) => request())
    const lineages = await describeArchive({ bucket })
    check(lineages.length === 1, rule, () => `the bucket has ${lineages.length} lineages`)
    const { bases, end } = lineages[0]!
    const expired = this.#frozen.bases.filter((name) => !this.#frozen!.objects.has(name))
    monitor.reach.basesExpired += expired.length
    const points = this.#changes
      .map(({ offset, records }) => offset + records.length)
      .filter((offset) => offset <= end.offset)
    const kept = points.filter((offset) => offset >= bases[0]!.offset)
    await this.#restore({ bucket }, end.offset, end.offset)
    if (kept.length < points.length)
      await this.#restore({ bucket, until: points[0]! }, points[0]!, end.offset)
    if (this.#forced.restoresOldest === true)
      await this.#restore({ bucket, until: kept[0]! }, kept[0]!, end.offset)
    for (let count = 1; count < restores; count++) {
      const [until, erasures] = [random.pick(kept), random.pick(['undo', 'repeat'] as const)]
      await this.#restore({ bucket, until, erasures }, until, end.offset)
    }
  }

  get #everStoredBases(): string[] {
    return [...this.#bucket.everStored].filter((name) => name.startsWith('bases/'))
  }

  get #wallMs(): number {
    return Math.floor(1_700_000_000_000 + this.#options.monitor.nowMs)
  }

  async #restore(source: ArchiveSource, offset: Offset, end: Offset): Promise<void> {
    const root = await mkdtemp(join(tmpdir(), 'quorate-sim-'))
    const what = `a restore to offset ${offset}`
    const { logger, checkNone } = gapWarnings(rule)
    try {
      await using restored = nodeOf(
        await restoreStore(everyRecord, source, { path: root, logger }),
        'the simulator',
      )
      checkNone()
      const changes = this.#changes.filter((change) => change.offset < offset)
      const folded = changes.reduce((state, { bytes }) => engine.fold(state, bytes, { now: 0 }), engine.empty)
      const model = migrated(folded)
      this.#migration?.checkRows(what, offset, restored.image)
      if (this.#options.monitor.reach.migrationSteps > 0)
        this.#options.monitor.reach[
          model === folded ? 'restoresAfterMigration' : 'restoresBeforeMigration'
        ] += 1
      const [expected, found] = [model, restored.replicated().state].map((state) =>
        Buffer.concat([...engine.snapshot(state)].slice(1)),
      )
      check(expected!.equals(found!), rule, () => `${what} has other rows than the model`)
      const { historyStart: after } = restored
      if (after !== undefined && after <= offset) {
        const erasedUntil = source.erasures === 'repeat' ? end : offset
        this.#erasures.checkState(
          what,
          after,
          offset,
          await personalRowsOf(restored as never, after),
          erasedUntil,
        )
      }
      this.#options.monitor.reach.pointsRestored += 1
    } catch (error) {
      if (!(error instanceof StoreError)) throw error
      if (source.until === undefined || !this.#explains(error))
        throw new Violation(rule, `${what}: ${error.message}`)
    } finally {
      await rm(root, { recursive: true })
    }
  }

  /**
   * A point may be missing before the first base of a run, and before the last base that precedes the period of retention. A base
   * whose chunks were never sent also ends a gap, which the next run reports.
   */
  #explains({ code, details }: StoreError): boolean {
    const bases = this.#frozen!.bases.map((name) => parseBaseName(name)!)
    const hasExpired = (takenAtMs: number): boolean =>
      details['offset'] === undefined && takenAtMs <= this.#frozen!.atMs - this.#retainMs
    const isFirstOfRun = ({ run, offset }: (typeof bases)[number]): boolean =>
      !bases.some((other) => other.run === run && other.offset < offset)
    const next = bases.filter(({ offset }) => offset === details['resumesAt'])
    const last = details['offset'] as Offset
    // A warning names the offset of the head, and the chunks may go further if a write of the head was lost.
    const isReported = [...this.#reportedGaps].some(
      (after) => after <= last && !bases.some(({ offset }) => after < offset && offset <= last),
    )
    return (
      code === 'STORE_ARCHIVE_GAP' &&
      next.some((base) => isReported || isFirstOfRun(base) || hasExpired(base.takenAtMs))
    )
  }
}
