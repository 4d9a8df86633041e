/*
 * A log that leaves a lineage records the last point that it knows to be shared. That is too early if the other log has a gap there, or
 * archives shared batches afterwards. Once both have a base in their new lineages, their spans show where they have really parted.
 */
import { lastSharedOffset } from '../../../protocol/ancestry.ts'
import type { Exit } from '../format/documents.ts'
import { type ArchiveObjects, ifUnusable } from '../objects.ts'
import { type CommonPoint, commonPoint } from './common-point.ts'
import type { StoredArchive, StoredLineage } from './lineages.ts'

/** Moves each fork of running logs to the last archived point that they all have. It reads every manifest of their lineage. */
export async function withLateForks(objects: ArchiveObjects, archive: StoredArchive): Promise<StoredArchive> {
  const lineages: StoredLineage[] = []
  for (const lineage of archive.lineages) {
    const point = await lastCommonPoint(objects, lineage, archive.lineages)
    const exits = new Map(Array.from(lineage.exits, ([heir, exit]) => [heir, movedTo(point, exit)]))
    lineages.push({ ...lineage, exits })
  }
  return { ...archive, lineages }
}

async function lastCommonPoint(
  objects: ArchiveObjects,
  { id, exits }: StoredLineage,
  all: readonly StoredLineage[],
): Promise<CommonPoint['point']> {
  const logs = []
  for (const [heir, { fork }] of exits) {
    if (fork?.wasRunning !== true) continue
    const first = all.find((each) => each.id === heir)?.bases[0]
    const manifest = first && (await objects.manifest(first.name).catch(ifUnusable(() => undefined)))
    // Nothing else shows which batches that log has.
    if (manifest?.spans === undefined) return undefined
    logs.push({ spans: manifest.spans.list, end: manifest.point.offset })
  }
  const [one, ...others] = logs
  const shared = Math.min(...others.map(({ spans }) => lastSharedOffset(one!.spans, spans) ?? 0))
  // The objects of a third log lower the limit.
  return shared === Infinity ? undefined : (await commonPoint(objects, id, one!, shared)).point
}

function movedTo(point: CommonPoint['point'], exit: Exit): Exit {
  const { fork } = exit
  if (point === undefined || fork?.wasRunning !== true || point.offset <= fork.after) return exit
  const sinceMs = Math.max(fork.sinceMs, point.timeMs + 1)
  return {
    ...exit,
    fork: { ...fork, after: point.offset, sinceMs, ownSinceMs: Math.max(fork.ownSinceMs, sinceMs) },
  }
}
