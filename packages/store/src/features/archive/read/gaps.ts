import type { Point } from '../format/documents.ts'
import type { BaseName, ChunkName } from '../format/names.ts'
import type { ArchiveObjects } from '../objects.ts'
import { chunksFrom, type StoredLineage } from './lineages.ts'

/** The last point that the chunks reach, or else their base, and the next base. */
interface Gap {
  readonly after: Point | BaseName
  readonly resumesAt: BaseName | undefined
}

/**
 * The gaps that the writers have left. Each lies before the first base of a run, or after the last base if the newest run has none, so
 * only those chunks are listed.
 */
export async function gapsIn(
  objects: ArchiveObjects,
  { id, bases, head }: Pick<StoredLineage, 'id' | 'bases' | 'head'>,
): Promise<Gap[]> {
  const gaps = []
  for (const [index, base] of bases.entries()) {
    const next = bases[index + 1]
    if ((next?.run ?? head?.run.id ?? base.run) === base.run) continue
    const end = (next ?? head!.last).offset
    let last: ChunkName | undefined
    for await (const chunk of chunksFrom(objects, { id }, base.offset)) {
      if (chunk.fromOffset <= (last ?? base).offset) last = chunk
      // Positions begin again at a move, so a chunk of the next run may sort before the one that reaches `end`.
      if ((last ?? base).offset >= end || chunk.offset > end) break
    }
    if ((last ?? base).offset < end)
      gaps.push({ after: last ? (await objects.chunk(last.name)).last : base, resumesAt: next })
  }
  return gaps
}
