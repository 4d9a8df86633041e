import { type Clock, silentLogger, sleep } from '@quorate/base'
import { type SeededRandom, seededRandom } from '@quorate/base/testing'
import { openMemorySnapshots } from '@quorate/log/memory'
import { memoryLog } from '@quorate/raft/testing'
import { type Archiver, engineOf, localOrdering, StoreNode } from '@quorate/store/internal'
import { Violation } from '../checks/violation.ts'
import type { ApplicationOptions } from '../cluster/application.ts'
import { ForkedArchive } from '../fork/forked-archive.ts'
import { NodeClock } from '../machine/node-clock.ts'
import { migrated } from './archives.ts'
import { indexPlaceOf, scratchPlaceOf, tablePlaceOf } from './index-disk.ts'
import { everyRecord } from './ledger.ts'

const limits = {
  maxPendingCommands: 100,
  maxBatchBytes: 4_096,
  maxSteps: 100,
  maxBytes: 65_536,
  maxStateBytes: 65_536,
}

/** Takes the place of `Archives` in most runs that have none. A run that may lose its majority has no single log to compare. */
export function directoryCopyIn(options: ApplicationOptions): DirectoryCopy | undefined {
  const random = seededRandom(options.seed + 0xc0b1)
  // The seed of a cluster is one more than that of its run.
  return (options.seed - 1) % 5 !== 0 && random.chance(0.9) ? new DirectoryCopy(options, random) : undefined
}

/**
 * Copies the committed log at a random moment, and opens it as a store of one process with the same archive. The quorum never hears
 * from that store; a copy that keeps the identity of a voter is the subject of `copyDirectory`.
 */
export class DirectoryCopy {
  readonly #options: ApplicationOptions
  readonly #random: SeededRandom
  readonly #archive: ForkedArchive
  readonly #clock: Clock
  #changesLeft: number
  #isTaken = false

  /** @param afterChanges - the committed changes that precede the copy, at least */
  constructor(options: ApplicationOptions, random: SeededRandom, afterChanges: number = random.upTo(400)) {
    const { time, monitor } = options
    this.#options = options
    this.#random = random
    this.#clock = new NodeClock(time, { rate: 1, wallOffsetMs: 0 })
    this.#changesLeft = afterChanges
    this.#archive = new ForkedArchive({
      time,
      random,
      reach: monitor.reach,
      report: (violation) => monitor.report(violation),
      definition: everyRecord,
      opened: migrated,
    })
  }

  archiverOf(...process: Parameters<ForkedArchive['archiverOf']>): Archiver {
    return this.#archive.archiverOf(...process)
  }

  onCommitted(): void {
    this.#changesLeft -= 1
    if (this.#isTaken || this.#changesLeft > 0 || !this.#archive.hasLineage) return
    this.#isTaken = true
    // The copy of an idle store has the same head as its original.
    this.#clock.setTimer(
      this.#random.between(0, 3_000),
      () => void this.#run().catch((error) => this.#fail(error)),
    )
  }

  heal(): void {
    this.#changesLeft = 0
    this.#archive.heal()
  }

  /** The cluster has converged. */
  freeze(): void {
    this.#archive.settle()
  }

  restore(): Promise<void> {
    return this.#archive.check()
  }

  async #run(): Promise<void> {
    const { monitor } = this.#options
    const random = this.#random
    const clock = this.#clock
    const archive = this.#archive
    const log = memoryLog()
    // A real copy keeps its positions, which the marks of a purge and the names of chunks contain. A local log begins at 0 and has no
    // holes, so the batches also cover the offsets of Raft's own records.
    const batches = archive.original.log.map(({ bytes: payload, position }, index, all) => {
      const baseOffset = index === 0 ? 0 : position
      const count = (all[index + 1]?.position ?? position + 1) - baseOffset
      return { baseOffset, count, epoch: 1, attributes: 0, timestampMs: 0, payload }
    })
    monitor.trace(0, 'fault', -1, -1, batches.length, 'the store is copied')
    await log.write({ batches })
    await sleep(clock, random.pick([0, 0, 5_000]))
    archive.onCopied()
    const host = { node: { disk: {} }, clock }
    const store: StoreNode<typeof everyRecord> = new StoreNode({
      engine: engineOf(everyRecord),
      ordering: localOrdering({ log, snapshots: await openMemorySnapshots(), clock }),
      archiver: archive.archiverOf(clock, () => store, archive.copy),
      indexPlace: indexPlaceOf(host, random, monitor.reach),
      tablePlace: tablePlaceOf(host, random, monitor.reach),
      scratchPlace: scratchPlaceOf(host, random),
      clock,
      random,
      logger: silentLogger,
      commandTimeoutMs: 60_000,
      limits,
    })
    await store.open()
    void store.failed.then((error) => this.#fail(error))
    const pauseMs = random.pick([500, 5_000])
    for (let id = 1; id <= 20; id++) {
      await sleep(clock, random.between(0, pauseMs))
      await store.execute.mark({ id: -id, key: random.upTo(8) })
      archive.onDiverged()
    }
  }

  #fail(error: unknown): void {
    const what = `the copy: ${String(error)}`
    this.#options.monitor.report(
      new Violation('a node stops only after a disk failure', what, { cause: error }),
    )
  }
}
