import type { Trouble } from '../../../problems/problem.ts'
import type { Lineage } from '../../../state-machine/system/lineage-command.ts'
import type { Claim } from '../format/documents.ts'
import { type BaseName, claimName, folderOf } from '../format/names.ts'
import { ifDamaged } from '../objects.ts'
import { erasureDeadlineMs, retentionIntervalMs, whyBaseIsDue } from '../planner.ts'
import { exitsIn } from '../read/lineages.ts'
import { type Audit, audit, auditChunks } from './audit.ts'
import { BaseWriter, erasedSince } from './base-writer.ts'
import type { ChunkWriter } from './chunk-writer.ts'
import { isCurrent, renewalMs } from './claims.ts'
import { Family, type Neighbours } from './family.ts'
import type { WriterPorts } from './ports.ts'
import { expireOwn, expireRelatives } from './retention.ts'
import { VerifiedSegments } from './verified-segments.ts'

const auditIntervalMs = 15_000
/** Another log needs some seconds to notice a write and leave, so the audits go on for a while. */
const auditsAfterWrite = 3
/** A directory takes a few microseconds for each name, so this pause keeps its listings below 1% of a core. */
const pauseMsPerScannedName = 0.75
const surveyIntervalMs = 45_000

/** The slow work on one lineage, which runs beside the chunks: bases, audits and retention. */
export class Upkeep {
  readonly #ports: WriterPorts
  readonly #chunks: ChunkWriter
  readonly #lineage: Lineage
  readonly #verified: VerifiedSegments
  readonly #writer: BaseWriter
  readonly #family: Family
  /** The retention of the writer before this one. Release 0.6 makes no claims, and may still run if this store is its copy. */
  readonly #inherited: Claim
  #strangers: Neighbours['strangers'] = new Map()
  #claimedAtMs = -Infinity
  #surveyedAtMs = -Infinity
  #expiredAtMs = -Infinity
  /** The segments of the newest base, and what `sentCount` would have been at its point. */
  #replay = { segments: 0, sentBefore: 0 }
  #audited = { atMs: -Infinity, wholeAtMs: -Infinity }
  /** The offset of the head at each of the last audits, oldest first. */
  #auditedOffsets: readonly number[]
  #listedAtMs = -Infinity
  /** Set while an audit has left the chunks from this offset to a later one. */
  #unlistedFrom: number | undefined
  #verifiedSinceMs: number
  /** By the name of each base but the oldest: see `Manifest.erasedAtMs`. */
  #erasedAtMs = new Map<string, number | undefined>()

  constructor(ports: WriterPorts, chunks: ChunkWriter, lineage: Lineage) {
    this.#ports = ports
    this.#chunks = chunks
    this.#lineage = lineage
    this.#verified = new VerifiedSegments(ports.objects)
    this.#verifiedSinceMs = ports.clock.now()
    this.#auditedOffsets = [chunks.head?.last.offset ?? 0]
    this.#writer = new BaseWriter(ports, chunks, this.#verified)
    this.#family = new Family(ports.objects, lineage)
    this.#inherited = { atMs: ports.clock.wallTime(), retainMs: chunks.head?.retainMs ?? 0 }
  }

  get troubles(): (Trouble | undefined)[] {
    const strangers = Array.from(this.#strangers, ([lineage, error]): Trouble => {
      const why =
        error === undefined ? 'of an unrelated store' : `that this store cannot read (${error.message})`
      const message = `the folder of the archive has the lineage ${lineage} ${why}, which this store never expires; if this store has started on an empty disk by mistake, restore that lineage; otherwise give each store a folder of its own, or delete the lineage that is no longer needed`
      return { code: 'STORE_ARCHIVE_UNRELATED', message, details: { lineage } }
    })
    return [this.#overrun, ...strangers]
  }

