import type { Trouble } from '../../problems/problem.ts'
import type { Lineage } from '../../state-machine/system/lineage-command.ts'
import { ifDamaged } from '../objects.ts'
import { erasureDeadlineMs, retentionIntervalMs, whyBaseIsDue } from '../planner.ts'
import { missingFrom } from './audit.ts'
import { BaseWriter, erasedSince } from './base-writer.ts'
import type { ChunkWriter } from './chunk-writer.ts'
import type { WriterPorts } from './ports.ts'
import { expire, expireRelatives } from './retention.ts'
import { VerifiedSegments } from './verified-segments.ts'

const auditIntervalMs = 15_000

/** The slow work on one lineage, which runs beside the chunks: bases, audits and retention. */
export class Upkeep {
  readonly #ports: WriterPorts
  readonly #chunks: ChunkWriter
  readonly #lineage: Lineage
  readonly #verified: VerifiedSegments
  readonly #writer: BaseWriter
  #expiredAtMs = -Infinity
  #audited = { atMs: -Infinity, wholeAtMs: -Infinity, offset: 0 }
  #verifiedSinceMs: number
  /** By the name of each base but the oldest: see `Manifest.erasedAtMs`. */
  #erasedAtMs = new Map<string, number | undefined>()

  constructor(ports: WriterPorts, chunks: ChunkWriter, lineage: Lineage) {
    this.#ports = ports
    this.#chunks = chunks
    this.#lineage = lineage
    this.#verified = new VerifiedSegments(ports)
    this.#verifiedSinceMs = ports.clock.now()
    this.#writer = new BaseWriter(ports, chunks, this.#verified)
  }

  /** Reports erased data that may still be in the bucket after its deadline. */
  get trouble(): Trouble | undefined {
    const { bases } = this.#chunks
    const newest = bases.at(-1)
    const times = [
      ...bases.slice(1).map(({ name }) => this.#erasedAtMs.get(name)),
      newest && erasedSince(newest, this.#ports),
    ]
    const erasedAtMs = times.find((timeMs) => timeMs !== undefined) ?? Infinity
    if (erasureDeadlineMs(erasedAtMs, this.#ports) >= this.#ports.clock.wallTime()) return undefined
    const message = `the archive may still hold data that was erased at ${new Date(erasedAtMs).toISOString()}, although it is past its retention`
    return { code: 'STORE_ARCHIVE_OVERRUN', message, afterMs: 20_000 }
  }

  async writeBaseIfDue(): Promise<void> {
    const chunks = this.#chunks
    if (!this.#isBaseDue || (await this.#writer.isOtherNodeBusy())) return
    await chunks.refreshBases()
    if (this.#isBaseDue && chunks.continuesHead()) await this.#writer.write(this.#lineage.ancestors[0])
  }

  /**
   * Checks that the newest base exists, often while the store writes. Its segments and chunks are checked
   * only as often as retention runs.
   */
  async auditIfDue(): Promise<void> {
    const { objects, clock } = this.#ports
    const chunks = this.#chunks
    const nowMs = clock.now()
    const audited = this.#audited
    const { run, last: { offset = 0 } = {} } = chunks.head ?? {}
    const isWhole = nowMs - audited.wholeAtMs >= retentionIntervalMs(this.#ports)
    const isDue = isWhole || (nowMs - audited.atMs >= auditIntervalMs && offset !== audited.offset)
    if (!isDue || !chunks.hasBase) return
    await chunks.refreshBases()
    const newest = chunks.bases.findLast((base) => base.run === run!.id || base.offset > offset)
    const missing = isWhole && newest !== undefined ? await missingFrom(objects, newest, offset) : undefined
    this.#audited = { atMs: nowMs, wholeAtMs: isWhole ? nowMs : audited.wholeAtMs, offset }
    if (missing === undefined) return
    chunks.distrustBases(missing)
    this.#verified.forget()
  }

  async expireIfDue(): Promise<void> {
    const { clock, retainMs } = this.#ports
    const chunks = this.#chunks
    const nowMs = clock.now()
    if (nowMs - this.#expiredAtMs < retentionIntervalMs(this.#ports) || !chunks.hasBase) return
    if (nowMs - this.#verifiedSinceMs > retainMs / 2) {
      this.#verified.forget()
      this.#verifiedSinceMs = nowMs
    }
    const ports = { ...this.#ports, verified: this.#verified }
    await this.#readErasures()
    await expire(chunks.lineage, ports)
    await chunks.refreshBases()
    await expireRelatives(this.#lineage, ports)
    this.#expiredAtMs = nowMs
  }

  get #isBaseDue(): boolean {
    const { node, clock, baseIntervalMs } = this.#ports
    const { head, bases } = this.#chunks
    const { state, purge, history } = node.replicated()
    // No base is due while the history is being switched on: completing that ends the run, which then needs
    // another base.
    if (head === undefined || (history !== undefined && history.phase !== 'complete')) return false
    const facts = { bases, run: head.run.id, offset: state.offset, lastPurge: purge?.last }
    return whyBaseIsDue({ ...facts, baseIntervalMs, nowMs: clock.wallTime() }) !== undefined
  }

  async #readErasures(): Promise<void> {
    const { objects } = this.#ports
    await this.#chunks.refreshBases()
    const times = new Map<string, number | undefined>()
    for (const { name } of this.#chunks.bases.slice(1)) {
      // A damaged manifest is ignored here, because retention reports it.
      const read = async (): Promise<number | undefined> =>
        (await objects.manifest(name).catch(ifDamaged(() => undefined)))?.erasedAtMs
      times.set(name, this.#erasedAtMs.has(name) ? this.#erasedAtMs.get(name) : await read())
    }
    this.#erasedAtMs = times
  }
}
