import { errorCode, type Offset, type SnapshotInfo, type Snapshots, systemClock } from '@quorate/base'
import { type Log, LogError } from '@quorate/log'
import { readPreamble } from '@quorate/raft/internal'
import type { Definition, Image, RecordOf } from '../../schema/definition/parts.ts'
import type { Engine } from '../../state-machine/engine.ts'
import { StoreError } from '../../errors.ts'
import { pastChanges } from '../../node/watch/past-changes.ts'
import type { OrderedBatch } from '../../protocol/ordering.ts'
import { readRaftLog } from '../../backends/raft/read-raft-log.ts'
import { Replica } from '../../node/replica/replica.ts'
import { temporaryTables } from '../open/temporary-tables.ts'
import { recordsInSnapshot } from './snapshot-records.ts'

/** A record in a node's log. */
export interface StoredRecord<D extends Definition> {
  /** The offset of its batch in the Raft log. */
  readonly position: Offset
  /** When the leader wrote it, in milliseconds since 1970. */
  readonly timeMs: number
  readonly record: RecordOf<D>
}

/** The files of a stopped node. */
export interface StoppedStore<D extends Definition> extends AsyncDisposable {
  /** False if only snapshots were opened. */
  readonly hasLog: boolean
  /** Oldest first. Empty if only a log was opened. */
  readonly snapshots: readonly SnapshotInfo[]
  /**
   * The records of the log in order, including uncommitted ones. Types that only a newer definition knows are skipped.
   * It holds one transaction in memory at a time.
   *
   * @throws LOG_CORRUPT, LOG_DAMAGED, after yielding everything before the damage
   */
  records(): AsyncIterable<StoredRecord<D>>
  /** The rows of a snapshot, each as a record. @throws STORE_SNAPSHOT_INVALID, LOG_SNAPSHOT_CORRUPT, LOG_SNAPSHOT_NOT_FOUND */
  snapshotRecords(snapshot: SnapshotInfo): AsyncIterable<RecordOf<D>>
  /**
   * The image built from the latest intact snapshot and the log after it.
   *
   * @throws STORE_SNAPSHOT_MISSING: the log is compacted and no intact snapshot covers its start
   */
  image(): Promise<{ readonly image: Image<D>; readonly offset: number }>
  /** Idempotent. */
  close(): Promise<void>
}

/** Options of {@link StoppedFiles}. */
export interface StoppedFilesOptions<D extends Definition> {
  readonly engine: Engine<D>
  readonly log: Log | undefined
  readonly snapshots: Snapshots | undefined
  readonly release: () => Promise<void>
}

/** Reads a node's log and snapshots, whichever exist. */
export class StoppedFiles<D extends Definition> implements StoppedStore<D> {
  readonly #options: StoppedFilesOptions<D>

  constructor(options: StoppedFilesOptions<D>) {
    this.#options = options
  }

  get hasLog(): boolean {
    return this.#options.log !== undefined
  }

  get snapshots(): readonly SnapshotInfo[] {
    return this.#options.snapshots?.all ?? []
  }

  async *records(): AsyncGenerator<StoredRecord<D>, void, undefined> {
    const { engine } = this.#options
    for await (const { position, now, records } of pastChanges(this.batchesFrom(0)))
      for (const record of engine.recordsOf(records)) yield { position, timeMs: now, record }
    this.assertIntact()
  }

  /** @throws LOG_DAMAGED */
  assertIntact(): void {
    const { log } = this.#options
    if (log?.recovery.state !== 'damaged') return
    const what = log.recovery.findings.map(({ detail }) => detail).join('; ')
    throw new LogError('LOG_DAMAGED', `the log is damaged: ${what}`)
  }

  async *snapshotRecords(snapshot: SnapshotInfo): AsyncGenerator<RecordOf<D>, void, undefined> {
    const { engine, snapshots } = this.#options
    if (snapshots === undefined) return
    const { body } = await readPreamble(snapshots.contents(snapshot))
    for await (const records of recordsInSnapshot(body)) yield* engine.recordsOf(records)
  }

  async image(): Promise<{ readonly image: Image<D>; readonly offset: number }> {
    const { state } = (await this.replayed()).folded
    return { image: this.#options.engine.imageOf(state), offset: state.offset }
  }

  /** The latest intact snapshot, and the log after it. */
  async replayed(): Promise<Replica> {
    const { engine } = this.#options
    const ignore = (): void => undefined
    const replica = new Replica({ engine, clock: systemClock, onStep: ignore, onLoaded: ignore })
    await using tables = await temporaryTables(engine)
    replica.keepOnDisk(tables.create)
    const start = await this.#load(replica)
    for await (const batches of this.batchesFrom(start)) {
      replica.apply(batches)
      await replica.spill()
    }
    return replica
  }

  close(): Promise<void> {
    return this.#options.release()
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** Loads the newest intact snapshot. @returns the offset at which the log continues */
  async #load(replica: Replica): Promise<Offset> {
    const { log, snapshots } = this.#options
    let cause: unknown
    for (const snapshot of this.snapshots.toReversed()) {
      if (snapshots === undefined || snapshot.endOffset < (log?.startOffset ?? 0)) break
      try {
        const { body } = await readPreamble(snapshots.contents(snapshot))
        await replica.load(body)
        return snapshot.endOffset
      } catch (error) {
        cause ??= error
      }
    }
    if (log?.startOffset === 0) return 0
    const message = 'no intact snapshot covers the records before the start of the log'
    throw new StoreError('STORE_SNAPSHOT_MISSING', message, {}, { cause })
  }

  async *batchesFrom(start: Offset): AsyncGenerator<readonly OrderedBatch[], void, undefined> {
    const { log } = this.#options
    if (log !== undefined) yield* readRaftLog(untilDamage(log), start, log.endOffset)
  }
}

/** A read that hits damage returns nothing, so read single batches to get those before it. */
function untilDamage(log: Log): Pick<Log, 'startOffset' | 'read'> {
  return {
    startOffset: log.startOffset,
    read: async (from, options) => {
      try {
        return await log.read(from, options)
      } catch (error) {
        if (errorCode(error) === 'LOG_CORRUPT') return log.read(from, { maxBytes: 0 })
        throw error
      }
    },
  }
}
