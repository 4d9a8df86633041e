/*
 * What a restore makes of a lineage that two logs have shared. Each log that leaves records an exit, which names the objects that
 * are its own. Without them, the lineage holds only the log that has stayed.
 */
import { StoreError } from '../../../errors.ts'
import type { Fork } from '../format/documents.ts'
import type { ArchiveObjects } from '../objects.ts'
import { basesFor, type Until } from '../planner.ts'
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
export function rivalsError(lineage: StoredLineage, rivals: Rivals): StoreError {
  const after = Math.min(...rivals.map(({ fromOffset }) => fromOffset))
  return forkError(lineage, { after }, `: one wrote ${rivals[0].name}, and the other ${rivals[1].name}`)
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

function forksOf({ exits }: StoredLineage): Fork[] {
  return [...exits.values()].flatMap(({ fork }) => fork ?? [])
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

function forkError({ id, exits }: StoredLineage, { after }: Pick<Fork, 'after'>, proof = ''): StoreError {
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
