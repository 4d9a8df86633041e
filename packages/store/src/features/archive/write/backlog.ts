import type { Clock } from '@quorate/base'
import { assertInvariant } from '@quorate/base/internal'
import type { Replica } from '../../../node/replica/replica.ts'
import type { Spans } from '../../../protocol/ancestry.ts'
import { type Batch, noBatch, writeBatch } from '../../../protocol/batch-codec.ts'
import { markOf } from '../../../protocol/history/batch-history.ts'
import type { OrderedBatch } from '../../../protocol/ordering.ts'
import { ByteWriter } from '../../../schema/bytes/byte-writer.ts'
import type { State } from '../../../state-machine/image/state.ts'
import { type ArchivedBatch, type Point, unknownHash } from '../format/documents.ts'

/** What a backlog reads of its node. */
export type Applied = Pick<Replica, 'folded' | 'history' | 'isBetweenChanges' | 'spans'>

interface Entry extends Point, ArchivedBatch {}

/** What an entry takes on the heap, beside its bytes. */
const entryOverhead = 256
const maxChunkBytes = 4_194_304
/** Milliseconds after a purge in which the earlier batches may still be sent: enough for an election. */
const purgeGraceMs = 10_000

/** The committed batches that the bucket may lack. They are consecutive, and only in memory. At the limit, the oldest are dropped. */
export class Backlog {
  /** The last batch that ended a transaction; undefined until there is one. */
  boundary: Point | undefined
  /** The offset of the last state that this process has loaded, and not computed. */
  loadedOffset = 0
  /** The batches of the log, which reach further back than the entries. */
  spans: Spans = []
  /** The time of the oldest write that was dropped before it was sent. */
  #lostSinceMs: number | undefined
  readonly #clock: Clock
  readonly #maxBytes: number
  readonly #isProvisional: (state: State) => boolean
  /** The batch before the first entry. */
  #start: Point = { id: noBatch, position: 0, timeMs: 0, offset: 0, hash: 0, erasureOffset: 0 }
  #entries: Entry[] = []
  #bytes = 0
  #era = ''
  #purges: { readonly id: number; readonly atMs: number }[] = []
  #cutId: number | undefined

  /** @param isProvisional - see `Migrations.isProvisional` */
  constructor(clock: Clock, maxBytes: number, isProvisional: (state: State) => boolean) {
    this.#isProvisional = isProvisional
    this.#clock = clock
    this.#maxBytes = maxBytes
  }

  get start(): Point {
    return this.#start
  }

  get last(): Point {
    return this.#entries.at(-1) ?? this.#start
  }

