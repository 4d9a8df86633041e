import { sleep } from '@quorate/base'
import type { ControllerImage, Partition } from '@quorate/controller'
import { waitingOf } from '@quorate/controller/internal'
import type { DataHost } from '../../broker-data.ts'

/** What {@link reportWaitingPartitions} works with. */
export type WaitingOptions = Pick<DataHost, 'clock' | 'isServing' | 'logger' | 'store'>

/** An ordinary election takes less. */
const intervalMs = 1_000
const maxExamined = 1_000
const maxInTopic = 100
const maxNamed = 10

/** Warns once of each reason for which partitions of the cluster stay without a leader. It ends with the signal's reason. */
export async function reportWaitingPartitions(options: WaitingOptions, signal: AbortSignal): Promise<never> {
  const { store, isServing, clock, logger } = options
  /** For how many checks in a row each message has applied. */
  let checks = new Map<string, number>()
  for (;;) {
    await sleep(clock, intervalMs, signal)
    const { image } = store
    const offline = isServing() ? someOffline(image) : []
    const groups = Map.groupBy(offline, (partition) => waitingOf(image, partition).message)
    const before = checks
    checks = new Map(Array.from(groups.keys(), (message) => [message, (before.get(message) ?? 0) + 1]))
    for (const [message, group] of groups) {
      if (checks.get(message) !== 2) continue
      const partitions = group
        .slice(0, maxNamed)
        .map(({ topicId, partitionId }) => `${image.topics.get(topicId)!.name}-${partitionId}`)
      const { brokers } = waitingOf(image, group[0]!)
      logger.warn(
        { partitions, brokers, offlinePartitions: image.partitions.rows.offline.total },
        `partitions have no leader: ${message}`,
      )
    }
  }
}

function someOffline({ partitions: { rows } }: ControllerImage): Partition[] {
  const partitions: Partition[] = []
  for (const topicId of rows.offline.topics()) {
    if (partitions.length >= maxExamined) break
    const most = Math.min(maxInTopic, rows.offline.of(topicId))
    partitions.push(...rows.those('leaderless', [topicId, -1], most).partitions)
  }
  return partitions
}
