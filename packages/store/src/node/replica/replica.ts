import { type Clock, sleep } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import type { DiskState } from '../../disk-tables/disk-state.ts'
import type { SavedTable } from '../../disk-tables/stored-layout.ts'
import {
  type Announcement,
  type Answered,
  type Batch,
  type BatchId,
  type DecodedBatch,
  noBatch,
  readBatch,
} from '../../protocol/batch-codec.ts'
import { copyResult, detachResult } from '../../state-machine/commands/result.ts'
import { restoreIncomplete } from '../../client/calls/node-errors.ts'
import type { Folded } from './folded.ts'
import { recordedSchemaId, storedSchemaIn, withAnnouncements } from '../../protocol/announcements.ts'
import { Sessions } from './sessions.ts'
import type { State } from '../../state-machine/image/state.ts'
import type { Machine } from '../../state-machine/machine.ts'
import { StoreError } from '../../errors.ts'
import { type HistoryState, withMark, withReplacement } from '../../protocol/history/history-state.ts'
import { type PurgeState, withPurgeMark } from '../../protocol/history/purge-state.ts'
import { purgedAnswer } from '../../protocol/history/rejection.ts'
import type { OrderedBatch } from '../../protocol/ordering.ts'
import { readReplicated, type Replicated, ReplicatedReader, writeReplicated } from './snapshot.ts'
import { type BatchSpan, extend, isCounted, type Spans } from '../../protocol/ancestry.ts'
import { lineageOf } from '../../state-machine/system/lineage-command.ts'
import { LastImport } from './last-import.ts'

/** A step from one state to the next. */
export interface Step {
  readonly state: State
  /** What was folded, batch by batch. */
  readonly records: readonly Uint8Array[]
}

/** The callbacks of a replica. */
export interface ReplicaOptions {
  readonly engine: Machine
  readonly clock: Clock
  /** Called with every step, before any caller gets its result. */
  readonly onStep: (step: Step) => void
  /** Called with the state after each change, and the bytes of its records. Unlike steps, these are the same on every node. */
  readonly onChange?: (state: State, bytes: number) => void
  /** Called after each batch. */
  readonly onBatch?: (batch: Batch, ordered: OrderedBatch) => void
  /** Called when a snapshot took the place of everything. */
  readonly onLoaded: (state: State) => void
}

/** A committed batch that this node executed. */
export interface OwnBatch {
  /** Absent if the transaction continues in the next batch. */
  readonly executed:
    | {
        readonly state: State
        readonly answered: readonly Answered[]
        readonly announced: readonly Announcement[]
      }
    | undefined
  /** Sends the responses. Call it after the state is published. */
  readonly settle: () => void
}

/** The members of the leader's `CommandExecutor` that a replica calls. */
interface BatchWriter {
  ordered(id: BatchId): OwnBatch | undefined
  restart(folded: Folded): void
}

interface Replacement {
  readonly reader: ReplicatedReader
  readonly disk: DiskState | undefined
  bytes: number
}

/** A snapshot holds the parts of an unfinished replacement. Above this many bytes they are dropped, and snapshots wait for its end. */
const maxKeptReplacementBytes = 16_777_216

/**
 * The committed state on one node: the fold of the committed batches.
 *
 * The leader folded its own batches when it executed them, and reuses that state when they are committed.
 */
export class Replica {
  readonly #options: ReplicaOptions
  #sessions = new Sessions<Uint8Array>()
  #unfinished: Uint8Array[] = []
  /** Has read what is unfinished, if that takes the place of everything. */
  #replacement: Replacement | undefined
  #disk: DiskState | undefined
  #newDisk: (() => DiskState) | undefined
  #folded: Folded
  #history: HistoryState | undefined
  #purge: PurgeState | undefined
  #spans: BatchSpan[] = []
  readonly lastImport: LastImport = new LastImport()
  #executor: BatchWriter | undefined
  #isReplaying = false

  constructor(options: ReplicaOptions) {
    this.#options = options
    this.#folded = { state: options.engine.empty, last: { id: noBatch, now: 0 }, memberSchemas: new Map() }
  }

  get folded(): Folded {
    return this.#folded
  }