  /** The start, and every batch. */
  get points(): Point[] {
    return [this.#start, ...this.#entries]
  }

  /** Whether batches may be dropped soon, so that they must not wait for the interval between chunks. */
  get isUrgent(): boolean {
    return this.#purges.length > 0 || this.#bytes >= Math.min(maxChunkBytes, this.#maxBytes / 4)
  }

  has({ id }: Point): boolean {
    return this.#countUntil(id) !== undefined
  }

  /** The time of the oldest write that is not known to be in a chunk. */
  get unsentSinceMs(): number | undefined {
    return this.#lostSinceMs ?? this.#entries.find(({ offset }) => offset > this.#start.offset)?.timeMs
  }

  /** The time of the oldest write after `offset`. A node that was behind when it read the archive still holds earlier ones. */
  oldestMsAfter(offset: number): number | undefined {
    if (offset < this.#start.offset) return this.unsentSinceMs
    return this.#entries.find((entry) => entry.offset > offset)?.timeMs
  }

  add(batch: Batch, { position, bytes }: OrderedBatch, applied: Applied): void {
    // A restore cannot replay a batch that replaces the state or changes the era, so the backlog starts over
    // and a base must follow.
    if (batch.replaces === true || eraOf(applied) !== this.#era) return this.reset(applied, position)
    assertInvariant(batch.previous === this.last.id, 'the batches of a backlog are consecutive')
    this.spans = applied.spans
    const kind = batch.history?.mark?.kind
    const isKept = kind === undefined || kind === 'erase'
    const entry = { ...this.#pointOf(applied, position), bytes: isKept ? bytes : withoutContents(batch) }
    this.#entries.push(entry)
    this.#bytes += entry.bytes.length + entryOverhead
    if (!batch.isContinued) this.boundary = entry
    if (kind === 'purge') this.#purges.push({ id: batch.id, atMs: this.#clock.now() })
    if (this.#bytes > this.#maxBytes) this.#lose(Math.ceil(this.#entries.length / 4))
  }

  /** Forgets every batch, because the state was replaced. */
  reset(applied: Applied, position: number = 0): void {
    this.#lose(this.#entries.length)
    this.#start = this.#pointOf(applied, position)
    this.loadedOffset = this.#start.offset
    this.#era = eraOf(applied)
    this.spans = applied.spans
    this.boundary = applied.isBetweenChanges ? this.#start : undefined
  }

  /** Drops what is left of the batches before a purge, so that erased data does not reach a bucket that returns later. */
  dropPurged(): void {
    const purge = this.#purges.findLast(({ atMs }) => this.#clock.now() - atMs >= purgeGraceMs)
    if (purge !== undefined) this.#lose(this.#countUntil(purge.id) ?? 0)
  }

  /** Forgets the batches up to `point`, which the bucket has. @returns false if the next batch after it is not here */
  sent(point: Point): boolean {
    const count = this.#countUntil(point.id)
    if (count === undefined) return false
    this.#drop(count)
    this.#start = { ...this.#start, position: point.position }
    if (this.boundary?.id === point.id) this.boundary = this.#start
    this.#lostSinceMs = undefined
    return true
  }

  /**
   * Makes a chunk end at the point of a base. A chunk that spanned that point would keep its earlier batches
   * in the bucket after they have expired.
   */
  cutAt({ id }: Point): void {
    this.#cutId = id
  }

  /** The first batches, as many as make a chunk. */
  nextChunk(): readonly Entry[] {
    let bytes = 0
    const last = this.#entries.findIndex(
      (entry) => (bytes += entry.bytes.length) >= maxChunkBytes || entry.id === this.#cutId,
    )
    return this.#entries.slice(0, last < 0 ? undefined : last + 1)
  }

  #pointOf({ folded: { state, last }, history }: Applied, position: number): Point {
    const erasureOffset = history?.erasure?.offset ?? 0
    const hash = this.#isProvisional(state) ? unknownHash : state.hash
    return { id: last.id, position, timeMs: last.now, offset: state.offset, hash, erasureOffset }
  }

  #countUntil(id: number): number | undefined {
    if (id === this.#start.id) return 0
    const index = this.#entries.findIndex((entry) => entry.id === id)
    return index < 0 ? undefined : index + 1
  }

  #lose(count: number): void {
    if (count > 0) this.#lostSinceMs = this.unsentSinceMs
    this.#drop(count)
  }

  #drop(count: number): void {
    const dropped = this.#entries.splice(0, count)
    if (dropped.length === 0) return
    for (const { bytes } of dropped) this.#bytes -= bytes.length + entryOverhead
    assertInvariant(
      (this.#bytes === 0) === (this.#entries.length === 0),
      'a backlog counts the bytes of its batches',
    )
    this.#start = pointIn(dropped.at(-1)!)
    this.#purges = this.#purges.filter(({ id }) => this.#countUntil(id))
    if (this.boundary !== undefined && this.#countUntil(this.boundary.id) === undefined)
      this.boundary = undefined
    else if (this.boundary?.id === this.#start.id) this.boundary = this.#start
  }
}

/** Copies only the fields of a {@link Point}, without others such as the bytes of a batch. */
export function pointIn({ id, position, timeMs, offset, hash, erasureOffset }: Point): Point {
  return { id, position, timeMs, offset, hash, erasureOffset }
}

/** Changes when a permanent history begins, and when it begins to store tags. */
function eraOf({ history }: Applied): string {
  if (history === undefined) return ''
  const { phase, generations } = history
  return generations === undefined
    ? phase
    : generations.current === undefined
      ? 'converting'
      : `${phase} with tags`
}

/** Encodes a step of a rewrite or a purge without its contents. A restore needs only its ids, its time and its kind. */
function withoutContents(batch: Batch): Uint8Array {
  const out = new ByteWriter(64)
  const { kind, offset } = batch.history!.mark!
  const history = { mark: markOf(kind, offset), metadata: [], receipts: [] }
  writeBatch(out, { ...batch, records: new Uint8Array(), answered: [], announced: [], history })
  return Uint8Array.from(out.written())
}
