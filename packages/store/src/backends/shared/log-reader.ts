import { afterOthers, raceSignal } from '@quorate/base/internal'
import { StoreError } from '../../errors.ts'
import { attachSpans, detachSpans } from '../../protocol/detached-spans.ts'
import type { Follower, OrderedBatch } from '../../protocol/ordering.ts'
import { encodeEntry, type EntryContent, type Leader, maxHeartbeatBytes } from './entry-codec.ts'
import { contentOf, entryOf, positionOf, readPage } from './log-pages.ts'
import { Rounds } from './rounds.ts'
import type { EntryName, LogEntry, PagedSharedLog, SharedLog, StoredSnapshot } from './shared-log.ts'

/** Dependencies of a {@link LogReader}. */
export interface LogReaderOptions {
  readonly log: SharedLog | PagedSharedLog
  readonly follower: Follower
  /** Called for every entry, before its batches are applied. */
  readonly onEntry: (name: EntryName, content: EntryContent) => void
  /** Called when `last` or `leader` may have changed, after the batches were applied. */
  readonly onMoved: () => void
  /** Called on a fatal error, before the caller receives it. */
  readonly onFailure: (error: Error) => void
  /** Stops the reader. */
  readonly signal: AbortSignal
}

type ResumePoint = { readonly sharedLog: 1 } & Pick<
  LogReader,
  'last' | 'leader' | 'snapshotBytes' | 'bytesSinceSnapshot'
>

/** Maximum size of a stored snapshot piece. It is fixed so that nodes that save the same snapshot write the same pieces. */
const maxPieceBytes = 131_072

/** Applies the entries of a shared log in order, exactly once, and detects a replaced history. */
export class LogReader {
  readonly #options: LogReaderOptions
  readonly #rounds = new Rounds(() => this.#round())
  /** The last entry that was read. Each entry gets a new object. */
  last: EntryName = { number: 0, id: 0 }
  /** The leader as of `last`. */
  leader: Leader | undefined
  /** Size of the last snapshot that this node saved or loaded, and of the entries after it. */
  snapshotBytes = 0
  bytesSinceSnapshot = 0
  /** Why the last attempt to catch up failed, until one succeeds. */
  failure: Error | undefined
  #isLoading = false
  /** This node has deleted the heartbeats before this entry. */
  #heartbeatsFrom = 1

  constructor(options: LogReaderOptions) {
    this.#options = options
  }

  get canSnapshot(): boolean {
    return this.#options.follower.canSnapshot?.() !== false
  }

  /** The entry that the follower's state corresponds to. Undefined while a snapshot is loading. */
  get applied(): EntryName | undefined {
    return this.#isLoading ? undefined : this.last
  }

  /** See `Ordering.resumePoint`. */
  get resumePoint(): string | undefined {
    const { applied, leader, snapshotBytes, bytesSinceSnapshot } = this
    if (applied === undefined || applied.number === 0) return undefined
    const point: ResumePoint = { sharedLog: 1, last: applied, leader, snapshotBytes, bytesSinceSnapshot }
    return JSON.stringify(point)
  }

