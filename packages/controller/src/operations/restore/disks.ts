import { command, refuse } from '@quorate/store/core'
import { z } from 'zod'
import { cluster } from '../../state/cluster.ts'
import { recordDisk, stampedDisk } from '../../state/disks.ts'
import { setUnwritten } from '../../state/unwritten.ts'

/**
 * Records a stamp that is durable on a broker's disk. A disk that lacks it is an older copy from then on.
 *
 * Refuses with STALE_BROKER_EPOCH.
 */
export const stampDisk = command(
  cluster,
  { brokerId: z.int(), brokerEpoch: z.int(), disk: stampedDisk },
  (tx, { brokerId, brokerEpoch, disk }) => {
    const broker = tx.brokers.get(brokerId)
    if (broker?.brokerEpoch !== brokerEpoch)
      return refuse('STALE_BROKER_EPOCH', {
        message: `broker ${brokerId} is not registered with this epoch; it must register again`,
      })
    recordDisk(tx, broker, disk)
    return undefined
  },
)

/**
 * Records that the leaders of these shards are about to write to them. From then on, only an unclean election chooses one of their
 * empty replicas. Unknown shards are ignored.
 */
export const useShards = command(
  cluster,
  { shards: z.array(z.object({ topicId: z.string(), partitionId: z.int().min(0) })).max(1_000) },
  (tx, { shards }) => {
    for (const [topicId, ofTopic] of Map.groupBy(shards, ({ topicId }) => topicId))
      setUnwritten(
        tx,
        topicId,
        ofTopic.map(({ partitionId }) => partitionId),
        false,
      )
    return undefined
  },
)