  /** Undefined unless the store has permanent history, or is getting it. */
  get history(): HistoryState | undefined {
    return this.#history
  }

  /** Undefined until the first purge. */
  get purge(): PurgeState | undefined {
    return this.#purge
  }

  /** The batches of the log; none unless the store has a lineage. The array grows until a snapshot replaces it. */
  get spans(): Spans {
    return this.#spans
  }

  /** No multi-batch transaction is in progress. */
  get isBetweenChanges(): boolean {
    return this.#unfinished.length === 0 && this.#replacement === undefined
  }

  /** False in the middle of a large replacement. */
  get canSnapshot(): boolean {
    return (this.#replacement?.bytes ?? 0) <= maxKeptReplacementBytes
  }

  /** Has the disk tables of the state, if there are any. */
  get disk(): DiskState | undefined {
    return this.#disk
  }

  /** Why the disk tables cannot be written, if they cannot. */
  get writeFailure(): StoreError | undefined {
    return (this.#replacement?.disk ?? this.#disk)?.stack.writeFailure
  }

  /** See `Follower.ready`. */
  ready(): Promise<void> | undefined {
    return (this.#replacement?.disk ?? this.#disk)?.stack.ready()
  }

  /** Keeps the disk tables in what `create` returns for each new line of states. Call it before anything is applied. */
  keepOnDisk(create: (() => DiskState) | undefined): void {
    this.#newDisk = create
    this.#disk = create?.()
    this.#folded = { ...this.#folded, state: this.#disk?.empty ?? this.#folded.state }
  }

  /** For a replica without checkpoints, after `apply`. See `DiskState.spill`. */
  async spill(): Promise<void> {
    await this.#disk?.spill(this.#folded.state.images)
    await this.#replacement?.disk?.spill(this.#replacement.reader.images)
  }

  /** Whether the log ends in the middle of a snapshot that was to fill an empty store. */
  get isPartlyRestored(): boolean {
    // After a restart from a snapshot only the bytes tell: those of a snapshot start with 0, and those of records never do.
    const isReplacing = this.#replacement !== undefined || this.#unfinished[0]?.[0] === 0
    return (isReplacing || this.#history?.phase === 'copying') && this.#folded.state.offset === 0
  }

  /** Everything that a snapshot holds. Its `sessions` and `spans` keep changing. */
  get replicated(): Replicated {
    return {
      ...this.#folded,
      sessions: this.#sessions,
      unfinished: this.#unfinished,
      history: this.#history,
      purge: this.#purge,
      spans: this.#spans,
    }
  }

  get sessions(): Sessions<Uint8Array> {
    return this.#sessions
  }

  /** Sets the executor that may have written the next batches; `undefined` if this node does not lead. */
  setExecutor(executor: BatchWriter | undefined): void {
    this.#executor = executor
  }

  get lacksIndexes(): boolean {
    return this.#options.engine.indexes.areMissing(this.#folded.state)
  }

  /** Postpones the indexes of the following batches and snapshots until {@link endReplay}. */
  beginReplay(): void {
    this.#isReplaying = true
    this.#folded = { ...this.#folded, state: this.#options.engine.indexes.postpone(this.#folded.state) }
  }

  /** Builds the postponed indexes. Batches may be applied meanwhile. */
  async endReplay(): Promise<void> {
    this.#isReplaying = false
    // Each round indexes what was folded during the previous one. Longer turns ensure that the rounds end under any load.
    for (let stepsPerTurn = 1; this.lacksIndexes; stepsPerTurn *= 2)
      await this.#perform(this.#options.engine.indexes.buildAll(this.#folded.state), stepsPerTurn)
  }

  /** Folds committed batches. @throws StoreError, which stops the node */
  apply(batches: readonly OrderedBatch[]): DecodedBatch[] {
    const decoded: DecodedBatch[] = []
    const records: Uint8Array[] = []
    const settle: (() => void)[] = []
    for (const ordered of batches) {
      const batch = read(ordered.bytes)
      decoded.push({ position: ordered.position, bytes: ordered.bytes, decoded: batch })
      const before = this.#folded.state
      const own = this.#fold(batch, records)
      if (this.#spans.length > 0 || isCounted(batch.id)) this.#remember(batch, before)
      this.#takeMark(batch, ordered.position)
      this.#options.onBatch?.(batch, ordered)
      if (own !== undefined) settle.push(own)
    }
    if (records.length > 0) this.#options.onStep({ state: this.#folded.state, records })
    for (const answer of settle) answer()
    return decoded
  }

  /** See `Follower.snapshot`. @throws STORE_RESTORE_INCOMPLETE unless {@link canSnapshot} */
  snapshot(): AsyncIterable<Uint8Array> {
    if (!this.canSnapshot) throw restoreIncomplete()
    return writeReplicated(this.#options.engine, this.replicated)
  }

  /** See `Follower.load`. @throws STORE_SNAPSHOT_INVALID */
  async load(contents: AsyncIterable<Uint8Array>): Promise<void> {
    const { engine, clock } = this.#options
    const disk = this.#newDisk?.()
    await this.#install(readReplicated(engine, contents, clock, disk), disk)
  }

  /** Loads the checkpoint in the last commit of `disk`. @throws STORE_TABLE_DAMAGED */
  async resume(disk: DiskState, tables: readonly (SavedTable | undefined)[]): Promise<void> {
    const { engine, clock } = this.#options
    const attach = (read: Replicated): Replicated => ({ ...read, state: disk.attach(read.state, tables) })
    await this.#install(readReplicated(engine, disk.stack.pieces(), clock).then(attach), disk)
  }

  async #install(reading: Promise<Replicated>, disk: DiskState | undefined): Promise<void> {
    const { engine } = this.#options
    const replicated = await reading.catch(async (error: unknown) => {
      await disk?.discard()
      throw error
    })
    await this.#perform(engine.indexes.buildForFolds(replicated.state))
    if (!this.#isReplaying) await this.#perform(engine.indexes.buildAll(replicated.state))
    this.#take(replicated, disk)
    this.#options.onLoaded(this.#folded.state)
  }

  async #perform(steps: Iterable<void>, stepsPerTurn = 1): Promise<void> {
    let count = 0
    for (const _ of steps) if (++count % stepsPerTurn === 0) await sleep(this.#options.clock, 0)
  }

  /** @returns a callback for when the state is visible, if this node wrote the batch */
  #fold(batch: Batch, steps: Uint8Array[]): (() => void) | undefined {
    const { state, last, memberSchemas } = this.#folded
    if (batch.previous !== last.id) throw replaced(state.offset)
    const own = this.#executor?.ordered(batch.id)
    // A change whose end never came is as if it had not begun.
    if (!batch.continues) this.#unfinished = []
    if (!batch.continues) this.#dropReplacement()
    if (batch.replaces === true) this.#replace(batch, steps)
    else if (batch.isContinued) {
      this.#unfinished = [...this.#unfinished, batch.records]
      this.#folded = { state, last: batch, memberSchemas }
    } else {
      const records =
        this.#unfinished.length === 0 ? batch.records : Buffer.concat([...this.#unfinished, batch.records])
      this.#unfinished = []
      steps.push(records)
      this.#folded = {
        state: own?.executed?.state ?? this.#foldRecords(records, batch),
        last: { id: batch.id, now: batch.now },
        memberSchemas: withAnnouncements(memberSchemas, own?.executed?.announced ?? batch.announced),
      }
      assertInvariant(this.#folded.state.offset >= state.offset, 'a batch does not decrease the offset')
      this.#options.onChange?.(this.#folded.state, records.length)
      this.#keepAnswers(own?.executed?.answered ?? batch.answered, own?.executed === undefined)
    }
    if (own === undefined) this.#executor?.restart(this.#folded)
    return own?.settle
  }

  #remember(batch: Batch, before: State): void {
    const { state } = this.#folded
    if (this.#spans.length === 0 && lineageOf(state) === undefined) return
    // The spans of a replacement come with its state, and end at that offset.
    extend(this.#spans, batch, (batch.replaces === true ? state : before).offset)
  }

  #takeMark({ id, now, history: given }: Batch, position: number): void {
    if (given?.mark === undefined) return
    const before = { history: withMark(this.#history, given, { id, position, now }), purge: this.#purge }
    ;({ history: this.#history, purge: this.#purge } = withPurgeMark(before, given.mark, position, now))
    this.lastImport.take(given.mark)
    if (given.mark.kind === 'purge') this.#sessions.replaceAnswers(purgedAnswer)
  }

  /** Takes a part of another store's snapshot; with the last one, that is what there is. */
  #replace(batch: Batch, steps: Uint8Array[]): void {
    const { engine, onLoaded } = this.#options
    const parts = this.#replacement === undefined ? [...this.#unfinished, batch.records] : [batch.records]
    if (this.#replacement === undefined) {
      const disk = this.#newDisk?.()
      this.#replacement = { reader: new ReplicatedReader(engine, { empty: disk?.empty }), disk, bytes: 0 }
    }
    const { reader, disk } = this.#replacement
    for (const part of parts) {
      reader.add(part)
      this.#replacement.bytes += part.length
    }
    const last = { id: batch.id, now: batch.now }
    const { state, memberSchemas } = this.#folded
    if (batch.isContinued) {
      disk?.offer(reader.images)
      this.#unfinished = this.canSnapshot ? [...this.#unfinished, batch.records] : []
      this.#folded = { state, last, memberSchemas }
      return
    }
    // Which nodes there are is another matter there.
    const replacement = reader.finish()
    this.#replacement = undefined
    const schema = {
      nodeId: recordedSchemaId,
      outline: replacement.memberSchemas.get(recordedSchemaId) ?? '',
    }
    const history = withReplacement(this.#history, replacement.history)
    this.#take(
      {
        ...replacement,
        history,
        purge: this.#purge,
        last,
        memberSchemas: withAnnouncements(memberSchemas, [schema]),
      },
      disk,
    )
    steps.length = 0
    onLoaded(this.#folded.state)
  }

  #foldRecords(records: Uint8Array, batch: Batch): State {
    const { engine } = this.#options
    const { state, memberSchemas } = this.#folded
    try {
      return engine.fold(state, records, batch)
    } catch (error) {
      const recorded = storedSchemaIn(withAnnouncements(memberSchemas, batch.announced))
      throw engine.schema.explain(recorded, error, [records, state.offset])
    }
  }

  #take(
    { state, last, memberSchemas, sessions, unfinished, history, purge, spans = [] }: Replicated,
    disk: DiskState | undefined,
  ): void {
    void this.#disk?.discard()
    this.#disk = disk
    this.#purge = purge
    this.#spans = spans.map((span) => Object.assign({}, span))
    this.#history = history
    this.lastImport.forget()
    this.#folded = { state, last, memberSchemas }
    this.#sessions = sessions
    this.#unfinished = [...unfinished]
    this.#dropReplacement()
  }

  #dropReplacement(): void {
    void this.#replacement?.disk?.discard()
    this.#replacement = undefined
  }

  /** @param areViews - of their batch, which they would keep in memory */
  #keepAnswers(answered: readonly Answered[], areViews: boolean): void {
    const { offset } = this.#folded.state
    for (const { session, sequence, acknowledged, answer } of answered) {
      // Only the leader that executed it stops. A failure during a replay would keep the log from ever opening again.
      assertInvariant(
        areViews || this.#sessions.recall(session, sequence).kind !== 'answered',
        'an executed command has no stored result yet',
      )
      this.#sessions.keep(
        session,
        sequence,
        acknowledged,
        areViews ? copyResult(answer) : answer,
        offset,
        detachResult,
      )
    }
  }
}

function read(bytes: Uint8Array): Batch {
  try {
    return readBatch(bytes)
  } catch (cause) {
    const message = `a batch of the log cannot be read: ${(cause as Error).message}`
    throw new StoreError('STORE_RECORD_UNREADABLE', message, {}, { cause })
  }
}

function replaced(offset: number): StoreError {
  const message =
    `the batch after record ${offset} does not continue the log of this node: ` +
    'the history was replaced, for example by a database failover to a lagging replica'
  return new StoreError('STORE_HISTORY_REPLACED', message, { offset })
}