  /** Reports erased data that may still be in the bucket after its deadline. */
  get #overrun(): Trouble | undefined {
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
    // No audit looks at the chunks before the newest base.
    if (this.#unlistedFrom !== undefined) await this.auditIfDue({ mustList: true })
    await chunks.refreshBases()
    // A leader that has lost its database never hears of its successor. It would put back data that retention has deleted.
    const { node, signal } = this.#ports
    const newest = chunks.bases.at(-1)
    const mayBeStale = newest === undefined ? chunks.hasLostBases : newest.offset > node.offset
    if (mayBeStale && this.#isBaseDue) await node.confirm({ signal })
    if (!this.#isBaseDue || !chunks.continuesHead()) return
    const sentBefore = chunks.sentCount
    this.#replay = { segments: await this.#writer.write(this.#lineage.ancestors[0]), sentBefore }
  }

  /** Tells the retention of other stores that this one runs. It follows the wall clock, as they do. */
  async claimIfDue(): Promise<void> {
    const { objects, clock, retainMs } = this.#ports
    const atMs = clock.wallTime()
    if (Math.abs(atMs - this.#claimedAtMs) < renewalMs({ retainMs })) return
    await objects.putJson(claimName(this.#chunks.lineage, retainMs), { atMs, retainMs } satisfies Claim)
    this.#claimedAtMs = atMs
  }

  /**
   * Checks that the newest base exists and that no other log has written the same offsets or left the lineage, often while the store
   * writes. All segments and chunks are checked only as often as retention runs. In a large directory, most audits skip the chunks.
   */
  async auditIfDue({ mustList = false }: { readonly mustList?: boolean } = {}): Promise<void> {
    const { objects, clock } = this.#ports
    const chunks = this.#chunks
    const nowMs = clock.now()
    const audited = this.#audited
    const { run, last: { offset = 0 } = {} } = chunks.head ?? {}
    const isWhole = nowMs - audited.wholeAtMs >= retentionIntervalMs(this.#ports)
    const pauseMs = pauseMsPerScannedName * objects.scannedNames(folderOf('chunks', chunks.lineage))
    const lists = mustList || isWhole || nowMs - this.#listedAtMs >= pauseMs
    const from = Math.min(...this.#auditedOffsets, (lists ? this.#unlistedFrom : undefined) ?? Infinity)
    const isDue = mustList || isWhole || (nowMs - audited.atMs >= auditIntervalMs && offset !== from)
    if (!isDue || !chunks.hasBase) return
    // An audit that keeps failing must not hold up the base.
    if (mustList) this.#unlistedFrom = undefined
    await chunks.refreshBases()
    const { sentCount } = chunks
    const newest = chunks.bases.findLast((base) => base.run === run!.id || base.offset > offset)
    // A log whose head was replaced before this one read it shows only in its chunk.
    const {
      missing,
      rivals,
      objects: read,
    }: Audit = !lists
      ? {}
      : isWhole && newest !== undefined
        ? await audit(objects, newest, offset)
        : await auditChunks(objects, chunks.lineage, Math.max(from, newest?.offset ?? 0), offset)
    if (read !== undefined) this.#replay = { segments: read.segments, sentBefore: sentCount - read.chunks }
    chunks.rivals ??= rivals?.map(({ name }) => name)
    await this.#readExits()
    if (lists) this.#listedAtMs = nowMs
    this.#unlistedFrom = lists ? undefined : (this.#unlistedFrom ?? from)
    this.#audited = { atMs: nowMs, wholeAtMs: isWhole ? nowMs : audited.wholeAtMs }
    this.#auditedOffsets = [...this.#auditedOffsets.slice(-auditsAfterWrite), offset]
    if (missing === undefined) return
    chunks.distrustBases(missing)
    this.#verified.forget()
  }

  async expireIfDue(): Promise<void> {
    const { clock, retainMs } = this.#ports
    const chunks = this.#chunks
    const nowMs = clock.now()
    if (nowMs - this.#surveyedAtMs >= surveyIntervalMs) {
      // An idle store runs no audits, but must leave too.
      await this.#readExits()
      await this.#survey()
    }
    if (nowMs - this.#expiredAtMs < retentionIntervalMs(this.#ports) || !chunks.hasBase) return
    // A log that is about to leave must not treat the lineage as its own.
    if (chunks.confirmed === undefined || chunks.rivals !== undefined) return
    if (nowMs - this.#verifiedSinceMs > retainMs / 2) {
      this.#verified.forget()
      this.#verifiedSinceMs = nowMs
    }
    const ports = { ...this.#ports, verified: this.#verified }
    await this.#readErasures()
    const inheritedMs = isCurrent(this.#inherited, clock.wallTime()) ? this.#inherited.retainMs : 0
    await expireOwn(chunks.lineage, { ...ports, retainMs: Math.max(retainMs, inheritedMs) })
    await chunks.refreshBases()
    await expireRelatives(await this.#survey(), ports)
    this.#expiredAtMs = nowMs
  }

  async #readExits(): Promise<void> {
    const chunks = this.#chunks
    const exits = await exitsIn(this.#ports.objects, chunks.lineage)
    for (const { fork } of exits.get(chunks.lineage)?.values() ?? [])
      if (fork?.wasRunning === true) chunks.rivals ??= fork.objects.slice(0, 1)
  }

  async #survey(): Promise<Neighbours> {
    const neighbours = await this.#family.survey()
    this.#strangers = neighbours.strangers
    this.#surveyedAtMs = this.#ports.clock.now()
    return neighbours
  }

  get #isBaseDue(): boolean {
    const { node, clock, baseIntervalMs } = this.#ports
    const { head, bases, sentCount, rivals } = this.#chunks
    if (rivals !== undefined) return false
    const { state, purge, history } = node.replicated()
    // No base is due while the history is being switched on: completing that ends the run, which then needs
    // another base.
    if (head === undefined || (history !== undefined && history.phase !== 'complete')) return false
    // This node has caught up with a successor's run, and has yet to read its head.
    const isAfterHead = ({ run, offset }: BaseName): boolean =>
      run !== head.run.id && offset > head.last.offset && offset <= state.offset
    if (bases.some(isAfterHead)) return false
    const facts = { bases, run: head.run.id, offset: state.offset, lastPurge: purge?.last }
    const replay = { segments: this.#replay.segments, chunks: sentCount - this.#replay.sentBefore }
    return whyBaseIsDue({ ...facts, replay, baseIntervalMs, nowMs: clock.wallTime() }) !== undefined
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
