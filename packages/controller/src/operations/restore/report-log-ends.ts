import { command, memory, refuse, type Row, type Tx } from '@quorate/store/core'
import { z } from 'zod'
import { isActive } from '../../state/activity.ts'
import { cluster } from '../../state/cluster.ts'
import { doubtedReplicas, lacksCompleteReplica } from '../../state/comparison.ts'
import { emptyOf, storeEmpty } from '../../state/emptiness.ts'
import { OfflineDirectory, replicaDirectory } from '../../state/offline-directory.ts'
import type { Partition } from '../../state/partition.ts'
import { changePartition, completeReassignment } from '../partitions/change-partition.ts'
import { directoryOf, rulesByTopic } from '../partitions/rules.ts'
import { comparedReplicas } from '../partitions/waiting.ts'
import { moveReplica } from './doubt-replicas.ts'

const logEnd = {
  topicId: z.string(),
  partitionId: z.int(),
  /** The leader epoch in which the partition is held. The log does not change during it. */
  leaderEpoch: z.int(),
  /** The epoch of the log's last batch, or -1 if it has none. */
  lastEpoch: z
    .int()
    .min(-1)
    .max(2 ** 31 - 1),
  endOffset: z.int().min(0),
  /** The log may have gaps. It leads only if it is newer than all others, and otherwise counts as damaged. */
  isSalvaged: z.boolean().default(false),
  /** For a replica in doubt: where the log would end with the discarded write, or -1 if that is unknown. */
  discardedEndOffset: z.int().min(-1).default(-1),
}

/** A report, and the registration that it belongs to. */
export interface LogEnd extends Row<typeof logEnd> {
  readonly brokerId: number
  readonly brokerEpoch: number
}

/** The reports for each held partition. They are not logged, because brokers repeat them. */
export const logEnds = memory({}, () => new Map<string, readonly LogEnd[]>())

const parts = { ...cluster, logEnds }

/** Clients and unregistered brokers can know of epochs in which no reported log has a batch. */
const skippedEpochs = 100_000

/**
 * Reports where a broker's logs of held partitions end. Once every replica on a registered broker has reported or is damaged, the
 * one with the newest log leads, in an epoch above all that the logs hold. A broker repeats its reports until then.
 *
 * A partition whose eligible leaders have all lost records is decided in the same way, but also waits for its damaged replicas.
 * So is one whose eligible leaders are all in doubt. A replica in doubt leads at once if the reports prove that it lacks no committed
 * record.
 *
 * Refuses with STALE_BROKER_EPOCH.
 */
export const reportLogEnds = command(
  parts,
  { brokerId: z.int(), brokerEpoch: z.int(), logs: z.array(z.object(logEnd)).max(1_000) },
  (tx, { brokerId, brokerEpoch, logs }) => {
    if (tx.brokers.get(brokerId)?.brokerEpoch !== brokerEpoch)
      return refuse('STALE_BROKER_EPOCH', {
        message: `broker ${brokerId} is not registered with this epoch; it must register again`,
      })
    for (const log of logs) record(tx, { ...log, brokerId, brokerEpoch })
    return undefined
  },
)

function record(tx: Tx<typeof parts>, report: LogEnd): void {
  const { topicId, partitionId } = report
  const partition = tx.partitions.get([topicId, partitionId])
  if (partition?.leaderEpoch !== report.leaderEpoch) return
  // An election that release 0.5 has stored leaves the replicas in doubt eligible, where they cannot catch up.
  if (partition.leader !== -1) return void changePartition(tx, partition, {}, rulesByTopic(tx)(topicId))
  const awaited = comparedReplicas(tx, partition)
  const senders = awaited.length > 0 ? awaited : doubtedReplicas(partition)
  if (!senders.includes(report.brokerId)) return
  const key = `${topicId}-${partitionId}`
  const known = [report, ...(tx.logEnds.get(key) ?? [])]
  const reports = senders.flatMap(
    (id) =>
      known.find(
        ({ brokerId, brokerEpoch, leaderEpoch }) =>
          brokerId === id &&
          brokerEpoch === tx.brokers.get(id)?.brokerEpoch &&
          leaderEpoch === partition.leaderEpoch,
      ) ?? [],
  )
  tx.logEnds.set(key, reports)
  // A damaged replica may have more than all others, which only a salvage can tell.
  const areAllKnown =
    reports.length === awaited.length &&
    !awaited.some((id) => replicaDirectory(partition, id) === OfflineDirectory.damaged)
  if (electProven(tx, partition, reports) || (areAllKnown && resume(tx, partition, reports)))
    tx.logEnds.delete(key)
}

