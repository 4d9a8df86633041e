import { join } from 'node:path'
import { type Batch, nextOffset } from '@quorate/base'
import { visitAll } from '../../../serial.ts'
import { emptyBatches } from '../gaps.ts'
import type { CatalogPlace } from './catalog.ts'
import type { Summary } from './catalog-file.ts'
import { readFile } from './disk.ts'
import { SegmentEvidence } from './evidence.ts'
import { type FoundChange, type Group, groupsIn, hasBrokenHeader } from './journal-format.ts'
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
  /** The bytes of the newest group. */
  readonly last?: Buffer
  /** A write that the crash interrupted, as far as anything shows. It must be erased before its sequence number is used again. */
  readonly torn?: TornGroup | undefined
}

/** The place of an incomplete group, and its changes if they are known. */
export interface TornGroup {
  readonly file: number
  readonly position: number
  readonly changes?: readonly Change[] | undefined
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

/**
 * Applies the journal to the logs of the catalog, by id, and marks those that may have lost a change as damaged.
 *
 * @param durableSequence - a group that is known to have been durable
 */
export async function replayJournal(
  place: CatalogPlace,
  summary: Summary,
  logs: Map<number, LogState>,
  {
    wallTimeMs,
    durableSequence,
    hasDirectory,
  }: {
    readonly wallTimeMs: number
    readonly durableSequence: number
    readonly hasDirectory: (logName: string) => boolean
  },
): Promise<Replay> {
  const { groups, files, isCutShort } = await readGroups(place, summary)
  const evidence = new SegmentEvidence(place, hasDirectory)
  const changed = new Set<LogState>()
  const deleted: LogState[] = []
  let [nextSequence, hasGap, hasDamage] = [summary.firstSequence, isCutShort, false]
  const apply = ({ sequence, changes }: Group): void => {
    hasGap ||= sequence !== nextSequence
    nextSequence = sequence + 1
    for (const change of changes) {
      const { kind, id } = change
      const created = logs.has(id) ? undefined : createdBy(change, hasGap && id >= summary.nextLogId)
      if (created !== undefined) {
        logs.set(id, created)
        evidence.add(created)
      }
      const log = logs.get(id)
      if (log === undefined || sequence <= log.sequence) continue
      hasDamage ||= change.isDamaged
      log.isDamaged ||= change.isDamaged
      const applicable = hasGap || log.isDamaged ? mended(log, change) : change
      if (applicable !== undefined) applyChange(log, applicable, { sequence, wallTimeMs })
      evidence.changed(log)
      changed.add(log)
      if (kind !== Kind.delete) continue
      logs.delete(id)
      changed.delete(log)
      deleted.push(log)
    }
  }

  await visitAll(logs.values(), (log) => evidence.add(log))
  // Each write starts after the one before it is durable, so only the last one can be incomplete.
  const newest = groups.at(-1)
  const mayBeTorn =
    newest !== undefined &&
    newest.sequence > durableSequence &&
    newest.changes.some(({ isDamaged }) => isDamaged)
  await visitAll(mayBeTorn ? groups.slice(0, -1) : groups, apply, changeCount)
  hasGap ||= mayBeTorn && newest.sequence !== nextSequence
  let hasLostEnd = hasGap || (await evidence.showsLoss(logs.values()))
  const isTorn = mayBeTorn && !hasLostEnd
  if (isTorn) groups.pop()
  else if (mayBeTorn) {
    apply(newest)
    hasLostEnd = hasGap || (await evidence.showsLoss(logs.values()))
  }
  // The catalog can be ahead of the journal's start, but never of its end.
  const knownSequence = [...logs.values()].reduce((max, log) => Math.max(max, log.sequence), durableSequence)
  hasGap ||= hasLostEnd || knownSequence >= nextSequence
  nextSequence = Math.max(nextSequence, knownSequence + 1)
  if (hasGap) for (const log of logs.values()) changed.add(Object.assign(log, { isDamaged: true }))

  const { file = 0, position: start = 0, end: position = 0 } = groups.at(-1) ?? {}
  const firstSequence = groups.find((group) => group.file === file)?.sequence ?? nextSequence
  const brokenAfter = (group: Pick<FoundGroup, 'end' | 'file'>): TornGroup | undefined =>
    [
      { file: group.file, position: group.end },
      { file: 1 - group.file, position: 0 },
    ].find((at) => hasBrokenHeader(files[at.file]!, summary.marker, at.position))
  // If a further write has begun, it may have changed other logs.
  const torn = isTorn
    ? { ...newest, changes: brokenAfter(newest) ? undefined : newest.changes }
    : brokenAfter({ file, end: position })
  const last = position > 0 && { last: files[file]!.subarray(start, position) }
  const end = { file, position, nextSequence, firstSequence, ...last, ...(torn && { torn }) }
  return { end, changed, deleted, hasGap, hasDamage: hasDamage || hasGap }
}

/** The last contiguous batches that the journal has for a log, up to the change with `lastSequence`. */
export async function journaledBatches(
  place: CatalogPlace,
  summary: Summary,
  { id, sequence: lastSequence }: LogState,
): Promise<Batch[]> {
  const batches: Batch[] = []
  for (const { sequence, changes } of (await readGroups(place, summary)).groups) {
    const change = changes.find((one) => one.id === id && one.kind === Kind.write && one.batches.length > 0)
    if (change === undefined || sequence > lastSequence) continue
    const { baseOffset } = change.batches[0]!
    batches.length = batches.findLastIndex((batch) => nextOffset(batch) === baseOffset) + 1
    for (const batch of change.batches) batches.push(batch)
  }
  return batches
}

async function readGroups(
  { path, disk, tuning }: CatalogPlace,
  { marker, firstSequence }: Summary,
): Promise<{ groups: FoundGroup[]; files: Buffer[]; isCutShort: boolean }> {
  const groups: FoundGroup[] = []
  const files: Buffer[] = []
  let isCutShort = false
  for (const [file, name] of Entry.journals.entries()) {
    const bytes = (await readFile(disk, join(path, name))) ?? Buffer.alloc(0)
    const found: Group[] = []
    await visitAll(groupsIn(bytes, marker, firstSequence), (group) => found.push(group), changeCount)
    isCutShort ||= bytes.length < (found.at(-1)?.fileBytes ?? tuning.journalStepBytes)
    files.push(bytes)
    for (const group of found) groups.push({ ...group, file })
  }
  return { groups: groups.toSorted((one, other) => one.sequence - other.sequence), files, isCutShort }
}

function changeCount({ changes }: Group): number {
  return changes.length
}

/** The log that begins with a change. If its creation may be lost, its name is too, but its batches are kept. */
function createdBy({ kind, id, name, batches }: Change, mayBeLost: boolean): LogState | undefined {
  if (kind === Kind.create) return stateOf(emptyRecord(id, name!))
  if (!mayBeLost || kind !== Kind.write || batches.length === 0) return undefined
  const { baseOffset } = batches[0]!
  return stateOf({ ...emptyRecord(id, `unnamed.${id}`), startOffset: baseOffset, endOffset: baseOffset })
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
