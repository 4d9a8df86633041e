/*
 * A log-structured merge tree with immutable versions.
 *
 * 1. A write makes a new `LayeredMap`: a tree of changes on the heap, over a `Base` of sorted files. An empty value is a tombstone.
 *    A read takes the newest entry of a key from the tree, the base's frozen layer, and the files from newest to oldest.
 * 2. A commit seals the committed version of each map. Its changes become the frozen layer of a new base, and later versions move
 *    to that base. The frozen layers and a checkpoint are written as one new file, a new manifest lists it, and the layers go.
 *    One commit runs at a time, and is repeated until it succeeds.
 * 3. A merge replaces adjacent files by one with the same contents. It drops replaced entries, earlier checkpoints, maps that are
 *    no longer used, and each tombstone whose key no older file has. The sizes of the files choose the merges, and all files are
 *    merged once a third of their bytes is obsolete.
 *
 * The manifest changes atomically and only after the files that it lists are durable, so a crash leaves the last commit. Earlier
 * versions keep reading the files that were replaced: see `HeldFiles`.
 */
import type { Cancel, Clock, Logger, Random } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import { StoreError } from '../errors.ts'
import { Retry, type RetryPolicy, type RetryPorts } from '../problems/retry.ts'
import type { BlockReader } from '../sorted-files/block-reader.ts'
import { DamagedError, type Files, type ReadAt } from '../sorted-files/files.ts'
import type { Manifest } from '../sorted-files/manifest.ts'
import { isWasteful, MergedEntries } from '../sorted-files/merge.ts'
import { compareKey, type Entry } from '../sorted-files/page.ts'
import { FileCursor, type FileLayout, type SortedFile } from '../sorted-files/sorted-file.ts'
import { SortedFiles, type SortedFilesOptions } from '../sorted-files/sorted-files.ts'
import { Base, type Version } from './base.ts'
import { PairEntries } from './cursors.ts'
import { type Bytes, endOfFields, keyIn, rangeOf, sectionAt } from './keys.ts'
import { type Health, LayeredMap, type Lineage } from './layered-map.ts'
import { entriesOf } from './run.ts'
import { unwritable } from './unwritable.ts'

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
const commitPolicy: Omit<RetryPolicy, 'code'> = {
  details: { task: 'table-commit' },
  what: 'cannot commit the disk tables',
  backoff: { minMs: 1_000, maxMs: 1_000 },
  afterMs: 0,
  isLoggedByLoop: true,
}
const mergePolicy: RetryPolicy = {
  code: 'STORE_MAINTENANCE_FAILED',
  details: { task: 'table-merge' },
  what: 'cannot merge the files of the disk tables',
  backoff: { minMs: 1_000, maxMs: 30_000 },
  steadyMs: 60_000,
  isLoggedByLoop: true,
}
/** Milliseconds after a commit before the next is made only to free space. */
export const reclaimAfterMs = 5_000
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
  readonly #mergeRetry: Retry
  #cancelMerge: Cancel | undefined
  #committed: Committed
  #version: Version
  #sealed: readonly Base[] = []
  #attempt = Promise.withResolvers<void>()
  #isClosed = false
  #unsavedBytes = 0
  #obsoleteBytes = 0
  #checkpointBytes = 0
  #committedAtMs = -Infinity

  /** @throws DamagedError */
  constructor(
    options: TableStackOptions,
    manifest: Manifest<Committed> = { files: [], state: { commit: 0, maps: [] } },
  ) {
    const { sections, health } = options
    this.#options = options
    this.#mergeRetry = new Retry(options, mergePolicy)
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
        keeps: (state, older) => keeps(sections, state, older),
        onChange: (isCommit) => this.#changed(isCommit),
        onError: (error) => (error instanceof DamagedError ? health.fail(error) : this.#mergeFailed(error)),
      },
      manifest,
    )
    this.#version = { files: this.#sorted.current }
    this.#sorted.startMerge()
  }

  /** The map whose sections start at `first`, as the last commit has it. */
  stored(first: number): LayeredMap {
    const { sections, health } = this.#options
    const end = sections.findLastIndex(({ map }) => map === first) + 1
    const lineage = this.#lineages.getOrInsertComputed(first, () => ({
      first,
      end,
      health,
      base: new Base(this.#version),
    }))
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
    this.#obsoleteBytes = maps.reduce((sum, { obsoleteBytes }) => sum + obsoleteBytes, 0)
    return this.writing === undefined && this.#unsavedBytes >= this.#limit
  }

  /** Whether a commit of the maps that were measured lets a merge free much space. Deletions are small, and may never fill the buffer. */
  get canReclaim(): boolean {
    // Freeing less space is not worth the syncs of a commit, or writing the checkpoint again.
    if (this.#obsoleteBytes < Math.max(this.#options.bufferBytes / 256, this.#checkpointBytes)) return false
    const layouts = this.#sorted.current.map(({ layout }) => layout)
    return isWasteful(layouts, this.#obsoleteBytes)
  }

  /** Whether a commit is due only to free space. See {@link canReclaim}. */
  get isReclaimDue(): boolean {
    const isRested = this.#options.clock.now() >= this.#committedAtMs + reclaimAfterMs
    return this.writing === undefined && isRested && this.canReclaim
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
   * Seals `maps` and writes them in the background until that succeeds. None may be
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
    assertInvariant(this.writing === undefined, 'a stack writes one commit at a time')
    const obsoleteBytes = maps.reduce((sum, map) => sum + map.obsoleteBytes, 0)
    this.#sealed = maps.map((map) => map.seal())
    this.#unsavedBytes = this.#obsoleteBytes = 0
    this.#committedAtMs = this.#options.clock.now()
    const state = { commit: this.#committed.commit + 1, maps: maps.map(({ lineage }) => lineage.first) }
    // They would keep the current files open indefinitely.
    for (const first of this.#lineages.keys()) if (!state.maps.includes(first)) this.#lineages.delete(first)
    return (this.writing = this.#write(state, checkpoint, obsoleteBytes))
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
    this.#cancelMerge?.()
    this.#mergeRetry.succeeded()
    await Promise.all([
      this.#sorted.stopMerging(new StoreError('STORE_CLOSED', 'the tables are closed')),
      this.stopRetrying(),
    ])
  }

  /** A checkpoint has all parts that are on the heap, and should cost no more than the changes do. */
  get #limit(): number {
    return Math.max(this.#options.bufferBytes, this.#checkpointBytes)
  }

  async #write(state: Committed, given: Checkpoint | undefined, obsoleteBytes: number): Promise<boolean> {
    const { health, onError } = this.#options
    const { signal } = this.#retries
    const policy = { ...commitPolicy, code: 'STORE_DISK_FULL' as RetryPolicy['code'] }
    using retry = new Retry(this.#options, policy)
    for (let checkpoint = given, isOver = false; ;) {
      const committed = { ...state, header: checkpoint?.header }
      let isCheckpointBroken = false
      try {
        const entries = new MergedEntries([
          new PairEntries(this.#pieces(state.commit, checkpoint, () => (isCheckpointBroken = true))),
          ...this.#sealed.flatMap(({ frozen }) => (frozen === undefined ? [] : [entriesOf(frozen)])),
        ])
        await this.#sorted.commit(committed, {
          entries,
          first: state.commit,
          last: state.commit,
          obsoleteBytes,
        })
        this.#committed = committed
        this.writeFailure = undefined
        isOver = true
      } catch (error) {
        // The `snapshot` of a fold is the user's code. The rows must reach the disk regardless.
        if (isCheckpointBroken) checkpoint = undefined
        // The directory is gone, for example.
        else if (error instanceof DamagedError) {
          this.writeFailure = health.fail(error)
          isOver = true
        } else {
          this.writeFailure = unwritable(error)
          isOver = signal.aborted
        }
        if (!(error instanceof DamagedError)) onError(unwritable(error))
      }
      const attempt = this.#attempt
      this.#attempt = Promise.withResolvers()
      if (isOver) this.writing = undefined
      attempt.resolve()
      if (isOver) return this.writeFailure === undefined
      if (isCheckpointBroken) continue
      policy.code = this.writeFailure!.code as RetryPolicy['code']
      await retry.wait(this.writeFailure, signal)
    }
  }

  *#pieces(
    commit: number,
    checkpoint: Checkpoint | undefined,
    onBroken: () => void,
  ): Generator<readonly [unknown, Bytes], void, undefined> {
    let number = 0
    let bytes = 0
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
  }

  /** Reports a failed merge, and retries it on a timer. An idle store has no next commit that would start it again. */
  #mergeFailed(cause: unknown): void {
    const error = unwritable(cause)
    this.#options.onError(error)
    if (this.#isClosed) return
    this.#cancelMerge?.()
    this.#cancelMerge = this.#options.clock.setTimer(this.#mergeRetry.failed(error), () =>
      this.#sorted.startMerge(),
    )
  }

  #changed(isCommit: boolean): void {
    const files = this.#sorted.current
    const newest = (this.#version.files.at(-1)?.layout.last ?? 0) + Number(isCommit)
    assertInvariant(files.at(-1)?.layout.last === newest, 'the newest file has the last commit')
    if (!isCommit) {
      this.#mergeRetry.succeeded()
      this.#version.files = files
      return
    }
    this.#version = { files }
    for (const base of this.#sealed) {
      base.version = this.#version
      base.frozen = undefined
    }
    this.#sealed = []
  }
}

function keeps(
  sections: readonly Section[],
  { commit, maps }: Committed,
  older: readonly SortedFile[],
): (entry: Entry) => boolean {
  const isKept = sections.map(({ map }) => maps.includes(map))
  const checkpoint = Buffer.from(keyIn(0, [commit]), 'latin1')
  const finders = older.map(finderIn)
  return (entry) => {
    const { bytes, keyStart, valueStart, end } = entry
    const section = sectionAt(bytes, keyStart)
    if (section === 0) return checkpoint.compare(bytes, keyStart, keyStart + checkpoint.length) === 0
    return isKept[section]! && (valueStart < end || finders.some((has) => has(entry)))
  }
}

/** Tells whether `file` has the key of an entry. The keys must ascend, so that most need no seek. */
function finderIn(file: SortedFile): (entry: Entry) => boolean {
  const cursor = new FileCursor(file)
  let isAtEntry: boolean | undefined
  return ({ bytes, keyStart, valueStart }) => {
    if (isAtEntry === undefined || (isAtEntry && compareKey(cursor, bytes, keyStart, valueStart) < 0))
      isAtEntry = cursor.seek(bytes.subarray(keyStart, valueStart))
    return isAtEntry && compareKey(cursor, bytes, keyStart, valueStart) === 0
  }
}
