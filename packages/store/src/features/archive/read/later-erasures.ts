import { StoreError } from '../../../errors.ts'
import {
  type EventEntry,
  type HistoryEntry,
  decodeEntries,
  encodeEntries,
} from '../../../protocol/history/history-entry.ts'
import { decodeErasure, isErasure } from '../../../protocol/history/erasure.ts'
import { TypeRegistry } from '../../../protocol/history/type-registry.ts'
import { hasCarried } from '../../../schema/codecs/fields.ts'
import type { DecodedEvent, EventCatalog } from '../../../state-machine/events/event-catalog.ts'
import type { TypeId } from '../../../state-machine/events/taggers.ts'
import { endsOfRecords } from '../format/segments.ts'
import { type ArchiveObjects, ifUnusable } from '../objects.ts'
import { segmentsIn } from './base-contents.ts'
import { Chain } from './chain.ts'
import { without } from './forks.ts'
import { endOf, parentOf, type StoredLineage } from './lineages.ts'

/** How a restore reads the later erasures. */
export interface ErasureReading {
  readonly objects: ArchiveObjects
  /** The offsets of the erasures that are only listed, and not repeated. */
  readonly undone: ReadonlySet<number>
  readonly onRead: (bytes: number) => void
}

/** What the erasures after a point have done to the events up to it. */
export class LaterErasures {
  /** The offsets of those erasures. */
  readonly offsets = new Set<number>()
  /** By each of those that `lineage` itself does not have, the lineage that has made it. */
  readonly ofHeirs = new Map<number, string>()
  /** By the offset of each event, the record of its mask, or undefined if it was removed. */
  readonly #events = new Map<number, Uint8Array | undefined>()
  /** By the offset of each masked event, the offset of the last erasure that has masked it. */
  readonly #maskedAt = new Map<number, number>()
  readonly #point: number
  readonly #undone: ReadonlySet<number>

  private constructor(point: number, undone: ReadonlySet<number>) {
    this.#point = point
    this.#undone = undone
  }

  /** Whether any of those erasures is to be repeated. */
  get isAnyRepeated(): boolean {
    return this.#events.size > 0
  }

  /**
   * Reads the erasures of a lineage, and of those that have begun from it, as far as their events have the same offsets.
   *
   * @throws STORE_ARCHIVE_ERASURES if two of them have masked one event in different ways, and what a restore to the end of each would
   */
  static async read(
    reading: ErasureReading,
    all: readonly StoredLineage[],
    lineage: StoredLineage,
    point: number,
  ): Promise<LaterErasures> {
    const erasures = new LaterErasures(point, reading.undone)
    for (const [member, shared] of await heirsOf(reading.objects, all, lineage, point)) {
      const own = await LaterErasures.#readOne(reading, without(member), shared)
      for (const offset of member.id === lineage.id ? [] : own.offsets)
        if (!erasures.offsets.has(offset)) erasures.ofHeirs.set(offset, member.id)
      erasures.#merge(own)
    }
    return erasures
  }