/**
 * Each replica in doubt had every committed record, so none lies beyond the end of its discarded write. Another one that reaches
 * that far is complete.
 *
 * @returns whether there was one
 */
function electProven(tx: Tx<typeof parts>, partition: Partition, reports: readonly LogEnd[]): boolean {
  const doubted = doubtedReplicas(partition)
  const known = reports.filter(({ brokerId }) => doubted.includes(brokerId))
  const [newest] = known.toSorted((a, b) => compare(b, a))
  if (newest === undefined || !isActive(tx, newest.brokerId)) return false
  if (
    !known.some(
      ({ discardedEndOffset: end, endOffset }) => end >= 0 && Math.max(end, endOffset) <= newest.endOffset,
    )
  )
    return false
  const { brokerId } = newest
  moveReplica(
    tx,
    partition,
    { brokerId, directory: directoryOf(tx, brokerId) },
    rulesByTopic(tx)(partition.topicId),
  )
  return true
}

/** @returns false if no broker with the newest log can lead yet */
function resume(tx: Tx<typeof parts>, partition: Partition, reports: readonly LogEnd[]): boolean {
  const newest = reports.reduce((best, report) => (compare(report, best) > 0 ? report : best))
  const isr = reports
    .filter((report) => compare(report, newest) === 0 && isActive(tx, report.brokerId))
    .map(({ brokerId }) => brokerId)
  if (isr.length === 0) return false
  // The newest log may still lack committed records, so this counts as an unclean election.
  const isUnclean = lacksCompleteReplica(partition) || doubtedReplicas(partition).length > 0
  const empty = emptyOf(tx, partition)
  tx.partitions.set({
    ...partition,
    isr: isUnclean || newest.isSalvaged ? [isr[0]!] : isr,
    leader: isr[0]!,
    leaderEpoch:
      Math.max(partition.leaderEpoch, ...reports.map(({ lastEpoch }) => lastEpoch)) + skippedEpochs,
    partitionEpoch: partition.partitionEpoch + 1,
    eligibleLeaderReplicas: [],
    lastKnownElr: [],
    leaderRecoveryState: Number(isUnclean),
    // No other log has the gaps of a salvaged one, so all but the leader's are copied again.
    directories: partition.replicas.map((id) =>
      replicaDirectory(partition, id) === OfflineDirectory.damaged ||
      (id !== isr[0] &&
        (newest.isSalvaged || reports.some(({ brokerId, isSalvaged }) => isSalvaged && brokerId === id)))
        ? OfflineDirectory.damaged
        : directoryOf(tx, id),
    ),
  })
  const { topicId, partitionId } = partition
  if (empty.length > 0) storeEmpty(tx, [topicId, partitionId], empty)
  completeReassignment(tx, tx.partitions.get([topicId, partitionId])!, rulesByTopic(tx)(topicId))
  return true
}

/** Orders logs as Raft does. A log whose records were all deleted has no epoch, so only its offset counts. */
function compare(a: LogEnd, b: LogEnd): number {
  const byEpoch = a.lastEpoch < 0 || b.lastEpoch < 0 ? 0 : a.lastEpoch - b.lastEpoch
  return byEpoch || a.endOffset - b.endOffset || Number(b.isSalvaged) - Number(a.isSalvaged)
}