  /** Resumes the follower's checkpoint or loads the newest snapshot, and applies the entries after it. @throws what the log throws, and STORE_SNAPSHOT_INVALID */
  async start(): Promise<void> {
    if (!(await this.#resume()) && (await this.#options.log.newestSnapshot()) !== undefined)
      await this.#loadNewest()
    await this.catchUp()
  }

  /**
   * Resolves when every entry appended before the call is applied.
   *
   * @throws what the log throws, STORE_HISTORY_REPLACED, STORE_SNAPSHOT_MISSING, and what the follower throws
   */
  catchUp(): Promise<void> {
    return this.#rounds.run()
  }

  /** Applies the next entries and skips those already applied. @throws STORE_HISTORY_REPLACED, what the follower throws */
  take(entries: readonly LogEntry[]): void {
    this.#options.signal.throwIfAborted()
    try {
      this.#take(entries)
    } catch (error) {
      throw this.#failed(error)
    }
  }

  /** Saves a snapshot of the applied state. @returns when it is durable */
  async makeSnapshot(): Promise<void> {
    const { log, follower } = this.#options
    const older = (await log.newestSnapshot())?.at.number ?? 0
    const { last, leader } = this
    if (older >= last.number) return
    const pieces = follower.snapshot()
    this.bytesSinceSnapshot = 0
    this.snapshotBytes = 0
    await log.saveSnapshot(last, this.#stored(leader, pieces))
    // One interval of log is retained, so that a node with little lag needs no snapshot.
    // A page starts at the entry before the first that is wanted.
    const retained = entryOf(follower.retainFrom?.() ?? Infinity) - 1
    await log.deleteBefore(Math.max(0, Math.min(older, retained)))
    if (retained < older) {
      await log.deleteHeartbeats?.(this.#heartbeatsFrom, older, maxHeartbeatBytes)
      this.#heartbeatsFrom = Math.max(1, older)
    }
    follower.snapshotMade()
  }

  /** Deletes the entries up to `number`, which a snapshot must cover. @returns false if the follower retains one of them */
  async deleteThrough(number: number): Promise<boolean> {
    const { log, follower } = this.#options
    if (entryOf(follower.retainFrom?.() ?? Infinity) <= number) return false
    await log.deleteBefore(number + 1)
    return true
  }

  /** @returns whether the follower has resumed a checkpoint whose last entry the log still has */
  async #resume(): Promise<boolean> {
    const { log, follower } = this.#options
    const text = await follower.resume?.(async (point) => {
      const { sharedLog, last } = (point.startsWith('{') ? JSON.parse(point) : {}) as Partial<ResumePoint>
      if (sharedLog !== 1 || last === undefined) return false
      const [known] = (await readPage(log, last.number)).entries
      return known?.number === last.number && known.id === last.id
    })
    if (text === undefined) return false
    const { sharedLog: _, ...point } = JSON.parse(text) as ResumePoint
    Object.assign(this, point)
    return true
  }

  #take(entries: readonly LogEntry[]): void {
    const before = this.last
    const batches: OrderedBatch[] = []
    for (const { number, id, bytes } of entries) {
      if (number <= this.last.number) continue
      const content = contentOf(bytes)
      if (number !== this.last.number + 1 || content.previous !== this.last.id) throw replaced(this.last)
      this.last = { number, id }
      this.leader = content.leader ?? this.leader
      // Empty entries also take time to replay.
      this.bytesSinceSnapshot += bytes.length + 256
      this.#options.onEntry(this.last, content)
      for (const [index, batch] of content.batches.entries())
        batches.push({ position: positionOf(number, index), bytes: batch })
    }
    if (batches.length > 0) this.#options.follower.apply(batches)
    if (this.last !== before) this.#options.onMoved()
  }

  async #round(): Promise<void> {
    try {
      await this.#readToEnd()
      this.failure = undefined
    } catch (error) {
      this.failure = error as Error
      throw error
    }
  }

  async #readToEnd(): Promise<void> {
    const { follower, signal } = this.#options
    for (;;) {
      for (let pause = follower.ready?.(); pause !== undefined; pause = follower.ready?.())
        await raceSignal(pause, signal)
      const { last } = this
      const page = await readPage(this.#options.log, last.number)
      const [known, ...entries] = page.entries
      if (known === undefined || (known.number === last.number && known.id !== last.id))
        throw this.#failed(replaced(last))
      if (known.number === last.number) {
        const gap = entries.findIndex(({ number }, index) => number !== last.number + 1 + index)
        this.take(gap < 0 ? entries : entries.slice(0, gap))
        if (gap < 0 && !page.hasMore) return
        // Heartbeats are deleted only before a snapshot.
        await (gap >= 0 && this.last.number === last.number + gap ? this.#loadNewest() : afterOthers())
        // The last applied entry was compacted, unless this node has advanced in the meantime.
      } else if (this.last === last) await this.#loadNewest()
    }
  }

  async #loadNewest(): Promise<void> {
    for (let failed: StoredSnapshot | undefined; ;) {
      const snapshot = await this.#options.log.newestSnapshot()
      if (snapshot === undefined || snapshot.at.number <= this.last.number)
        throw this.#failed(missing(this.last))
      try {
        return await this.#load(snapshot)
      } catch (error) {
        // A snapshot ends early if a newer one replaces it during the read.
        if (failed?.at.number === snapshot.at.number)
          throw error instanceof StoreError ? this.#failed(error) : error
        failed = snapshot
      }
    }
  }

  async #load({ at, pieces }: StoredSnapshot): Promise<void> {
    const { last } = this
    // Set first, so that the response to an earlier append cannot be applied during the load.
    this.last = at
    this.leader = undefined
    this.#isLoading = true
    try {
      this.#options.onMoved()
      const rest = pieces[Symbol.asyncIterator]()
      const head = await rest.next()
      if (head.done === true)
        throw new StoreError('STORE_SNAPSHOT_INVALID', `the snapshot at entry ${at.number} is empty`)
      this.snapshotBytes = 0
      const { leader, batches } = contentOf(head.value)
      const [spans] = batches
      const contents = this.#counted({ [Symbol.asyncIterator]: () => rest })
      await this.#options.follower.load(spans === undefined ? contents : attachSpans(contents, spans))
      this.bytesSinceSnapshot = 0
      this.leader = leader
      this.#options.onMoved()
    } catch (error) {
      this.last = last
      throw error
    } finally {
      this.#isLoading = false
    }
  }

  #failed(error: unknown): Error {
    this.#options.onFailure(error as Error)
    return error as Error
  }

  /** Begins with an entry that has the leader. The spans take the place of its batch. */
  async *#stored(
    leader: Leader | undefined,
    pieces: AsyncIterable<Uint8Array>,
  ): AsyncGenerator<Uint8Array, void, undefined> {
    const entryWith = (spans?: Uint8Array): Uint8Array =>
      encodeEntry({ previous: 0, leader, batches: spans === undefined ? [] : [spans] })
    let isFirst = true
    for await (const piece of pieces) {
      const { head, spans } = isFirst ? detachSpans(piece) : { head: piece }
      if (isFirst) yield entryWith(spans)
      isFirst = false
      yield* this.#counted([head])
    }
    if (isFirst) yield entryWith()
  }

  async *#counted(
    pieces: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
  ): AsyncGenerator<Uint8Array, void, undefined> {
    for await (const piece of pieces) {
      this.snapshotBytes += piece.length
      yield piece.subarray(0, maxPieceBytes)
      for (let from = maxPieceBytes; from < piece.length; from += maxPieceBytes)
        yield piece.subarray(from, from + maxPieceBytes)
    }
  }
}

function replaced({ number }: EntryName): StoreError {
  const message =
    `log entry ${number} is missing or differs from the one this node applied: the history was replaced, for example by a ` +
    'failover to a lagging replica or a restore. Stop all processes, call advanceStore so that no offset is used again, and ' +
    'reopen the store. With permanent history and an indexPath, reopening is enough'
  return new StoreError('STORE_HISTORY_REPLACED', message, { number })
}

function missing({ number }: EntryName): StoreError {
  const message = `the log entries after ${number} were deleted and no snapshot covers them; restore the store from a backup`
  return new StoreError('STORE_SNAPSHOT_MISSING', message, { number })
}
