import { encodeChunk, type Head } from '../format/documents.ts'
import { type BaseName, chunkName, singleName } from '../format/names.ts'
import { ifDamaged } from '../objects.ts'
import { pointIn } from './backlog.ts'
import type { WriterPorts } from './ports.ts'

/** Sends the backlog to one lineage, and keeps what this node knows of that lineage. Several nodes may do so at once. */
export class ChunkWriter {
  readonly lineage: string
  /** The latest head that this node knows. Undefined if the bucket has none, or before the first `refresh`. */
  head: Head | undefined
  bases: readonly BaseName[] = []
  readonly #ports: WriterPorts
  /** The head that this node has last read or written. */
  #stored: Head | undefined
  /** The names of bases that do not lead to the head. */
  #distrusted = new Set<string>()

  constructor(ports: WriterPorts, lineage: string) {
    this.#ports = ports
    this.lineage = lineage
  }

  /** Whether the chunks continue a base. */
  get hasBase(): boolean {
    return this.bases.some(({ run }) => run === this.head?.run.id)
  }

  /** The last offset that can be restored. */
  get restorable(): number {
    const { last, run } = this.head ?? {}
    return Math.max((this.hasBase ? last?.offset : run?.restorable) ?? 0, this.bases.at(-1)?.offset ?? 0)
  }

  /** Learns what other nodes have written. */
  async refresh(): Promise<void> {
    const { objects, backlog, logger } = this.#ports
    const onDamage = (err: Error): void =>
      logger.warn({ code: 'STORE_ARCHIVE_DAMAGED', err }, `${err.message}; replacing it`)
    this.#stored = await objects.head(this.lineage).catch(ifDamaged(onDamage))
    // Keep this node's head if the stored one is older: a delayed write may have put an old head back.
    const stored = this.#stored
    const own = this.head
    if (stored !== undefined && (backlog.sent(stored.last) || stored.last.offset >= (own?.last.offset ?? 0)))
      this.head = stored
    if (!this.hasBase) await this.refreshBases()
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
    this.head &&= { ...this.head, run: { ...this.head.run, restorable: 0 } }
  }

  /** Whether the backlog has every batch after the head. */
  continuesHead(): boolean {
    return this.head !== undefined && this.#ports.backlog.sent(this.head.last)
  }

  /** Whether the head is of another log, as after a rollback of the database. Call it after a barrier. */
  isForked(): boolean {
    const { start } = this.#ports.backlog
    const { offset = 0 } = this.head?.last ?? {}
    return !this.continuesHead() && offset > start.offset
  }

  /** Gives up the batches up to the last complete transaction. The base of the new run covers them. */
  beginRun(): void {
    const { backlog, random, retainMs, logger } = this.#ports
    if (backlog.boundary === undefined) return
    const last = pointIn(backlog.boundary)
    const before = this.head
    const { restorable } = this
    const sinceMs = Math.min(
      backlog.unsentSinceMs ?? last.timeMs,
      (this.hasBase ? undefined : before?.run.sinceMs) ?? Infinity,
    )
    this.head = {
      last,
      run: { id: Math.floor(random() * 2 ** 52), sinceMs, restorable },
      base: before?.base,
      retainMs,
    }
    backlog.sent(last)
    if (before !== undefined && before.last.offset < last.offset)
      logger.warn(
        { code: 'STORE_ARCHIVE_GAP', after: before.last.offset },
        `the archive lacks the batches after offset ${before.last.offset}, so it can be restored to no point between that one and the next base`,
      )
  }

  /** Sends what the backlog has now, and then the head. */
  async send(): Promise<void> {
    const { objects, backlog, retainMs } = this.#ports
    for (const { position } = backlog.last; ;) {
      // Check before each chunk: the last request may have taken minutes, in which a purge's grace period may
      // have ended.
      backlog.dropPurged()
      if (!this.continuesHead()) break
      const before = this.head!
      const batches = backlog.nextChunk()
      if (batches.length === 0 || batches[0]!.position > position) break
      const last = pointIn(batches.at(-1)!)
      const from = { run: before.run.id, fromOffset: before.last.offset, previousId: before.last.id }
      const chunk = chunkName(this.lineage, { ...last, ...from })
      await objects.put(chunk, encodeChunk({ previous: before.chunk, last, batches }))
      this.head = { ...before, last, chunk, retainMs }
    }
    const base = this.bases.at(-1)?.name
    if (this.head !== undefined && base !== undefined && this.head.base !== base)
      this.head = { ...this.head, base }
    const { head } = this
    if (head === undefined || head === this.#stored) return
    await objects.putJson(singleName('heads', this.lineage), head)
    this.#stored = head
  }
}
