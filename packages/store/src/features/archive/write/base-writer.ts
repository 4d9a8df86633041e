import { sleep } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import { takeBackup } from '../../../node/take-backup.ts'
import { spansVersion } from '../../../protocol/ancestry.ts'
import { busySchema, type Manifest, segmentsOf } from '../format/documents.ts'
import { type BaseName, baseName, parseSegmentName, segmentName, singleName } from '../format/names.ts'
import { ifDamaged } from '../objects.ts'
import { isAfter, maxBaseMs } from '../planner.ts'
import { pointIn } from './backlog.ts'
import type { ChunkWriter } from './chunk-writer.ts'
import type { WriterPorts } from './ports.ts'
import { cutIntoSegments, endsOfEntries, endsOfRecords } from '../format/segments.ts'
import type { VerifiedSegments } from './verified-segments.ts'

/**
 * Milliseconds between updates of the busy marker. Other nodes begin no base until the marker is four times
 * this old.
 */
const busyIntervalMs = 5_000
const lengthBytes = 4

/** Writes the bases of one lineage. */
export class BaseWriter {
  readonly #ports: WriterPorts
  readonly #chunks: ChunkWriter
  readonly #verified: VerifiedSegments
  readonly #id: number
  /** The current attempt, and the segments that it has written, by digest. A retry reuses them. */
  #attempt: { readonly begunAtMs: number; readonly written: Map<string, string> } | undefined

  constructor(ports: WriterPorts, chunks: ChunkWriter, verified: VerifiedSegments) {
    this.#ports = ports
    this.#chunks = chunks
    this.#verified = verified
    this.#id = Math.floor(ports.random() * 2 ** 52)
  }

