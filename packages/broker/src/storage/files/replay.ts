import { join } from 'node:path'
import { emptyBatches } from '../gaps.ts'
import type { CatalogPlace, Summary } from './catalog.ts'
import { readFile } from './disk.ts'
import { findGroups, type FoundChange, type Group } from './journal-format.ts'
import { Entry } from './layout.ts'
import { applyChange, type Change, emptyRecord, Kind, type LogState, stateOf } from './log-state.ts'

/** Where the journal continues. */
export interface JournalEnd {
  /** The file with the newest group. */
  readonly file: number
  readonly position: number
  readonly nextSequence: number
  /** The sequence number at which that file starts. */
  readonly firstSequence: number
  /** A write that the crash interrupted. It must be erased before its sequence number is used again. */
  readonly torn?: { readonly file: number; readonly position: number }
}

/** What a replay found. */
export interface Replay {
  readonly end: JournalEnd
  /** The logs that it changed and that still exist. */
  readonly changed: ReadonlySet<LogState>
  readonly deleted: readonly LogState[]
  /** Whole groups are missing, so any log may have lost changes. */
  readonly hasGap: boolean
  readonly hasDamage: boolean
}

interface FoundGroup extends Group {
  readonly file: number
}

/** The result for a journal that holds nothing. */
export function emptyReplay({ firstSequence }: Summary): Replay {
  const end = { file: 0, position: 0, nextSequence: firstSequence, firstSequence }
  return { end, changed: new Set(), deleted: [], hasGap: false, hasDamage: false }
}

/** Applies the journal to the logs of the catalog, by id, and marks those that may have lost a change as damaged. */
export async function replayJournal(
  place: CatalogPlace,
  summary: Summary,
  logs: Map<number, LogState>,
  wallTimeMs: number,
): Promise<Replay> {
  const { groups, isCutShort } = await readGroups(place, summary)
  // Each write starts after the one before it is durable, so only the last one can be incomplete.
  const torn = groups.at(-1)?.changes.some(({ isDamaged }) => isDamaged) ? groups.pop() : undefined
  const changed = new Set<LogState>()
  const deleted: LogState[] = []
  let [nextSequence, hasGap, hasDamage] = [summary.firstSequence, isCutShort, false]
  for (const { sequence, changes } of groups) {
    hasGap ||= sequence !== nextSequence
    nextSequence = sequence + 1
    for (const change of changes) {
      const { kind, id } = change
      if (kind === Kind.create && !logs.has(id)) logs.set(id, stateOf(emptyRecord(id, change.name!)))
      const log = logs.get(id)
      if (log === undefined || sequence <= log.sequence) continue
      hasDamage ||= change.isDamaged
      log.isDamaged ||= change.isDamaged
      const applicable = hasGap || log.isDamaged ? mended(log, change) : change
      if (applicable !== undefined) applyChange(log, applicable, { sequence, wallTimeMs })
      changed.add(log)
      if (kind !== Kind.delete) continue
      logs.delete(id)
      changed.delete(log)
      deleted.push(log)
    }
  }
  hasGap ||= torn !== undefined && torn.sequence !== nextSequence
  nextSequence = torn?.sequence ?? nextSequence
  for (const log of logs.values()) {
    // The catalog can be ahead of the journal's start, but never of its end.
    hasGap ||= log.sequence >= nextSequence
    nextSequence = Math.max(nextSequence, log.sequence + 1)
  }
  if (hasGap) for (const log of logs.values()) changed.add(Object.assign(log, { isDamaged: true }))
  const { file = 0, end: position = 0 } = groups.at(-1) ?? {}
  const firstSequence = groups.find((group) => group.file === file)?.sequence ?? nextSequence
  const end = { file, position, nextSequence, firstSequence, ...(torn && { torn }) }
  return { end, changed, deleted, hasGap, hasDamage: hasDamage || hasGap }
}

async function readGroups(
  { path, disk, tuning }: CatalogPlace,
  { marker, firstSequence }: Summary,
): Promise<{ groups: FoundGroup[]; isCutShort: boolean }> {
  const groups: FoundGroup[] = []
  let isCutShort = false
  for (const [file, name] of Entry.journals.entries()) {
    const bytes = (await readFile(disk, join(path, name))) ?? Buffer.alloc(0)
    const found = findGroups(bytes, marker, firstSequence)
    isCutShort ||= bytes.length < (found.at(-1)?.fileBytes ?? tuning.journalStepBytes)
    for (const group of found) groups.push({ ...group, file })
  }
  return { groups: groups.toSorted((one, other) => one.sequence - other.sequence), isCutShort }
}

/** Makes a change fit a log that has missed others, so that a salvage finds as much as possible. */
function mended(log: LogState, change: FoundChange): Change | undefined {
  const { kind, batches, offset = log.endOffset } = change
  if (change.isDamaged) log.checkpoint = undefined
  if (kind === Kind.replace) return undefined
  if (kind === Kind.start) return offset > log.startOffset && offset < log.endOffset ? change : undefined
  if (kind !== Kind.write) return change
  const { baseOffset = Math.min(offset, log.endOffset), epoch = 0 } = batches[0] ?? {}
  if (baseOffset < log.endOffset) return { ...change, offset: baseOffset }
  const lost = emptyBatches(log.endOffset, baseOffset, log.epochs.at(-1)?.epoch ?? epoch)
  return { ...change, offset: undefined, batches: [...lost, ...batches] }
}
