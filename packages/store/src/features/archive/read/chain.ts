import { assertInvariant } from '@quorate/base/internal'
import { StoreError } from '../../../errors.ts'
import { holds } from '../../../protocol/ancestry.ts'
import type { Manifest, Point } from '../format/documents.ts'
import { damaged } from '../format/envelope.ts'
import { type ChunkName, parseBaseName, parseChunkName } from '../format/names.ts'
import { type ArchiveObjects, ifDamaged, ifUnusable } from '../objects.ts'
import { isBeyond, type Until } from '../planner.ts'
import { type DecodedBatch, decodedBatches, ForkDetector, lookAheadNames } from './fork-detector.ts'
import { rivalsError } from './forks.ts'
import { chunksFrom, type StoredLineage } from './lineages.ts'
import { readAhead } from './read-ahead.ts'

/** The batches of one complete transaction, and the state after it. */
export interface Transaction extends Pick<Point, 'offset' | 'hash' | 'timeMs'> {
  readonly batches: readonly DecodedBatch[]
}

/** Follows the ids of the batches from a base through the chunks, which may overlap. */
export class Chain {
  /** The next transaction is beyond `until`. */
  hasPassed = false
  /** A chunk in which another log reaches the offset of the base. */
  crossing: string | undefined
  readonly #objects: ArchiveObjects
  readonly #lineage: StoredLineage
  readonly #base: Manifest
  #id: number
  #offset: number
  /**
   * Since the chain last advanced: the error of the first unreadable chunk, and the first chunk that begins
   * too late.
   */
  #damage: StoreError | undefined
  #unconnected: ChunkName | undefined

  constructor(objects: ArchiveObjects, lineage: StoredLineage, base: Manifest) {
    this.#objects = objects
    this.#lineage = lineage
    this.#base = base
    this.#id = base.point.id
    this.#offset = base.point.offset
  }

  /**
   * Yields the complete transactions after the base, until one is beyond `until` or no chunk continues the chain.
   *
   * @param onRead - is told the size of each chunk
   * @throws STORE_ARCHIVE_LINEAGES if the chunks up to there are of two logs
   */
  async *transactions(
    until: Until,
    onRead: (bytes: number) => void,
  ): AsyncGenerator<Transaction, void, undefined> {
    const detector = new ForkDetector(this.#offset, until)
    let batches: DecodedBatch[] = []
    let reachable = this.#offset
    let namesLeft = lookAheadNames
    const start = ({
      name,
      fromOffset,
      offset,
    }: ChunkName): ReturnType<ArchiveObjects['chunk']> | undefined => {
      if (fromOffset > (this.hasPassed ? this.#offset : Math.min(reachable, until.offset ?? Infinity)))
        return undefined
      reachable = offset
      return this.#objects.chunk(name)
    }
    const names = chunksFrom(this.#objects, this.#lineage, this.#offset)
    for await (const { item: name, read } of readAhead(names, start)) {
      if (name.fromOffset > this.#offset) {
        if (this.hasPassed && (namesLeft -= 1) === 0) return
        this.#unconnected ??= name
        continue
      }
      assertInvariant(read !== undefined, 'every chunk that can continue the chain is read')
      // Past the end, a chunk can only show a fork, and the restore does not need it.
      const chunk = await read.catch(this.hasPassed ? ifUnusable(() => undefined) : this.#noteDamage)
      onRead(chunk?.bytes ?? 0)
      const found = decodedBatches(name.name, chunk?.batches ?? [])
      const rivals = detector.add(name, found)
      if (rivals !== undefined) throw await rivalsError(this.#objects, this.#lineage, this.#base, rivals)
      if (this.#isCrossedBy(name, found)) this.crossing ??= name.name
      const before = this.#id
      for (const batch of this.hasPassed ? [] : found) {
        const { decoded, offset, hash } = batch
        if (decoded.previous !== this.#id) continue
        if ((this.hasPassed = !decoded.isContinued && isBeyond({ offset, timeMs: decoded.now }, until))) break
        if (offset < this.#offset) throw damaged(name.name, 'has offsets that go back')
        this.#id = decoded.id
        this.#offset = offset
        this.#damage = undefined
        this.#unconnected = undefined
        // A new transaction discards the batches of an earlier one that never ended.
        if (!decoded.continues) batches = []
        batches.push(batch)
        if (!decoded.isContinued) yield { offset, hash, timeMs: decoded.now, batches }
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
    if (fromOffset <= offset && end >= offset) await this.#objects.chunk(chunk!).catch(this.#noteDamage)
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

  #isCrossedBy({ fromOffset }: ChunkName, batches: readonly DecodedBatch[]): boolean {
    const { point, spans } = this.#base
    const reaching =
      fromOffset < point.offset ? batches.find(({ offset }) => offset >= point.offset) : undefined
    return reaching !== undefined && holds(spans?.list, { ...point, id: reaching.decoded.id }) === false
  }

  readonly #noteDamage = ifDamaged((error) => (this.#damage ??= error))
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
