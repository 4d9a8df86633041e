import type { Batch, Logger, Offset } from '@quorate/base'
import { type BatchHeader, splitBatches, verifyBatch } from '@quorate/kafka-protocol'
import { followsUncleanElection, truncationOffset } from '../partition/divergence.ts'
import { readMarker } from '../partition/marker.ts'
import { largestBatchBytes } from '../partition/topic-config.ts'
import type { Replica } from '../replicas/replica.ts'
import { type Answer, AnswerKind, type Position } from './replica-fetch-api.ts'

/** What a follower needs to apply answers. */
export interface AnswerContext {
  /** Copies batches of a partition into a new kept log, and resolves with its name. */
  readonly keep: (key: string, pieces: AsyncIterable<readonly Batch[]>) => Promise<string>
  readonly logger: Logger
}

/** The position of a follower whose log is idle. */
export function positionOf({ partition: { topicId, partitionId, leaderEpoch }, log }: Replica): Position {
  return {
    topicId,
    partitionId,
    leaderEpoch,
    fetchOffset: log.endOffset,
    lastFetchedEpoch: log.lastEpoch,
    logStartOffset: log.startOffset,
    highWatermark: log.highWatermark,
    replicatedOffset: log.replicatedOffset,
    compactedOffset: log.compactedOffset,
    cleanOffset: log.cleaner.cleanOffset,
  }
}

/**
 * Applies the leader's answer to a follower's log. An invalid answer changes nothing.
 *
 * @returns false if the follower should pause before it fetches this partition again
 */
export async function applyAnswer(
  replica: Replica,
  answer: Answer,
  context: AnswerContext,
): Promise<boolean> {
  const { logger } = context
  const { log, name: partition } = replica
  try {
    switch (answer.kind) {
      case AnswerKind.records:
        return await appendRecords(replica, answer)
      case AnswerKind.truncate: {
        const offset = truncationOffset(log, {
          epoch: answer.divergingEpoch,
          endOffset: answer.divergingEndOffset,
        })
        if (offset >= log.endOffset) throw new Error(`there is nothing to truncate at offset ${offset}`)
        const fields = { partition, offset, endOffset: log.endOffset, highWatermark: log.highWatermark }
        if (!(await mayDiscard(replica, offset, context))) return false
        logger.info(fields, "truncating records that are not in the leader's log")
        return await log.truncate(offset)
      }
      case AnswerKind.reset: {
        const { logStartOffset, producers, transactions } = answer
        if (
          !Number.isSafeInteger(logStartOffset) ||
          logStartOffset < 0 ||
          producers.some(({ batches, markers }) => batches.length + markers.length === 0) ||
          transactions.some(
            ({ firstOffset, markerOffset }, index) =>
              firstOffset <= (transactions[index - 1]?.firstOffset ?? -1) ||
              Math.max(firstOffset, markerOffset) >= logStartOffset,
          )
        )
          throw new Error(`cannot reset the log to offset ${logStartOffset}`)
        // After an unclean election, the offsets that the leader has deleted may have held other records.
        const from = followsUncleanElection(replica.partition, log) ? log.startOffset : logStartOffset
        if (!(await mayDiscard(replica, from, context))) return false
        logger.info({ partition, logStartOffset }, "restarting a log at the leader's start offset")
        return await log.reset(logStartOffset, { producers, transactions })
      }
      default:
        return false
    }
  } catch (err) {
    logger.error({ err, partition }, "the leader's response is invalid and was ignored")
    return false
  }
}

/**
 * Keeps a copy of the records from `offset` on if any of them may have been committed, because no other replica may have it. The high
 * watermark of a follower is only a lower bound, so after an unclean election that holds for all.
 */
async function mayDiscard(
  replica: Replica,
  offset: Offset,
  { keep, logger }: AnswerContext,
): Promise<boolean> {
  const { key, name: partition, log, following } = replica
  const { startOffset, highWatermark, endOffset } = log
  const from = Math.max(offset, startOffset)
  if (from >= (followsUncleanElection(replica.partition, log) ? endOffset : highWatermark)) return true
  const lacks = from < highWatermark ? 'lacks' : 'possibly lacks'
  const fields = { partition, offset, highWatermark, endOffset }
  try {
    logger.warn(
      { ...fields, log: await keep(key, log.scan(offset, endOffset)) },
      `the leader ${lacks} committed records after an unclean election; they are moved to a kept log, see quorate kept-logs list`,
    )
  } catch (err) {
    logger.error({ ...fields, err }, 'cannot keep the committed records that the leader lacks; retrying')
    return false
  }
  return replica.following === following
}

async function appendRecords(replica: Replica, answer: Answer): Promise<boolean> {
  const { log, following } = replica
  const { rollbacks } = log
  const batches = splitBatches(answer.records)
  const headers = batches.map((batch) => verifyBatch(batch))
  checkOrder(replica, headers)
  for (let index = 0; index < headers.length; index++)
    if (headers[index]!.isControl) readMarker(batches[index]!)
  for (const [index, header] of headers.entries())
    log.append(batches[index]!, header, header.baseOffset, header.leaderEpoch)
  await log.busy
  if (replica.following !== following) return true
  log.highWatermark = Math.max(log.highWatermark, Math.min(answer.highWatermark, log.endOffset))
  log.replicatedOffset = Math.max(0, Math.min(answer.replicatedOffset, log.highWatermark))
  log.compactedOffset = Math.max(log.compactedOffset, answer.compactedOffset)
  replica.review()
  if (answer.logStartOffset > log.startOffset) await log.deleteBefore(answer.logStartOffset)
  return log.rollbacks === rollbacks
}

/** The checksum of a batch covers neither its offset nor its epoch. */
function checkOrder({ log, partition }: Replica, headers: readonly BatchHeader[]): void {
  let offset = log.nextOffset
  let epoch = log.epochs.at(-1)?.epoch ?? 0
  for (const { baseOffset, lastOffsetDelta, leaderEpoch, byteLength } of headers) {
    const endOffset = baseOffset + lastOffsetDelta + 1
    // Only the batch that holds the start offset can begin before the end of the log.
    const overlaps = baseOffset < offset && offset > log.startOffset
    if (overlaps || endOffset <= offset || endOffset - offset >= 2 ** 32)
      throw new Error(`a batch with offsets [${baseOffset}, ${endOffset}) cannot follow offset ${offset}`)
    if (leaderEpoch < epoch || leaderEpoch > partition.leaderEpoch)
      throw new Error(`a batch has epoch ${leaderEpoch}; expected ${epoch} to ${partition.leaderEpoch}`)
    if (byteLength > largestBatchBytes) throw new Error(`a batch has ${byteLength} bytes`)
    offset = endOffset
    epoch = leaderEpoch
  }
}
