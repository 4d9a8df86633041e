import { assertInvariant } from '@quorate/base/internal'
import { holds } from '../../../protocol/ancestry.ts'
import { encodeChunk, type Head, unknownHash } from '../format/documents.ts'
import { type BaseName, chunkName, singleName } from '../format/names.ts'
import { ifDamaged } from '../objects.ts'
import { withClock, withOverlap } from '../overlaps.ts'
import { pointIn } from './backlog.ts'
import type { WriterPorts } from './ports.ts'

/** Sends the backlog to one lineage, and keeps what this node knows of that lineage. Several nodes may do so at once. */
export class ChunkWriter {
  readonly lineage: string
  /** The latest head that this node knows. Undefined if the bucket has none, or before the first `refresh`. */
  head: Head | undefined
  bases: readonly BaseName[] = []
  /** The last head that was certainly this log's. */
  confirmed: Head | undefined
  /** A head that another writer has stored, and that may be another log's. */
  stranger: Head | undefined
  /** Set once another log is known to write to the lineage, to chunks of which one is that log's. Nothing is written afterwards. */
  rivals: readonly string[] | undefined
  /** The chunks that this node has written. */
  sentCount = 0
  /** The name of the last base that this node has written. Another one that is ahead of the chunks may be of another log. */
  ownBase: string | undefined
  /** Tells a lineage whose bases are gone from one that has had none yet. */
  hasLostBases = false
  readonly #ports: WriterPorts
  /** The head that this node has last read or written. */
  #stored: Head | undefined
  /** The names of bases that do not lead to the head. */
  #distrusted = new Set<string>()
  /** The last head that this node has found in its backlog, which may have dropped that batch since. */
  #recognized: Head | undefined

  constructor(ports: WriterPorts, lineage: string) {
    this.#ports = ports
    this.lineage = lineage
  }

  /** Whether the chunks continue a base. */
  get hasBase(): boolean {
    return this.bases.some(({ run }) => run === this.head?.run.id)
  }

  /** The last offset that can be restored, of whichever log. */
  get restorable(): number {
    return restorableFrom(this.head, this.bases)
  }

  /** The last offset of this log that can be restored. A head or a base that this node cannot find in its log may be another log's. */
  get ownRestorable(): number {
    const head = this.head !== undefined && this.#isOwn(this.head) ? this.head : this.confirmed
    const bases = this.bases.filter(
      ({ name, run, offset }) =>
        name === this.ownBase || (run === head?.run.id && offset <= head.last.offset),
    )
    return Math.min(this.restorable, restorableFrom(head, bases))
  }

  #isOwn(head: Head): boolean {
    const { backlog } = this.#ports
    const isSeen = [this.confirmed, this.#recognized].some((seen) => seen?.last.id === head.last.id)
    return isSeen || (holds(backlog.spans, head.last) ?? backlog.has(head.last))
  }

  /** Learns what other nodes have written. */
  async refresh(): Promise<void> {
    const { backlog } = this.#ports
    this.#stored = await this.#readHead()
    // Keep this node's head if the stored one is older: a delayed write may have put an old head back.
    const stored = this.#stored
    const own = this.head
    if (stored !== undefined && backlog.sent(stored.last)) this.head = this.#recognized = stored
    else if (stored !== undefined && stored.last.offset >= (own?.last.offset ?? 0)) this.head = stored
    if (!this.hasBase) await this.refreshBases()
  }

