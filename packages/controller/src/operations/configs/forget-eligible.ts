/**
 * Under a new `min.insync.replicas`, a leader may commit records that its eligible leader replicas lack, so its partition must forget
 * them. A partition without a leader commits nothing, and needs them for its election. `ClearElr` would clear both kinds.
 *
 * Forgetting early is safe, and forgetting late is not. A large change therefore clears in steps, and writes the minimum with the last
 * one. No progress is stored: the image counts what is left, also the partitions that have got a leader between two steps.
 */
import type { Cluster } from '../../state/cluster.ts'
import { writeChange, writeClearElr } from '../../state/emptiness.ts'

/** Saving no more records than this does not justify rewriting the partitions without a leader. */
const fewRecords = 50

/** The partitions that a step may still visit. */
export interface Budget {
  readonly total: number
  left: number
}

/** Clears the eligible leader replicas of the led partitions of one topic, or of all with an empty name. */
export function forgetEligible(tx: Cluster, topicName: string): void {
  const { offline } = tx.partitions.rows
  const topicIds = [...topicsToClear(tx, topicName)]
  const [topic] = tx.topics.where({ name: topicName })
  if ((topic ? offline.of(topic.topicId) : offline.total) === 0) writeClearElr(tx, topicName, topicIds)
  else for (const topicId of topicIds) clearTopic(tx, topicId, Infinity)
}

/** Does a part of {@link forgetEligible} if all of it exceeds the budget. @returns whether the rest fits into this step */
export function forgetEligibleAhead(tx: Cluster, topicName: string, budget: Budget): boolean {
  const limits = new Map<string, number>()
  for (const topicId of topicsToClear(tx, topicName)) {
    const count = tx.partitions.rows.count(topicId)
    // A part of a topic takes a record for each partition, so a topic that fits into the next step waits for it.
    if (count <= budget.left || count > budget.total) limits.set(topicId, budget.left)
    budget.left -= count
    if (budget.left < 0) break
  }
  if (budget.left >= 0) return true
  for (const [topicId, limit] of limits) clearTopic(tx, topicId, limit)
  return false
}

function topicsToClear({ topics, partitions }: Cluster, topicName: string): Iterable<string> {
  const { ledRemembering } = partitions.rows
  if (topicName === '') return ledRemembering.topics()
  return Array.from(topics.where({ name: topicName }), ({ topicId }) => topicId).filter(
    (topicId) => ledRemembering.of(topicId) > 0,
  )
}

function clearTopic(tx: Cluster, topicId: string, limit: number): void {
  const { rows } = tx.partitions
  const offline = rows.offline.of(topicId)
  const isCheaperWhole = offline === 0 || rows.ledRemembering.of(topicId) - offline > fewRecords
  if (isCheaperWhole && rows.count(topicId) <= limit) return clearAndRestore(tx, topicId)
  for (const { partitionId } of rows.ledRememberingOf(topicId, limit))
    writeChange(tx, { topicId, partitionId, eligibleLeaderReplicas: [], lastKnownElr: [] })
}

/** Clears a whole topic, and gives the partitions without a leader their lists back in the same transaction. */
function clearAndRestore(tx: Cluster, topicId: string): void {
  const { rows } = tx.partitions
  const waiting =
    rows.offline.of(topicId) === 0 ? [] : [...rows.of(topicId)].filter(({ leader }) => leader === -1)
  writeClearElr(tx, tx.topics.get(topicId)!.name, [topicId])
  for (const { partitionId, eligibleLeaderReplicas, lastKnownElr } of waiting)
    if (eligibleLeaderReplicas.length + lastKnownElr.length > 0)
      writeChange(tx, { topicId, partitionId, eligibleLeaderReplicas, lastKnownElr })
}
