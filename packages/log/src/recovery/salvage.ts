import type { EpochStart, HardState } from '@quorate/base'
import { newEpochs } from '../format/epochs.ts'
import { chunkError } from '../reading/batch-source.ts'
import type { BatchSource } from '../reading/batch-source.ts'
import type { Finding } from '../recovery-report.ts'
import { extentAt, extentsOf, stateOf } from '../storage/log-state.ts'
import type { LogState } from '../storage/log-state.ts'
import { findingOf } from './damage.ts'

const readBytes = 1024 * 1024

/**
 * Reads a damaged log from its start, and ends it at the first batch that is missing or corrupt. The epochs are taken
 * from the batches. Memory is bounded.
 *
 * @param vote The second copy of the log's latest vote. It is used if the stored hard state is older.
 * @throws LOG_IO
 */
export async function trustedPrefix(
  source: BatchSource,
  state: LogState,
  vote: HardState | undefined,
): Promise<{ state: LogState; findings: Finding[] }> {
  const { tail } = state
  const findings: Finding[] = []
  const epochs: EpochStart[] = []
  let endOffset = tail.startOffset
  try {
    while (endOffset < tail.endOffset)
      for (const chunk of await source.chunks(state, endOffset, readBytes)) {
        const last = epochs.at(-1)?.epoch
        if (chunk.batches[0]!.epoch < (last ?? 0))
          throw chunkError(endOffset, 'belongs to a truncated suffix')
        // If the record of a truncation is lost, the next extent can begin inside a batch that it had removed.
        const isCut = chunk.endOffset > (extentAt(state, endOffset)?.to ?? Infinity)
        const whole = isCut ? chunk.batches.slice(0, -1) : chunk.batches
        for (const { epoch, startOffset } of newEpochs(whole, last))
          epochs.push({ epoch, startOffset: Math.max(startOffset, tail.startOffset) })
        endOffset = isCut ? Math.max(endOffset, chunk.batches.at(-1)!.baseOffset) : chunk.endOffset
        if (isCut) throw chunkError(endOffset, 'belongs to a truncated suffix')
      }
  } catch (error) {
    findings.push({ ...findingOf(error), offset: endOffset })
  }
  const stored = tail.hardState
  const isStale =
    vote !== undefined &&
    (stored === undefined || stored.epoch < vote.epoch + (stored.vote?.id === vote.vote?.id ? 0 : 1))
  const trusted = { ...tail, endOffset, epochs, hardState: isStale ? vote : stored }
  return { state: stateOf(trusted, state.run, extentsOf(state)), findings }
}

/** Verifies the first and last chunk of a log. The others are verified when they are read. @throws LOG_IO */
export async function checkEnds(source: BatchSource, state: LogState): Promise<Finding[]> {
  const { startOffset, endOffset } = state.tail
  if (startOffset === endOffset) return []
  try {
    const [first] = await source.chunks(state, startOffset, 0)
    if (first!.endOffset < endOffset) await source.chunks(state, endOffset - 1, 0)
    return []
  } catch (error) {
    return [findingOf(error)]
  }
}