  /** Reads the newest base, which has every earlier erasure, and the chunks after it. */
  static async #readOne(
    { objects, undone, onRead }: ErasureReading,
    lineage: StoredLineage,
    point: number,
  ): Promise<LaterErasures> {
    const erasures = new LaterErasures(point, undone)
    const end = await endOf(objects, lineage)
    if (end.erasureOffset <= point) return erasures
    const base = await objects.manifest(lineage.bases.at(-1)!.name)
    if (base.point.erasureOffset > point)
      await erasures.#readBase(() => eventsIn(objects, base.history?.segments ?? [], onRead))
    if (base.point.erasureOffset >= end.erasureOffset) return erasures
    const chain = new Chain(objects, lineage, base)
    for await (const { offset, batches } of chain.transactions({}, onRead)) {
      if (offset > point && batches.some(({ decoded }) => decoded.history?.mark?.kind === 'erase'))
        erasures.#readRecords(Buffer.concat(batches.map(({ decoded }) => decoded.records)), offset)
      if (offset >= end.erasureOffset) return erasures
    }
    throw await chain.whyEnded(end.offset)
  }

  /**
   * The entries of a history, as those erasures would leave them. A later deployment may have written a mask, so each gets the tags
   * of `catalog`, as if this definition had erased the event.
   *
   * @throws STORE_ARCHIVE_ERASURES if it cannot read a mask
   */
  async *applyTo(
    pieces: AsyncIterable<Uint8Array>,
    catalog: EventCatalog,
  ): AsyncGenerator<Uint8Array, void, undefined> {
    const masked: (readonly [TypeId, number])[] = []
    const erased = (entry: HistoryEntry): HistoryEntry[] => {
      if ('registry' in entry) {
        // The registry comes after the events, so `masked` is complete here.
        const registry = TypeRegistry.decode(entry.registry)
        for (const [typeId, offset] of masked) registry.masked(typeId, catalog.taggers.get(typeId)!, offset)
        return [{ ...entry, registry: registry.encode() }]
      }
      if (!('record' in entry) || !this.#events.has(entry.offset)) return [entry]
      const record = this.#events.get(entry.offset)
      if (record === undefined) return []
      const { typeId, tags } = this.#decode(record, entry, catalog)
      masked.push([typeId, entry.offset])
      return [{ ...entry, record, tags: entry.tags && tags, metadata: new Uint8Array() }]
    }
    for await (const piece of pieces) {
      const entries = decodeEntries(piece).flatMap(erased)
      if (entries.length > 0) yield encodeEntries(entries)
    }
  }

  /** @throws STORE_ARCHIVE_ERASURES */
  #decode(mask: Uint8Array, { offset, record }: EventEntry, catalog: EventCatalog): DecodedEvent {
    const fits = (event: DecodedEvent | undefined): boolean =>
      event !== undefined && !hasCarried(event.data) && catalog.violationIn(event) === undefined
    let cause: unknown
    try {
      const decoded = catalog.decode(mask)
      // A mask may break a rule if its original does too, because it keeps the fields that it does not change.
      if (decoded !== undefined && (fits(decoded) || !fits(catalog.decode(record)))) return decoded
    } catch (error) {
      cause = error
    }
    const message =
      `a later version of the application has masked the event at offset ${offset}, in a form that this definition cannot read. ` +
      "Restore with that version, or set `erasures` to 'undo', and repeat them yourself"
    throw new StoreError('STORE_ARCHIVE_ERASURES', message, { offset: this.#point }, { cause })
  }

  /**
   * Adds the erasures of another lineage. Ancestors must be merged first, or an earlier mask would be taken
   * for a conflict.
   */
  #merge(other: LaterErasures): void {
    for (const [offset, mask] of other.#events) {
      const own = this.#events.get(offset)
      if (this.#events.has(offset) && own === undefined) continue
      const isLater =
        own === undefined || mask === undefined || other.offsets.has(this.#maskedAt.get(offset)!)
      if (!isLater && Buffer.compare(own, mask) !== 0) {
        const message = `two lineages have masked the event at offset ${offset} in different ways; set \`erasures\` to 'undo', and repeat them yourself`
        throw new StoreError('STORE_ARCHIVE_ERASURES', message, { offset: this.#point })
      }
      this.#events.set(offset, mask)
      if (mask !== undefined) this.#maskedAt.set(offset, other.#maskedAt.get(offset)!)
    }
    for (const offset of other.offsets) this.offsets.add(offset)
  }

  async #readBase(events: () => AsyncIterable<EventEntry>): Promise<void> {
    let hasMasks = false
    for await (const { offset, record } of events())
      if (offset > this.#point && isErasure(record)) hasMasks = this.#take(record, offset) || hasMasks
    if (!hasMasks) return
    // In a base, a mask has taken the place of its event.
    for await (const event of events()) {
      if (event.offset > this.#point) return
      if (this.#events.has(event.offset)) this.#events.set(event.offset, copied(event))
    }
  }

  #readRecords(records: Uint8Array, offset: number): void {
    let start = 0
    for (const end of endsOfRecords(records)) {
      const record = records.subarray(start, (start = end))
      if (isErasure(record)) this.#take(record, offset)
    }
  }

  /** @returns whether it has masked an event up to the point */
  #take(record: Uint8Array, offset: number): boolean {
    const { removed, masked, masks } = decodeErasure(record)
    const isEarlier = (each: number): boolean => each <= this.#point
    if (removed.some(isEarlier) || masked.some(isEarlier)) this.offsets.add(offset)
    if (this.#undone.has(offset)) return false
    for (const each of removed.filter(isEarlier)) this.#events.set(each, undefined)
    for (const [index, each] of masked.entries())
      if (isEarlier(each)) this.#events.set(each, masks[index] && copied(masks[index]))
    for (const each of masked.filter(isEarlier)) this.#maskedAt.set(each, offset)
    return masked.some(isEarlier)
  }
}

/**
 * `lineage`, and those that continue its store after a restore or a rollback. Each comes after its parent, with the last offset up
 * to `point` at which it has the same events.
 */
async function heirsOf(
  objects: ArchiveObjects,
  all: readonly StoredLineage[],
  lineage: StoredLineage,
  point: number,
): Promise<Map<StoredLineage, number>> {
  const parents = new Map<StoredLineage, string | undefined>()
  for (const other of all.filter(({ id }) => id !== lineage.id)) {
    // A lineage that cannot be read matters only if its head shows an erasure.
    const skip = ifUnusable((error) => {
      if ((other.head?.last.erasureOffset ?? 0) > point) throw error
    })
    parents.set(other, await parentOf(objects, other).catch(skip))
  }
  const heirs = new Map([[lineage, point]])
  for (const [{ id, exits, head }, shared] of heirs)
    for (const [other, parent] of parents) {
      if (parent !== id) continue
      const { fork, atMs = 0 } = exits.get(other.id) ?? {}
      const isCopy = fork !== undefined && (fork.wasRunning || (head?.last.timeMs ?? 0) > atMs)
      // What a copy erases is not erased in the log that it has parted from.
      if (!isCopy || shared <= fork.after) heirs.set(other, Math.min(shared, fork?.after ?? Infinity))
    }
  return heirs
}

async function* eventsIn(
  objects: ArchiveObjects,
  segments: readonly string[],
  onRead: (bytes: number) => void,
): AsyncGenerator<EventEntry, void, undefined> {
  for await (const segment of segmentsIn(objects, segments)) {
    onRead(segment.length)
    for (const entry of decodeEntries(segment)) if ('record' in entry) yield entry
  }
}

/** Copies a record, because a view of it would keep its whole segment or chunk in memory. */
function copied({ record }: Pick<EventEntry, 'record'>): Uint8Array {
  return Uint8Array.from(record)
}
