import { StoreError } from '../../errors.ts'
import { type Batch, readBatch } from '../../protocol/batch-codec.ts'
import type { ArchivedBatch, Point } from '../format/documents.ts'
import { damaged, parsed } from '../format/envelope.ts'
import { type ChunkName, parseBaseName, parseChunkName } from '../format/names.ts'
import { type ArchiveObjects, ifDamaged } from '../objects.ts'
import { chunksFrom, type StoredLineage } from './lineages.ts'

/** The batches of one complete transaction, and the state after it. */
export interface Transaction extends Pick<Point, 'offset' | 'hash' | 'timeMs'> {
  readonly batches: readonly (ArchivedBatch & { readonly decoded: Batch })[]
}

/** Follows the ids of the batches from a base through the chunks, which may overlap. */
export class Chain {
  readonly #objects: ArchiveObjects
  readonly #lineage: StoredLineage
  #id: number
  #offset: number
  /**
   * Since the chain last advanced: the error of the first unreadable chunk, and the first chunk that begins
   * too late.
   */
  #damage: StoreError | undefined
  #unconnected: ChunkName | undefined

  constructor(objects: ArchiveObjects, lineage: StoredLineage, base: Point) {
    this.#objects = objects
    this.#lineage = lineage
    this.#id = base.id
    this.#offset = base.offset
  }

  /** Yields the complete transactions after the base, until no chunk continues the chain. */
  async *transactions(): AsyncGenerator<Transaction, void, undefined> {
    let batches: Transaction['batches'][number][] = []
    for await (const name of chunksFrom(this.#objects, this.#lineage.id, this.#offset)) {
      const before = this.#id
      for (const batch of name.fromOffset > this.#offset ? [] : await this.#read(name)) {
        const decoded = parsed(name.name, () => readBatch(batch.bytes))
        if (decoded.previous !== this.#id) continue
        this.#id = decoded.id
        this.#offset = batch.offset
        this.#damage = undefined
        this.#unconnected = undefined
        // A new transaction discards the batches of an earlier one that never ended.
        if (!decoded.continues) batches = []
        batches.push({ ...batch, decoded })
        if (!decoded.isContinued)
          yield { offset: batch.offset, hash: batch.hash, timeMs: decoded.now, batches }
      }
      if (this.#id === before && name.offset > this.#offset) this.#unconnected ??= name
    }
  }

  /** Why the chain has ended before `target`. */
  async whyEnded(target: number): Promise<StoreError> {
    if (this.#damage !== undefined) return this.#damage
    const offset = this.#offset
    const next = this.#unconnected
    const chunk =
      next === undefined ? this.#lineage.head?.chunk : (await this.#objects.chunk(next.name)).previous
    const { fromOffset = Infinity, offset: end = -1 } = parseChunkName(chunk ?? '') ?? {}
    if (fromOffset <= offset && end >= offset) await this.#read({ name: chunk! })
    if (this.#damage !== undefined) return this.#damage
    const base = (await missingBases(this.#objects, this.#lineage)).find((name) => {
      const { offset: at = -1 } = parseBaseName(name) ?? {}
      return at >= offset && at <= target
    })
    if (base !== undefined) return damaged(base, 'is missing')
    const resumesAt = this.#lineage.bases.find((each) => each.offset > offset)?.offset
    const later = resumesAt === undefined ? '' : `, or to offset ${resumesAt} or later`
    const lost = end > offset ? `; it lacks the object ${chunk}` : ''
    const message = `the archive has a gap after offset ${offset}${lost}. Restore to that offset or earlier${later}`
    return new StoreError('STORE_ARCHIVE_GAP', message, {
      offset,
      ...(resumesAt !== undefined && { resumesAt }),
    })
  }

  async #read({ name }: Pick<ChunkName, 'name'>): Promise<readonly ArchivedBatch[]> {
    return (
      (await this.#objects.chunk(name).catch(ifDamaged((error) => (this.#damage ??= error))))?.batches ?? []
    )
  }
}

/** The bases that other objects name, and that the bucket does not have. The one before the oldest has usually expired. */
export async function missingBases(
  objects: ArchiveObjects,
  { bases, head }: StoredLineage,
): Promise<string[]> {
  const named = [head?.base]
  // A damaged manifest is ignored, because the result only improves the message of another error.
  for (const { name } of bases)
    named.push((await objects.manifest(name).catch(ifDamaged(() => undefined)))?.previous)
  return named
    .filter((name) => name !== undefined)
    .filter((name) => bases.every((base) => base.name !== name))
}
