/*
 * Compares a restored point with what follows it. The chunks show a fork only where they overlap, so across a gap the spans of the later
 * bases are the only evidence.
 */
import { type BatchPoint, holds, lastSharedOffset } from '../../../protocol/ancestry.ts'
import type { Manifest } from '../format/documents.ts'
import type { BaseName } from '../format/names.ts'
import { type ArchiveObjects, ifUnusable } from '../objects.ts'
import { forksOf, otherLogError } from './forks.ts'
import { gapsIn } from './gaps.ts'
import type { StoredLineage } from './lineages.ts'
import { maxReads } from './read-ahead.ts'

/** Where a restore has arrived. */
export interface Reached {
  /** The base at which it began. */
  readonly base: Manifest
  /** The batch that has reached the offset, or else that of the base. */
  readonly point: BatchPoint
  /** A chunk in which another log has reached the same offset. */
  readonly crossing: string | undefined
}

/**
 * Checks that the later bases descend from the point.
 *
 * @returns the offset of a later gap or fork across which the spans cannot tell
 * @throws STORE_ARCHIVE_LINEAGES if the point may be of another log than the one that was asked for
 */
export async function checkDescent(
  objects: ArchiveObjects,
  { lineage, heir }: { readonly lineage: StoredLineage; readonly heir: StoredLineage | undefined },
  reached: Reached,
): Promise<number | undefined> {
  const { base, point, crossing } = reached
  // An unreadable manifest is no evidence. If a gap precedes it, the restore warns.
  const read = ({ name }: BaseName): Promise<Manifest | undefined> =>
    objects.manifest(name).catch(ifUnusable(() => undefined))
  const descends = async ({ name }: BaseName, later: Manifest | undefined): Promise<boolean> => {
    const verdict = later && verdictOf(later, reached)
    if (verdict === false) throw await otherLogError(objects, lineage, later!, point.offset, name)
    return verdict === true
  }
  // The heir is one log, so its verdict holds whatever other logs have written.
  const first = heir?.bases[0]
  if (first !== undefined && (await descends(first, await read(first)))) return undefined
  if (crossing !== undefined) throw await otherLogError(objects, lineage, base, point.offset, crossing)
  const unlinked = new Set<BaseName>()
  for (const left = basesToCompare(lineage, point); left.length > 0;) {
    const some = left.splice(0, maxReads)
    const manifests = await Promise.all(some.map(read))
    for (const [index, later] of some.entries())
      if (!(await descends(later, manifests[index]))) unlinked.add(later)
  }
  const gap = await firstUnlinkedGap(objects, lineage, point.offset, unlinked)
  return gap ?? forksOf(lineage).find(({ isUncertain, after }) => isUncertain && point.offset <= after)?.after
}

/** The spans of a base may not reach back to `offset`. It is still linked if the chunks lead to it, or to a batch that it has. */
async function firstUnlinkedGap(
  objects: ArchiveObjects,
  { id, bases }: StoredLineage,
  offset: number,
  unlinked: ReadonlySet<BaseName>,
): Promise<number | undefined> {
  for (const [index, next] of bases.entries()) {
    const before = bases[index - 1]
    if (before === undefined || next.offset <= offset || !unlinked.has(next)) continue
    let after = Math.max(offset, before.offset)
    const isLinked = async (): Promise<boolean> => {
      const [gap] = await gapsIn(objects, { id, bases: [before, next], head: undefined })
      if (gap === undefined) return true
      after = gap.after.offset
      const last = 'id' in gap.after ? gap.after : (await objects.manifest(before.name)).point
      return holds((await objects.manifest(next.name)).spans?.list, last) === true
    }
    if (!(await isLinked().catch(ifUnusable(() => undefined)))) return after
  }
  return undefined
}

/** The bases at the offset of the point, the next one, and each that begins a run. */
function basesToCompare(lineage: StoredLineage, point: BatchPoint): BaseName[] {
  // Across the fork of a running log, its exit has decided which points are refused.
  const left = lineage.hidden === undefined ? [] : forksOf(lineage).filter(({ wasRunning }) => wasRunning)
  const mayHaveLeft = ({ offset, takenAtMs }: BaseName): boolean =>
    left.some(({ last }) => offset <= last.offset && takenAtMs <= last.timeMs)
  const later = lineage.bases.filter((each) => each.offset >= point.offset && !mayHaveLeft(each))
  return later.filter((each, index) => {
    const before = later[index - 1]
    return before?.run !== each.run || before.offset === point.offset
  })
}

/** Whether the log of `later` has had the rows of the point. @returns undefined if the spans cannot tell */
export function verdictOf(later: Manifest, { base, point }: Omit<Reached, 'crossing'>): boolean | undefined {
  const isHeld = holds(later.spans?.list, point)
  if (isHeld !== false || point.offset > base.point.offset) return isHeld
  // The point is the base, whose batch may have no records. It may then follow `later`, or a fork at this very offset.
  const shared = lastSharedOffset(base.spans?.list, later.spans?.list)
  if (shared !== undefined && shared >= point.offset) return true
  return later.point.offset > point.offset ? false : holds(base.spans?.list, later.point)
}