  /** Whether another node is writing a base. The check only saves work: two bases at once do no harm. */
  async isOtherNodeBusy(): Promise<boolean> {
    const { objects, clock } = this.#ports
    // A damaged busy marker counts as absent. Writing the next base replaces it.
    const busy = await objects.findJson(this.#busyName, busySchema).catch(ifDamaged(() => undefined))
    return (
      busy !== undefined &&
      busy.writer !== this.#id &&
      Math.abs(clock.wallTime() - busy.atMs) < 4 * busyIntervalMs
    )
  }

  /** @returns the number of its segments */
  async write(parent: string | undefined): Promise<number> {
    const { objects, clock } = this.#ports
    const sayBusy = (): Promise<void> =>
      objects.putJson(this.#busyName, { atMs: clock.wallTime(), writer: this.#id })
    await sayBusy()
    const done = new AbortController()
    const saying = (async () => {
      for (;;) await sleep(clock, busyIntervalMs, done.signal).then(sayBusy)
      // This error can be ignored: if the bucket is failing, writing the base fails too and reports it.
    })().catch(() => undefined)
    const segments = await this.#write(parent).finally(() => done.abort())
    await saying
    await objects.delete(this.#busyName)
    return segments
  }

  readonly #warn = (err: Error): void =>
    this.#ports.logger.warn({ code: 'STORE_ARCHIVE_DAMAGED', err }, err.message)

  get #busyName(): string {
    return singleName('busy', this.#chunks.lineage)
  }

  async #write(parent: string | undefined): Promise<number> {
    const { node, objects, clock, segmentBytes, signal, logger } = this.#ports
    const isTooLong = (): boolean =>
      Math.abs(clock.wallTime() - this.#attempt!.begunAtMs) > maxBaseMs(this.#ports)
    if (this.#attempt === undefined || isTooLong())
      this.#attempt = { begunAtMs: clock.wallTime(), written: new Map() }
    const previous = this.#chunks.bases.at(-1)
    const earlier = previous && (await objects.manifest(previous.name).catch(ifDamaged(this.#warn)))
    const shared = new Map(
      (earlier ? segmentsOf(earlier) : []).map((name) => [parseSegmentName(name)?.digest, name]),
    )
    const store = async (segments: AsyncIterable<Uint8Array> | Iterable<Uint8Array>): Promise<string[]> => {
      const names: string[] = []
      for await (const contents of segments) names.push(await this.#store(contents, shared))
      return names
    }
    await using backup = await takeBackup(node, { signal, alongside: () => this.#moment(previous) })
    const { moment, header, history } = backup
    if (moment === undefined)
      throw new Error('the batches since the last chunk were dropped while the base was taken')
    const snapshot = backup.snapshot[Symbol.asyncIterator]()
    const start = Buffer.concat([(await snapshot.next()).value, (await snapshot.next()).value])
    const manifest: Manifest = {
      point: moment.point,
      spans: moment.spans,
      parent,
      previous: previous?.name,
      erasedAtMs: moment.erasedAtMs,
      header,
      start: await this.#store(start, shared),
      records: await store(cutIntoSegments(this.#unframed(snapshot), endsOfRecords, segmentBytes)),
      history: history && {
        hasTags: history.hasTags,
        segments: await store(cutIntoSegments(history.pieces, endsOfEntries, segmentBytes)),
      },
    }
    if (isTooLong()) throw new Error('the base took more than half of retainDays')
    if (this.#chunks.rivals !== undefined) return 0
    assertInvariant(header.offset === moment.point.offset, 'a base has the state that its name says')
    await objects.putJson(moment.base.name, manifest)
    this.#attempt = undefined
    this.#chunks.ownBase = moment.base.name
    logger.info({ object: moment.base.name, offset: header.offset }, 'wrote a base to the archive')
    await this.#chunks.refreshBases()
    return segmentsOf(manifest).length
  }

  /**
   * The point and the name of the new base. It must run in the tick that takes the image, or the point could
   * be that of a later batch.
   */
  #moment(
    previous: BaseName | undefined,
  ): (Pick<Manifest, 'point' | 'spans' | 'erasedAtMs'> & { base: BaseName }) | undefined {
    const { backlog, clock } = this.#ports
    const chunks = this.#chunks
    if (!chunks.continuesHead() || backlog.boundary === undefined) return undefined
    const point = pointIn(backlog.boundary)
    backlog.cutAt(point)
    const base = baseName({
      ...point,
      lineage: chunks.lineage,
      run: chunks.head!.run.id,
      takenAtMs: clock.wallTime(),
    })
    const spans = { version: spansVersion, list: structuredClone(backlog.spans) } as const
    return { point, spans, base, erasedAtMs: previous && erasedSince(previous, this.#ports) }
  }

  /**
   * Yields the records of a snapshot without the framing. Any change moves the ends of the snapshot's pieces,
   * so framed segments could not be shared between bases.
   */
  async *#unframed(pieces: AsyncIterator<Uint8Array>): AsyncGenerator<Uint8Array, void, undefined> {
    const { clock, signal } = this.#ports
    for await (const piece of { [Symbol.asyncIterator]: () => pieces }) {
      yield piece.subarray(lengthBytes)
      await sleep(clock, 0, signal)
    }
  }

  /** @returns the name of a segment with `contents` */
  async #store(contents: Uint8Array, shared: ReadonlyMap<string | undefined, string>): Promise<string> {
    const { objects } = this.#ports
    const { begunAtMs, written } = this.#attempt!
    const digest = objects.digestOf(contents)
    const own = written.get(digest)
    const earlier = shared.get(digest)
    if (own !== undefined) return own
    if (earlier !== undefined && (await this.#verified.isIntact(earlier, this.#warn))) return earlier
    const name = segmentName(this.#chunks.lineage, begunAtMs, digest)
    await objects.put(name, contents)
    written.set(digest, name)
    return name
  }
}

/** A lower bound on the times of the erasures and purges after `base`; undefined if there are none. */
export function erasedSince(base: BaseName, { node }: Pick<WriterPorts, 'node'>): number | undefined {
  const { history: { erasure } = {}, purge: { last } = {} } = node.replicated()
  const times = isAfter(last, base) ? [last.timeMs] : []
  if (erasure !== undefined && erasure.offset > base.offset && erasure.unpurgedSinceMs > 0)
    times.push(erasure.unpurgedSinceMs)
  return times.length === 0 ? undefined : Math.max(base.takenAtMs, Math.min(...times))
}
