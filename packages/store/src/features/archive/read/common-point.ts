import { type BatchPoint, holds, lastSharedOffset, type Spans } from '../../../protocol/ancestry.ts'
import type { Manifest, Point } from '../format/documents.ts'
import type { ChunkName } from '../format/names.ts'
import { type ArchiveObjects, ifUnusable } from '../objects.ts'
import { evidenceIn, lookAheadNames } from './fork-detector.ts'
import { chunksFrom } from './lineages.ts'
import { maxReads } from './read-ahead.ts'

/** A log, as far as its spans describe it. */
export interface KnownLog {
  readonly spans: Spans
  /** The offset at which the spans end. What begins there or later may continue the log. */
  readonly end: number
}

/** What the objects of a lineage show of one log's fork. */
export interface CommonPoint {
  /** No later offset is shared. It is the given limit unless an object of another log lowers it. */
  readonly limit: number
  /** The last point up to there that can be restored. */
  readonly point: Pick<Point, 'id' | 'offset' | 'timeMs'> | undefined
  /** The time of the first write that was found of another log. */
  readonly otherMs: number
}

/** Finds where other logs in a lineage part from `log`, up to the offset `limit`. Unreadable objects are no evidence, and are left out. */
export async function commonPoint(
  objects: ArchiveObjects,
  id: string,
  log: KnownLog,
  limit: number,
): Promise<CommonPoint> {
  const isOther = (point: BatchPoint): boolean => holds(log.spans, point) === false
  const bases: Point[] = []
  let otherMs = Infinity
  const partsAt = (offset: number, timeMs: number): void => {
    limit = Math.min(limit, offset)
    otherMs = Math.min(otherMs, timeMs)
  }
  for await (const { point, spans } of manifestsOf(objects, id)) {
    bases.push(point)
    if (!isOther(point)) continue
    const shared = lastSharedOffset(log.spans, spans?.list)
    if (shared !== undefined || point.offset <= log.end) partsAt(shared ?? point.offset - 1, point.timeMs)
  }
  for (const base of bases.toReversed()) {
    if (base.offset > limit) continue
    const route: ChunkName[] = []
    let namesLeft = lookAheadNames
    for await (const chunk of chunksFrom(objects, { id }, base.offset)) {
      if (chunk.fromOffset <= (route.at(-1) ?? base).offset) route.push(chunk)
      if (chunk.fromOffset > limit) {
        if ((namesLeft -= 1) === 0) break
      } else if (chunk.fromOffset < log.end && isOther({ id: chunk.batchId, offset: chunk.offset })) {
        // It may begin with shared batches. One without records changes no row, whichever log has written it.
        let before = chunk.fromOffset
        for (const { offset, decoded } of await evidenceIn(objects, chunk.name)) {
          if (offset > before && before < log.end && isOther({ id: decoded.id, offset }))
            partsAt(before, decoded.now)
          before = offset
        }
      }
    }
    // Otherwise a chunk of another log has crossed this base.
    if (base.offset <= limit) return { limit, point: await lastUpTo(objects, route, limit, base), otherMs }
  }
  return { limit, point: undefined, otherMs }
}

/** All readable manifests, oldest first. None can be skipped, because the name of a base does not say which log has written it. */
async function* manifestsOf(objects: ArchiveObjects, id: string): AsyncGenerator<Manifest, void, undefined> {
  for (const left = await objects.bases(id); left.length > 0;) {
    const reads = left
      .splice(0, maxReads)
      .map(({ name }) => objects.manifest(name).catch(ifUnusable(() => undefined)))
    yield* (await Promise.all(reads)).filter((manifest) => manifest !== undefined)
  }
}

/** The last batch with records in `route` that ends at `limit` or before, or else the base. */
async function lastUpTo(
  objects: ArchiveObjects,
  route: readonly ChunkName[],
  limit: number,
  base: Point,
): Promise<CommonPoint['point']> {
  for (const { name, fromOffset } of route.filter((chunk) => chunk.fromOffset < limit).toReversed()) {
    const batches = await evidenceIn(objects, name)
    const last = batches.findLast(
      ({ offset }, index) => offset <= limit && offset > (batches[index - 1]?.offset ?? fromOffset),
    )
    if (last !== undefined && last.offset > base.offset)
      return { id: last.decoded.id, offset: last.offset, timeMs: last.decoded.now }
  }
  return base
}
