import { type Clock, errorCode, type Logger, type Random } from '@quorate/base'
import { StoreError } from '../errors.ts'
import type { BlockReader } from '../sorted-files/block-reader.ts'
import { DamagedError, type Files, type ReadAt } from '../sorted-files/files.ts'
import type { Manifest } from '../sorted-files/manifest.ts'
import type { Entry } from '../sorted-files/page.ts'
import type { FileLayout } from '../sorted-files/sorted-file.ts'
import { SortedFiles, type SortedFilesOptions } from '../sorted-files/sorted-files.ts'
import { Base, type Version } from './base.ts'
import { PairEntries } from './cursors.ts'
import { type Bytes, endOfFields, keyIn, rangeOf, sectionAt } from './keys.ts'
import { type Health, LayeredMap, type Lineage } from './layered-map.ts'
import { Retry, type RetryPolicy, type RetryPorts } from '../problems/retry.ts'

/** One kind of key. */
export interface Section {
  /** The first section of its map. */
  readonly map: number
  /** The filters know its keys by this many fields. @default all */
  readonly filteredFields?: number
}

/** What a commit stores beside the changes of the maps. */
export interface Checkpoint {
  /** A JSON value. */
  readonly header: unknown
  /** It is called again if the write is repeated. */
  pieces(): Iterable<Uint8Array>
}

/** The state in the manifest of a stack. */
export interface Committed {
  readonly commit: number
  /** The first sections of the maps that it has. Merges drop the entries of others. */
  readonly maps: readonly number[]
  /** Absent if the commit has no checkpoint. */
  readonly header?: unknown
}

/** Dependencies of a {@link TableStack}. */
export interface TableStackOptions extends Pick<RetryPorts, 'problems'> {
  /** Its own. */
  readonly files: Files
  /** The same, for the writes of merges. */
  readonly mergeFiles: Files
  readonly hold: (layout: FileLayout) => ReadAt
  readonly cache: BlockReader
  readonly firstToMerge?: SortedFilesOptions<Committed>['firstToMerge']
  /** By number. Section 0 holds the checkpoints. */
  readonly sections: readonly Section[]
  /** The heap bytes of changes from which a commit is due. */
  readonly bufferBytes: number
  readonly health: Health
  readonly clock: Clock
  readonly random: Random
  readonly logger: Logger
  /** A write or a merge has failed, and will be repeated. */
  readonly onError: (error: StoreError) => void
}

/** Every insertion looks at the filter of each file. */
const targetFiles = 6
const policy: RetryPolicy = {
  code: 'STORE_DISK_FULL',
  details: { task: 'table-commit' },
  what: 'cannot commit the disk tables',
  backoff: { minMs: 1_000, maxMs: 1_000 },
  afterMs: 0,
  isLoggedByLoop: true,
}
/** While writes fail, a leader refuses commands. This much more room lets it apply those that it has accepted, and serve reads. */
const roomWhileFailing = 4

/** The maps of one line of states, in one stack of sorted files. A commit writes the changes of all of them as one file. */
export class TableStack {
  /** Why the last attempt to commit has failed, until one succeeds. */
  writeFailure: StoreError | undefined
  /** Resolves when the commit in progress has succeeded, or has been abandoned. */
  writing: Promise<boolean> | undefined
  readonly #options: TableStackOptions
  readonly #sorted: SortedFiles<Committed>
  readonly #retries = new AbortController()
  readonly #lineages = new Map<number, Lineage>()
  #committed: Committed
  #version: Version
  #sealed: readonly Base[] = []
  #attempt = Promise.withResolvers<void>()
  #isClosed = false
  #unsavedBytes = 0
  #checkpointBytes = 0

