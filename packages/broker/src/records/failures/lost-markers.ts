/**
 * A transaction that has lost its marker would be decided by its producer's next one. So the batches that a transaction has before a
 * gap get their outcome as in a compaction, after which they depend on no marker. The gap may have no room for new markers.
 */
import { type Batch, nextOffset, type Offset } from '@quorate/base'
import { type BatchHeader, readBatchHeader, readRecords } from '@quorate/kafka-protocol'
import { decided } from '../cleanup/decided-batches.ts'
import { isDamage } from '../../errors.ts'
import { type Checkpoint, decodeAborts, decodeCheckpoint, encodeCheckpoint } from '../partition/checkpoint.ts'
import { parseLogName } from '../partition/log-name.ts'
import type { Abort } from '../partition/transactions.ts'
import type { Remainder } from '../storage/files/salvage.ts'
import { isFiller, type OffsetRange } from '../storage/gaps.ts'
import { indexName } from '../storage/index-logs.ts'
import type { Neighbors, Review } from '../storage/salvage-storage.ts'
import { SetAsideLogs } from './set-aside-logs.ts'

/** The batches that one transaction has in a range, which ends at a gap. */
interface Run extends OffsetRange {
  readonly producerId: number
  /** Whether the transaction had ended when the checkpoint was written. */
  readonly isCovered: boolean
}

/** Decides the transactions that may have lost their markers. @returns `undefined` if there are none */
export async function reviewTransactions(
  name: string,
  remainder: Remainder,
  neighbors: Neighbors,
): Promise<Review | undefined> {
  const key = parseLogName(name)?.key
  if (key === undefined) return undefined
  const checkpoint = unlessInvalid(() => decodeCheckpoint(remainder.checkpoint))
  const runs = checkpoint === undefined ? [] : await runsBeforeGaps(remainder, checkpoint)
  if (checkpoint === undefined || runs.length === 0) return undefined
  const byProducer = Map.groupBy(runs, ({ producerId }) => producerId)
  const runsOf = ({ producerId, firstOffset, markerOffset }: Abort): Run[] =>
    byProducer.get(producerId)?.filter(({ from }) => firstOffset <= from && from < markerOffset) ?? []
  const aborted = new Set(checkpoint.aborts.flatMap(runsOf))
  const abortsFrom = Math.max(remainder.startOffset, checkpoint.cleaner.markerOffset)
  const knowsAll = await readIndex(
    indexName(name),
    neighbors,
    { from: abortsFrom, to: checkpoint.indexedOffset },
    (abort) => {
      for (const run of runsOf(abort)) aborted.add(run)
    },
  )
  // Below `markerOffset` the aborts are forgotten. A transactional batch is there only if its compaction was lost.
  const isCommitted = (run: Run): boolean =>
    run.isCovered && knowsAll && run.from >= checkpoint.cleaner.markerOffset && !aborted.has(run)
  const isUndecided = (run: Run): boolean => !aborted.has(run) && !isCommitted(run)
  const transactions = checkpoint.transactions.filter(
    ({ producerId, markerOffset }) =>
      markerOffset >= 0 ||
      !byProducer.get(producerId)?.some(({ isCovered, from }) => !isCovered && from < checkpoint.offset),
  )
  return {
    ranges: runs,
    undecided: runs.filter(isUndecided).map(({ producerId, from, to }) => ({ producerId, from, to })),
    checkpoint: encodeCheckpoint({ ...checkpoint, transactions }),
    async amend(batches) {
      const kept: Batch[] = []
      const amended = batches.map((batch) => {
        const header = transactional(batch)
        if (header === undefined || header.isControl) return batch
        const run = byProducer
          .get(header.producerId)
          ?.find(({ from, to }) => from <= header.baseOffset && header.baseOffset < to)
        if (run !== undefined && isUndecided(run)) kept.push(decided(batch, header, true))
        return run === undefined ? batch : decided(batch, header, isCommitted(run))
      })
      if (kept.length === 0) return amended
      const aside = new SetAsideLogs(neighbors.writable!)
      await aside.load()
      await aside.keep(
        key,
        kept.map((batch) => [batch]),
      )
      return amended
    },
  }
}

/** The transactions without a marker at each gap, except those that the checkpoint shows as still open after it. */
async function runsBeforeGaps(
  { batches, endOffset, mayHaveLostMore }: Remainder,
  checkpoint: Checkpoint,
): Promise<Run[]> {
  const runs: Run[] = []
  /** The first offset of each producer since its last marker or run. */
  const open = new Map<number, Offset>()
  const saved = new Map(
    checkpoint.transactions
      .filter(({ markerOffset }) => markerOffset < 0)
      .map(({ producerId, firstOffset }) => [producerId, firstOffset]),
  )
  const atGap = (to: Offset, gapEnd: Offset): void => {
    const isAfterCheckpoint = gapEnd > checkpoint.offset
    for (const [producerId, from] of open) {
      const isCovered = from < (saved.get(producerId) ?? checkpoint.offset)
      if (!isCovered && !isAfterCheckpoint) continue
      runs.push({ producerId, from, to, isCovered })
      open.delete(producerId)
      if (!isCovered) saved.delete(producerId)
    }
    if (!isAfterCheckpoint) return
    // These have no batch left, and would never end.
    for (const [producerId, from] of saved)
      runs.push({ producerId, from, to: Math.max(from, to), isCovered: false })
    saved.clear()
  }
  for await (const batch of batches) {
    if (isFiller(batch)) atGap(batch.baseOffset, nextOffset(batch))
    const header = transactional(batch)
    if (header === undefined) continue
    const { producerId, baseOffset, isControl } = header
    if (isControl) open.delete(producerId)
    else open.getOrInsert(producerId, baseOffset)
    if (isControl && baseOffset >= checkpoint.offset) saved.delete(producerId)
  }
  if (mayHaveLostMore) atGap(endOffset, Infinity)
  return runs
}

/** Reads the aborts whose markers are in a range. @returns false if some cannot be read */
async function readIndex(
  name: string,
  neighbors: Neighbors,
  { from, to }: OffsetRange,
  onAbort: (abort: Abort) => void,
): Promise<boolean> {
  if (from >= to) return true
  if (!(await neighbors.names()).includes(name)) return false
  const { state, reader } = neighbors.stored(name)
  if (from < state.startOffset || to > state.endOffset) return false
  try {
    for (let offset = from; offset < to;) {
      const [page] = await reader.read(offset, 1)
      const value = page && readRecords(page.payload)[0]?.value
      const aborts = value && decodeAborts(value)
      if (!aborts) return false
      for (const abort of aborts) onAbort(abort)
      offset = nextOffset(page)
    }
    return true
  } catch (error) {
    if (isDamage(error)) return false
    throw error
  }
}

function transactional({ payload }: Batch): BatchHeader | undefined {
  const header = unlessInvalid(() => readBatchHeader(payload))
  return header?.isTransactional ? header : undefined
}

/** A storage can hold logs that no broker wrote. */
function unlessInvalid<Result>(decode: () => Result): Result | undefined {
  try {
    return decode()
  } catch {
    return undefined
  }
}