  /** Reads the head only to notice another writer. If that one is of this log, the next `send` replaces its head. */
  async look(): Promise<void> {
    const stored = await this.#readHead()
    if (stored?.last.id !== this.#stored?.last.id) this.#stored = stored
  }

  async #readHead(): Promise<Head | undefined> {
    const { objects, backlog, logger } = this.#ports
    const onDamage = (err: Error): void =>
      logger.warn({ code: 'STORE_ARCHIVE_DAMAGED', err }, `${err.message}; replacing it`)
    const stored = await objects.head(this.lineage).catch(ifDamaged(onDamage))
    if (stored !== undefined && stored.last.id !== this.#stored?.last.id && !backlog.has(stored.last))
      this.stranger = stored
    return stored
  }

  async refreshBases(): Promise<void> {
    const known = this.bases.at(-1)
    const bases = await this.#ports.objects.bases(this.lineage)
    // Retention deletes a base only if a later one exists, so something else has deleted this one.
    if (known !== undefined && bases.every(({ offset }) => offset < known.offset))
      this.distrustBases(`the object ${known.name}`)
    this.#distrusted = new Set(bases.map(({ name }) => name).filter((name) => this.#distrusted.has(name)))
    this.bases = bases.filter(({ name }) => !this.#distrusted.has(name))
  }

  /** Stops relying on the bases so far, so that a new one is due and shares nothing with them. */
  distrustBases(missing: string): void {
    const message = `the archive lacks ${missing}, so points before the next base may be lost; check what else deletes in the bucket`
    this.#ports.logger.warn({ code: 'STORE_ARCHIVE_DAMAGED' }, message)
    for (const { name } of this.bases) this.#distrusted.add(name)
    this.bases = []
    this.hasLostBases = true
    this.head &&= { ...this.head, run: { ...this.head.run, restorable: 0 } }
  }

  /** Whether the backlog has every batch after the head. */
  continuesHead(): boolean {
    if (this.head === undefined || !this.#ports.backlog.sent(this.head.last)) return false
    this.confirmed = this.head
    return true
  }

  /** Whether this node certainly lacks the last batch of `head`. After a barrier, such a head is another log's. */
  isUnknown({ last, run }: Head): boolean {
    const { backlog } = this.#ports
    const isHeld = holds(backlog.spans, last)
    if (isHeld !== undefined) return !isHeld
    // Without spans, as after a snapshot of release 0.8, only a head after the start of the backlog can be told.
    const { offset, position } = backlog.start
    // Positions are comparable only within a run, and the position of a loaded state is not known.
    const isLater = run.id === this.confirmed?.run.id && position > 0 && last.position > position
    return (last.offset > offset || (last.offset === offset && isLater)) && !backlog.has(last)
  }

  /** Gives up the batches up to the last complete transaction. The base of the new run covers them. */
  beginRun(): void {
    const { backlog, random, retainMs, logger } = this.#ports
    if (backlog.boundary === undefined) return
    const last = pointIn(backlog.boundary)
    const before = this.head
    const restorable = this.ownRestorable
    const sinceMs = Math.min(
      backlog.unsentSinceMs ?? last.timeMs,
      (this.hasBase ? undefined : before?.run.sinceMs) ?? Infinity,
    )
    this.head = {
      last,
      run: { id: Math.floor(random() * 2 ** 52), sinceMs, restorable },
      base: before?.base,
      retainMs,
      ...(before?.overlaps && { overlaps: before.overlaps }),
    }
    backlog.sent(last)
    assertInvariant(backlog.start.id === last.id, 'a run begins at the start of the backlog')
    if (before !== undefined && before.last.offset < last.offset)
      logger.warn(
        { code: 'STORE_ARCHIVE_GAP', after: before.last.offset },
        `the archive lacks the batches after offset ${before.last.offset}, so it can be restored to no point between that one and the next base`,
      )
  }

  /**
   * Ends the run at the head, unless this process has shown that its definition replays the run to the archived state. The new run needs
   * a base, and the head says so to every later leader.
   */
  endRunIfReplayDiffers(): void {
    const { backlog, node, random, clock, logger } = this.#ports
    const { head } = this
    if (head === undefined || !this.hasBase || !this.continuesHead()) return
    const { hash, offset } = backlog.start
    const differs = hash !== head.last.hash && hash !== unknownHash && head.last.hash !== unknownHash
    // A snapshot holds what earlier code has computed, so equal hashes say nothing about the batches before it.
    const isUntested = node.engine.derivesState && backlog.loadedOffset > this.bases.at(-1)!.offset
    if (!differs && !isUntested) return
    const run = {
      id: Math.floor(random() * 2 ** 52),
      sinceMs: clock.wallTime(),
      restorable: differs ? 0 : this.ownRestorable,
    }
    this.head = { ...head, last: pointIn(backlog.start), run }
    if (differs)
      logger.warn(
        { code: 'STORE_STATE_DIVERGED', offset },
        `this definition computes another state at offset ${offset} than the archive has; taking a base. Restore earlier points with the earlier definition`,
      )
  }

  /** Sends what the backlog has now, and then the head. */
  async send(): Promise<void> {
    const { objects, backlog, retainMs, clock } = this.#ports
    if (this.rivals !== undefined) return
    for (const { position } = backlog.last; ;) {
      // Check before each chunk: the last request may have taken minutes, in which a purge's grace period may
      // have ended.
      backlog.dropPurged()
      if (!this.continuesHead()) break
      const before = this.head!
      const batches = backlog.nextChunk()
      if (batches.length === 0 || batches[0]!.position > position) break
      const last = pointIn(batches.at(-1)!)
      assertInvariant(before.last.id === backlog.start.id, 'a chunk continues the head')
      assertInvariant(last.offset >= before.last.offset, 'the offsets of a run never go back')
      const from = { run: before.run.id, fromOffset: before.last.offset, batchId: last.id }
      const chunk = chunkName(this.lineage, { ...last, ...from })
      await objects.put(chunk, encodeChunk({ previous: before.chunk, last, batches }))
      this.head = batches.reduce<Head>(
        (head, { timeMs }, index) => withOverlap(head, batches[index - 1] ?? before.last, timeMs),
        { ...before, last, chunk, retainMs },
      )
      this.confirmed = this.head
      this.sentCount += 1
    }
    const base = this.bases.at(-1)?.name
    if (this.head !== undefined && base !== undefined && this.head.base !== base)
      this.head = { ...this.head, base }
    this.head &&= withClock(this.head, clock.wallTime(), this.bases[0]?.timeMs ?? 0)
    const { head } = this
    if (head === undefined || head === this.#stored) return
    // Without conditional writes, only this read keeps another log's head from being replaced unseen.
    await this.#readHead()
    await objects.putJson(singleName('heads', this.lineage), head)
    this.#stored = head
  }
}

function restorableFrom(head: Head | undefined, bases: readonly BaseName[]): number {
  const hasBase = bases.some(({ run }) => run === head?.run.id)
  return Math.max((hasBase ? head?.last.offset : head?.run.restorable) ?? 0, bases.at(-1)?.offset ?? 0)
}