  /** @throws DamagedError */
  constructor(
    options: TableStackOptions,
    manifest: Manifest<Committed> = { files: [], state: { commit: 0, maps: [] } },
  ) {
    const { sections, health, onError } = options
    this.#options = options
    this.#committed = manifest.state
    this.#sorted = new SortedFiles(
      {
        ...options,
        prefixBytes: 0,
        targetFiles,
        filteredEnd: ({ bytes, keyStart, valueStart }) => {
          const count = sections[sectionAt(bytes, keyStart)]!.filteredFields
          return count === undefined ? valueStart : endOfFields(bytes, keyStart, valueStart, count)
        },
        keeps: (state, hasOldest) => keeps(sections, state, hasOldest),
        onChange: (isCommit) => this.#changed(isCommit),
        onError: (error) => (error instanceof DamagedError ? health.fail(error) : onError(unwritable(error))),
      },
      manifest,
    )
    this.#version = { files: this.#sorted.current }
  }

  /** The map whose sections start at `first`, as the last commit has it. */
  stored(first: number): LayeredMap {
    const { sections, health } = this.#options
    const end = sections.findLastIndex(({ map }) => map === first) + 1
    const lineage = this.#lineages.get(first) ?? { first, end, health, base: new Base(this.#version) }
    this.#lineages.set(first, lineage)
    return new LayeredMap(lineage, lineage.base)
  }

  /** The same map without entries. */
  empty(first: number): LayeredMap {
    const stored = this.stored(first)
    const isNew = this.#committed.commit === 0 && this.writing === undefined
    return isNew ? stored : new LayeredMap(stored.lineage, new Base({ files: [] }))
  }

  /** The pieces of the last commit's checkpoint. @throws STORE_TABLE_DAMAGED */
  *pieces(): Generator<Uint8Array, void, undefined> {
    for (const { bytes, valueStart, end } of this.stored(0).scan(
      rangeOf(0, { prefix: [this.#committed.commit] }),
    )) {
      this.#checkpointBytes += end - valueStart
      yield bytes.subarray(valueStart, end)
    }
  }

  /** Takes note of the latest maps. @returns whether a commit is due */
  measure(maps: readonly LayeredMap[]): boolean {
    this.#unsavedBytes = maps.reduce((sum, { unsavedBytes }) => sum + unsavedBytes, 0)
    return this.writing === undefined && this.#unsavedBytes >= this.#limit
  }

  /** Whether the maps that were measured have as many changes as may wait for a commit. */
  get isFull(): boolean {
    return this.#unsavedBytes >= (this.writeFailure === undefined ? 1 : roomWhileFailing) * this.#limit
  }

  /** Resolves when the next attempt to write a commit has ended. */
  get attempted(): Promise<void> {
    return this.#attempt.promise
  }

  /** Backpressure: undefined if the caller may write more to the maps that were measured. Otherwise it asks again afterwards. */
  ready(): Promise<void> | undefined {
    return this.writing !== undefined && this.isFull ? this.#attempt.promise : undefined
  }

  /**
   * Seals `maps`, which are in the order of their sections, and writes them in the background until that succeeds. None may be
   * {@link writing}.
   *
   * @returns true when they are durable; false if the commit was abandoned
   * @throws STORE_TABLE_DAMAGED
   */
  commit(maps: readonly LayeredMap[], checkpoint?: Checkpoint): Promise<boolean> {
    const { failure } = this.#options.health
    if (failure !== undefined) throw failure
    // After an abandoned commit, the files lack what its bases have.
    if (this.#isClosed || this.#sealed.length > 0) return Promise.resolve(false)
    this.#sealed = maps.map((map) => map.seal())
    this.#unsavedBytes = 0
    const state = { commit: this.#committed.commit + 1, maps: maps.map(({ lineage }) => lineage.first) }
    // They would keep the current files open indefinitely.
    for (const first of this.#lineages.keys()) if (!state.maps.includes(first)) this.#lineages.delete(first)
    return (this.writing = this.#write(state, checkpoint))
  }

  /** Removes from the files what the last commit has deleted or replaced. @throws STORE_TABLE_DAMAGED, STORE_DISK_FULL */
  async compact(): Promise<void> {
    await this.#sorted.mergeAll().catch((error: unknown) => {
      if (error instanceof DamagedError) throw this.#options.health.fail(error)
      throw error instanceof StoreError ? error : unwritable(error)
    })
  }

  /** From now on a commit that fails is abandoned. Resolves when none is in progress. */
  async stopRetrying(): Promise<void> {
    this.#retries.abort()
    await this.writing
  }

  /** Abandons the merges, and waits for the commit in progress without repeating it. The maps stay readable. */
  async close(): Promise<void> {
    this.#isClosed = true
    await Promise.all([
      this.#sorted.stopMerging(new StoreError('STORE_CLOSED', 'the tables are closed')),
      this.stopRetrying(),
    ])
  }

  /** A checkpoint has all parts that are on the heap, and should cost no more than the changes do. */
  get #limit(): number {
    return Math.max(this.#options.bufferBytes, this.#checkpointBytes)
  }

  async #write(state: Committed, given: Checkpoint | undefined): Promise<boolean> {
    const { health, onError } = this.#options
    const { signal } = this.#retries
    using retry = new Retry(this.#options, policy)
    for (let checkpoint = given, isOver = false; ;) {
      const committed = { ...state, header: checkpoint?.header }
      let isCheckpointBroken = false
      try {
        const entries = new PairEntries(
          this.#pairs(state.commit, checkpoint, () => (isCheckpointBroken = true)),
        )
        await this.#sorted.commit(committed, { entries, first: state.commit, last: state.commit })
        ;[this.#committed, this.writeFailure, isOver] = [committed, undefined, true]
      } catch (error) {
        // The `snapshot` of a fold is the user's code. The rows must reach the disk regardless.
        if (isCheckpointBroken) checkpoint = undefined
        // The directory is gone, for example.
        else if (error instanceof DamagedError) [this.writeFailure, isOver] = [health.fail(error), true]
        else [this.writeFailure, isOver] = [unwritable(error), signal.aborted]
        if (!(error instanceof DamagedError)) onError(unwritable(error))
      }
      const attempt = this.#attempt
      this.#attempt = Promise.withResolvers()
      if (isOver) this.writing = undefined
      attempt.resolve()
      if (isOver) return this.writeFailure === undefined
      if (!isCheckpointBroken) await retry.wait(this.writeFailure, signal)
    }
  }

  *#pairs(
    commit: number,
    checkpoint: Checkpoint | undefined,
    onBroken: () => void,
  ): Generator<readonly [unknown, Bytes], void, undefined> {
    let [number, bytes] = [0, 0]
    try {
      for (const piece of checkpoint?.pieces() ?? []) {
        bytes += piece.length
        yield [
          keyIn(0, [commit, number++]),
          Buffer.from(piece.buffer, piece.byteOffset, piece.length).toString('latin1'),
        ]
      }
    } catch (error) {
      onBroken()
      throw error
    }
    this.#checkpointBytes = bytes
    for (const { frozen } of this.#sealed) if (frozen !== undefined) yield* frozen.entries()
  }

  #changed(isCommit: boolean): void {
    const files = this.#sorted.current
    if (!isCommit) return void (this.#version.files = files)
    this.#version = { files }
    for (const base of this.#sealed) [base.version, base.frozen] = [this.#version, undefined]
    this.#sealed = []
  }
}

function keeps(
  sections: readonly Section[],
  { commit, maps }: Committed,
  hasOldest: boolean,
): (entry: Entry) => boolean {
  const isKept = sections.map(({ map }) => maps.includes(map))
  const checkpoint = Buffer.from(keyIn(0, [commit]), 'latin1')
  return ({ bytes, keyStart, valueStart, end }) => {
    const section = sectionAt(bytes, keyStart)
    if (section === 0) return checkpoint.compare(bytes, keyStart, keyStart + checkpoint.length) === 0
    return isKept[section]! && (valueStart < end || !hasOldest)
  }
}

function unwritable(cause: unknown): StoreError {
  const message = `cannot write the files of the tables: ${(cause as Error).message}. Nothing is lost. Enlarge or repair the disk`
  return new StoreError('STORE_DISK_FULL', message, { reason: errorCode(cause) }, { cause })
}
