import { join } from 'node:path'
import { type Batch, nextOffset } from '@quorate/base'
import { batchIndex } from '../batch-list.ts'
import type { CatalogPlace } from './catalog.ts'
import { readFile } from './disk.ts'
import { frameBody } from './frames.ts'
import { findGroups, markerBytes } from './journal-format.ts'
import { directoryOf, Entry, segmentFileName, segmentIdOf } from './layout.ts'
import { applyChange, foundLog, Kind, type LogState } from './log-state.ts'
import { scavenge } from './scavenge.ts'
import { newSegment } from './segment-files.ts'

/** The last contiguous batches that the journal has for one log. Its name is known only if the journal has that too. */
interface Tail {
  name?: string | undefined
  readonly batches: Batch[]
}

/**
 * Reads the journal of a storage that has lost both catalogs, and with them the log of each id. The batches are never added to a
 * directory's log, which they may only seem to continue. Each of `found` instead ends after the offsets that may have been its own.
 *
 * @returns new logs for the batches that no directory is known to have
 */
export async function readUnlistedJournal(
  place: CatalogPlace,
  found: readonly LogState[],
  takeId: () => number,
): Promise<LogState[]> {
  const tails = await readTails(place)
  if (tails.length === 0) return []
  const [owned, stored] = [new Set<Tail>(), new Set<Tail>()]
  const withoutTail: LogState[] = []
  const reserve = (log: LogState, own: readonly Tail[]): void => {
    for (const { batches } of own) log.endOffset = Math.max(log.endOffset, nextOffset(batches.at(-1)!))
    log.startOffset = log.endOffset
  }
  for (const log of found) {
    const batches = await lastSegment(place, log.name)
    const last = batches.at(-1)
    const own = tails.filter((tail) =>
      tail.name === undefined ? last && has(tail.batches, last) : tail.name === log.name,
    )
    for (const tail of own) (tail.batches.every((batch) => has(batches, batch)) ? stored : owned).add(tail)
    log.endOffset = last === undefined ? 0 : nextOffset(last)
    reserve(log, own)
    if (own.length === 0) withoutTail.push(log)
  }
  const unknown = tails.filter((tail) => tail.name === undefined && !owned.has(tail) && !stored.has(tail))
  for (const log of withoutTail)
    reserve(
      log,
      unknown.filter(({ batches }) => batches[0]!.baseOffset <= log.endOffset),
    )

  const names = new Set(found.map(({ name }) => name))
  return tails
    .filter((tail) => !stored.has(tail))
    .map(({ name, batches }) => {
      let id = takeId()
      while (names.has(`unnamed.${id}`)) id = takeId()
      const log = foundLog(id, name === undefined || names.has(name) ? `unnamed.${id}` : name)
      names.add(log.name)
      log.startOffset = batches[0]!.baseOffset
      applyChange(log, { kind: Kind.write, id, batches }, { sequence: 0, wallTimeMs: 0 })
      return log
    })
}

async function readTails({ path, disk }: CatalogPlace): Promise<Tail[]> {
  const files = await Promise.all(
    Entry.journals.map(async (name) => (await readFile(disk, join(path, name))) ?? Buffer.alloc(0)),
  )
  const marker = files.find((bytes) => bytes[0] && frameBody(bytes, markerBytes))?.subarray(0, markerBytes)
  const groups = marker === undefined ? [] : files.flatMap((bytes) => findGroups(bytes, marker, 0))
  const tails = new Map<number, Tail>()
  for (const { changes } of groups.toSorted((one, other) => one.sequence - other.sequence))
    for (const { kind, id, name, offset, batches } of changes) {
      const tail = tails.getOrInsertComputed(id, () => ({ batches: [] }))
      tail.name = name ?? tail.name
      if (kind === Kind.reset || kind === Kind.delete) tail.batches.length = 0
      const from = batches[0]?.baseOffset ?? offset
      if (kind !== Kind.write || from === undefined) continue
      tail.batches.length = tail.batches.findLastIndex((batch) => nextOffset(batch) === from) + 1
      for (const batch of batches) tail.batches.push(batch)
    }
  return [...tails.values()].filter(({ batches }) => batches.length > 0)
}

async function lastSegment({ path, disk }: CatalogPlace, logName: string): Promise<readonly Batch[]> {
  const directory = join(path, directoryOf(logName))
  const { baseOffset, version } = (await disk.list(directory))
    .flatMap(({ name }) => segmentIdOf(name) ?? [])
    .reduce((last, id) => (id.baseOffset > last.baseOffset ? id : last))
  const files: Parameters<typeof scavenge>[0] = {
    readAll: async (id, kind) =>
      (await readFile(disk, join(directory, segmentFileName(id, kind)))) ?? Buffer.alloc(0),
  }
  return (await scavenge(files, newSegment(baseOffset, version))).batches
}

function has(batches: readonly Batch[], { baseOffset, payload }: Batch): boolean {
  const other = batches[batchIndex(batches, baseOffset)]
  return other !== undefined && Buffer.compare(other.payload, payload) === 0
}
