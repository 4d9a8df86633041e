/*
 * What a restore makes of a lineage that two logs have shared. Each log that leaves records an exit, which names the objects that
 * are its own. Without them, the lineage holds only the log that has stayed.
 */
import { StoreError } from '../../../errors.ts'
import type { Fork, Manifest } from '../format/documents.ts'
import type { ArchiveObjects } from '../objects.ts'
import { basesFor, type Until } from '../planner.ts'
import { commonPoint } from './common-point.ts'
import type { Rivals } from './fork-detector.ts'
import { chooseLineage, endOf, type StoredArchive, type StoredLineage } from './lineages.ts'

/** The clocks of two stores may differ by this much. */
const clockSkewMs = 60_000

/** The lineage that has the log that was asked for at `until`. @throws STORE_ARCHIVE_LINEAGES, and what `chooseLineage` throws */
export async function lineageFor(
  objects: ArchiveObjects,
  archive: StoredArchive,
  until: Until,
  wanted: string | undefined,
): Promise<StoredLineage> {
  const lineage = ancestorAt(archive.lineages, chooseLineage(archive, until, wanted), until)
  const crossed = forksOf(lineage).filter((fork) => isAcross(fork, until))
  for (const fork of crossed)
    if (wanted === undefined ? hasWritten(fork, until) : isShared(fork, until)) throw forkError(lineage, fork)
  const shared = crossed.find(({ wasRunning }) => wasRunning)
  if (shared === undefined) return lineage
  const rest = without(lineage, crossed)
  const end = await endOf(objects, rest)
  const hasEnded = forksOf(lineage).some(
    ({ wasRunning, last }) => wasRunning && end.timeMs <= last.timeMs + clockSkewMs,
  )
  // A time means nothing in a lineage in which no log has stayed. The other one may have stopped before it could leave.
  if (end.offset <= shared.after || (hasEnded && until.offset === undefined)) throw forkError(lineage, shared)
  return rest
}

/** The lineage without the objects of the logs that have left it. */
export function without(lineage: StoredLineage, forks: readonly Fork[] = forksOf(lineage)): StoredLineage {
  const hidden = new Set(forks.flatMap(({ objects }) => objects))
  const { head, bases } = lineage
  return {
    ...lineage,
    hidden,
    bases: bases.filter(({ name }) => !hidden.has(name)),
    head: hidden.has(head?.chunk ?? '') ? undefined : head,
  }
}

/** STORE_ARCHIVE_LINEAGES for a fork that only the chunks show. */
export async function rivalsError(
  objects: ArchiveObjects,
  lineage: StoredLineage,
  { spans, point }: Manifest,
  rivals: Rivals,
): Promise<StoreError> {
  const from = Math.min(...rivals.map(({ fromOffset }) => fromOffset))
  // The chunks may overlap only long after the fork, if one of the logs has a gap.
  const common =
    spans && (await commonPoint(objects, lineage.id, { spans: spans.list, end: point.offset }, from))
  const after = common === undefined || common.limit === from ? from : (common.point?.offset ?? common.limit)
  return forkError(lineage, { after }, `: one wrote ${rivals[0].name}, and the other ${rivals[1].name}`)
}

/** STORE_ARCHIVE_LINEAGES for a point at `offset` that the log of `base` does not have, as `object` shows. */
export async function otherLogError(
  objects: ArchiveObjects,
  lineage: StoredLineage,
  base: Manifest,
  offset: number,
  object: string,
): Promise<StoreError> {
  const log = { spans: base.spans?.list ?? [], end: base.point.offset }
  const { point, limit } = await commonPoint(objects, lineage.id, log, offset - 1)
  return forkError(
    lineage,
    { after: point?.offset ?? limit },
    `: ${object} is of another log than offset ${offset}`,
  )
}

/** The points before a fork are in the lineage that the log has left. */
function ancestorAt(all: readonly StoredLineage[], lineage: StoredLineage, until: Until): StoredLineage {
  if (basesFor(lineage.bases, until).usable.length > 0) return lineage
  for (const parent of all) {
    const fork = parent.exits.get(lineage.id)?.fork
    if (fork === undefined) continue
    if (isAcross(fork, until)) throw forkError(parent, fork)
    const others = all.filter((other) => other !== parent)
    return ancestorAt(others, parent, until)
  }
  return lineage
}

/** The earliest first. */
export function forksOf({ exits }: StoredLineage): Fork[] {
  return [...exits.values()]
    .flatMap(({ fork }) => fork ?? [])
    .toSorted((one, other) => one.after - other.after)
}

/** Whether the two logs may differ at `until`. */
function isAcross(fork: Fork, { offset, timeMs = Infinity }: Until): boolean {
  return offset === undefined ? timeMs >= fork.sinceMs : offset > fork.after
}

/** Whether the log that has left had writes of its own by `until`, which lies across the fork. */
function hasWritten(fork: Fork, { timeMs = Infinity }: Until): boolean {
  return timeMs >= fork.ownSinceMs
}

/** Whether the log that has left had reached `until` under the name of this lineage too. */
function isShared({ wasRunning, last }: Fork, { offset, timeMs = Infinity }: Until): boolean {
  return wasRunning && (offset === undefined ? timeMs <= last.timeMs : offset <= last.offset)
}

function forkError(lineage: StoredLineage, found: Pick<Fork, 'after'>, proof = ''): StoreError {
  const { id, exits } = lineage
  // The exit of the other log may refuse that offset too.
  const after = forksOf(lineage).reduceRight(
    (offset, fork) => (isAcross(fork, { offset }) && isShared(fork, { offset }) ? fork.after : offset),
    found.after,
  )
  const left = [...exits].filter(([, { fork }]) => fork !== undefined).map(([child]) => child)
  const next =
    left.length === 0
      ? 'Each store begins a new lineage within a minute of running'
      : `They continue in the lineages ${(left.length === 1 ? [id, ...left] : left).join(' and ')}`
  const message =
    `two logs differ in the lineage ${id} after offset ${after}, as a store and its copy do${proof}. ${next}. ` +
    'Restore to that offset, or to a later point of the `lineage` in the status of the store'
  return new StoreError('STORE_ARCHIVE_LINEAGES', message, { lineages: [id, ...left], offset: after })
}
