import { segmentsOf } from '../format/documents.ts'
import { type BaseName, type ChunkName, folderOf } from '../format/names.ts'
import { type ArchiveObjects, ifDamaged } from '../objects.ts'
import { evidenceIn, ForkDetector, lookAheadNames, type Rivals } from '../read/fork-detector.ts'
import { chunksFrom } from '../read/lineages.ts'

/** What a restore from a base to an offset would find. */
export interface Audit {
  /** What is missing, if anything is. A lifecycle rule or an operator may have deleted it. */
  readonly missing?: string
  readonly rivals?: Rivals
  /** How many of each it would read. */
  readonly objects?: { readonly segments: number; readonly chunks: number }
}

/** One log has few chunks that overlap, and two logs differ in the first of theirs. */
const maxReads = 200

/** Lists the objects that a restore from `base` to `offset` needs. It reads only the chunks that overlap. */
export async function audit(objects: ArchiveObjects, base: BaseName, offset: number): Promise<Audit> {
  const manifest = await objects.manifest(base.name).catch(ifDamaged(() => undefined))
  if (manifest === undefined) return { missing: `an intact object ${base.name}` }
  const needed = new Set(segmentsOf(manifest))
  const segments = needed.size
  for await (const name of objects.list(folderOf('segments', base.lineage))) needed.delete(name)
  for (const name of needed) return { missing: `the object ${name}` }
  const { reached, chunks, rivals } = await auditChunks(objects, base.lineage, base.offset, offset)
  if (rivals !== undefined) return { rivals }
  return reached < offset
    ? { missing: `the chunk after offset ${reached}` }
    : { objects: { segments, chunks } }
}

/** Follows the names of the chunks from the offset `from` to `offset`, and compares those that overlap. */
export async function auditChunks(
  objects: ArchiveObjects,
  lineage: string,
  from: number,
  offset: number,
): Promise<{ readonly reached: number; readonly chunks: number; readonly rivals?: Rivals }> {
  const detector = new ForkDetector(from)
  let reached = from
  let chunks = 0
  let namesLeft = lookAheadNames
  let readsLeft = maxReads
  let last: ChunkName | undefined
  let unread: ChunkName[] = []
  for await (const chunk of chunksFrom(objects, { id: lineage }, reached)) {
    if (chunk.fromOffset > offset && (namesLeft -= 1) === 0) break
    chunks += 1
    if (chunk.fromOffset <= reached) reached = chunk.offset
    const overlaps =
      last !== undefined && (chunk.fromOffset < last.offset || chunk.fromOffset === last.fromOffset)
    if (overlaps && (readsLeft -= 1) >= 0)
      for (const each of [...unread.splice(0), chunk]) {
        const rivals = detector.add(each, await evidenceIn(objects, each.name))
        if (rivals !== undefined) return { reached, chunks, rivals }
      }
    else unread = !overlaps && chunk.offset === last?.offset ? [...unread, chunk] : [chunk]
    last = chunk
  }
  return { reached, chunks }
}
