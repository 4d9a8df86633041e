import { StoreError } from '../../errors.ts'
import type { EarlierSnapshot, OrderedBatch, Position } from '../../protocol/ordering.ts'
import { decodeEntry, type EntryContent } from './entry-codec.ts'
import type { LogEntry, LogPage, PagedSharedLog, SharedLog } from './shared-log.ts'

/** Entries in a page of a log that has no `readPage`. */
const pageEntries = 64

/** Maximum number of batches in an entry. A batch's position is derived from the number of its entry. */
export const maxBatches = 4_096

/** The position of batch `index` of entry `number`. */
export function positionOf(number: number, index: number): Position {
  return number * maxBatches + index
}

/** The number of the entry that holds the batch at `position`. */
export function entryOf(position: Position): number {
  return Math.floor(position / maxBatches)
}

/** The newest snapshot, without the backend's own first piece. */
export async function* newestSnapshotOf(
  log: Pick<SharedLog, 'newestSnapshot'>,
): AsyncGenerator<EarlierSnapshot, void, undefined> {
  const snapshot = await log.newestSnapshot()
  if (snapshot === undefined) return
  const rest = snapshot.pieces[Symbol.asyncIterator]()
  await rest.next()
  yield { next: positionOf(snapshot.at.number + 1, 0), contents: { [Symbol.asyncIterator]: () => rest } }
}

/** Reads the page that starts at entry `number`. */
export async function readPage(log: SharedLog | PagedSharedLog, number: number): Promise<LogPage> {
  if (!('read' in log)) return log.readPage(number)
  const entries = await log.read(number, pageEntries)
  return { entries, hasMore: entries.length >= pageEntries }
}

/** Reads the retained batches from `position` through entry `end`. */
export async function* readBatches(
  log: SharedLog | PagedSharedLog,
  position: Position,
  end: number,
): AsyncGenerator<readonly OrderedBatch[], void, undefined> {
  let next = Math.max(1, entryOf(position))
  while (next <= end) {
    // The first entry of a page comes without its bytes.
    const { entries } = await readPage(log, next - 1)
    const wanted = entries.filter(({ number }) => number >= next && number <= end)
    if (wanted.length === 0) return
    yield wanted.flatMap(batchesOf).filter((batch) => batch.position >= position)
    next = (wanted.at(-1)?.number ?? end) + 1
  }
}

/** Decodes an entry. @throws STORE_RECORD_UNREADABLE */
export function contentOf(bytes: Uint8Array): EntryContent {
  try {
    return decodeEntry(bytes)
  } catch (cause) {
    const message = `cannot decode a log entry: ${(cause as Error).message}`
    throw new StoreError('STORE_RECORD_UNREADABLE', message, {}, { cause })
  }
}

function batchesOf({ number, bytes }: LogEntry): OrderedBatch[] {
  return contentOf(bytes).batches.map((batch, index) => ({
    position: positionOf(number, index),
    bytes: batch,
  }))
}
