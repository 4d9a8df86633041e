import { assertInvariant } from '@quorate/base/internal'
import { type Batch, readBatch } from '../../../protocol/batch-codec.ts'
import type { ArchivedBatch } from '../format/documents.ts'
import { parsed } from '../format/envelope.ts'
import type { ChunkName } from '../format/names.ts'
import { type ArchiveObjects, ifUnusable } from '../objects.ts'
import { isBeyond, type Until } from '../planner.ts'
import { chunksFrom, type StoredLineage } from './lineages.ts'

/** A batch of a chunk, with its header. */
export interface DecodedBatch extends ArchivedBatch {
  readonly decoded: Batch
}

/** Two chunks that no single log can have written. */
export type Rivals = readonly [ChunkName, ChunkName]

interface Seen {
  readonly id: number
  readonly chunk: ChunkName
  readonly isBeyond: boolean
}

/** Chunks sort by their ends, so one that begins before an offset may come later than this many others only after an outage. */
export const lookAheadNames = 1_000

/**
 * Tells the overlapping chunks of one log from those of two. In one log, a batch has one successor, and one batch reaches each offset.
 * Chunks must be added in the order of their names, and any of them may be left out. Logs that differ only beyond `until` count as one.
 */
export class ForkDetector {
  readonly #until: Until
  /** The highest offset so far, and the batch that has reached it. */
  #offset: number
  #reachedBy: Seen | undefined
  /** By the id of each batch that ends at that offset, the batch after it. */
  readonly #successors = new Map<number, Seen>()

  constructor(offset: number, until: Until = {}) {
    this.#offset = offset
    this.#until = until
  }

  add(chunk: ChunkName, batches: readonly DecodedBatch[]): Rivals | undefined {
    assertInvariant(chunk.offset >= this.#offset, 'chunks come in the order of their ends')
    let before = chunk.fromOffset
    for (const { offset, decoded } of batches) {
      const isLate =
        before >= (this.#until.offset ?? Infinity) || isBeyond({ offset, timeMs: decoded.now }, this.#until)
      const seen = { id: decoded.id, chunk, isBeyond: isLate }
      let other: Seen | undefined
      if (before < this.#offset && offset >= this.#offset) other = this.#reachedBy ??= seen
      else if (before === this.#offset) {
        other = this.#successors.get(decoded.previous)
        this.#successors.set(decoded.previous, other ?? seen)
      }
      if (other !== undefined && other.id !== seen.id && !(other.isBeyond && isLate))
        return [other.chunk, chunk]
      if (offset > this.#offset) {
        if (isLate) return undefined
        this.#offset = offset
        this.#successors.clear()
        // After a gap, a batch without records begins at an offset that an unseen one has reached.
        this.#reachedBy = offset > before ? seen : undefined
        if (offset === before) this.#successors.set(decoded.previous, seen)
      }
      before = offset
    }
    return undefined
  }
}

/** @throws STORE_ARCHIVE_DAMAGED */
export function decodedBatches(name: string, batches: readonly ArchivedBatch[]): DecodedBatch[] {
  return parsed(name, () => batches.map((batch) => ({ ...batch, decoded: readBatch(batch.bytes) })))
}

/** The batches of a chunk that is read only as evidence; none if it cannot be read. */
export async function evidenceIn(objects: ArchiveObjects, name: string): Promise<DecodedBatch[]> {
  const read = objects.chunk(name).then(({ batches }) => decodedBatches(name, batches))
  return (await read.catch(ifUnusable(() => undefined))) ?? []
}

/** Compares the chunks that reach or begin at `offset`. */
export async function rivalsAt(
  objects: ArchiveObjects,
  lineage: Pick<StoredLineage, 'id' | 'hidden'>,
  offset: number,
  until?: Until,
): Promise<Rivals | undefined> {
  const detector = new ForkDetector(offset, until)
  let left = lookAheadNames
  for await (const chunk of chunksFrom(objects, lineage, offset)) {
    const rivals = chunk.fromOffset <= offset && detector.add(chunk, await evidenceIn(objects, chunk.name))
    if (rivals) return rivals
    if (chunk.fromOffset > offset && (left -= 1) === 0) break
  }
  return undefined
}
