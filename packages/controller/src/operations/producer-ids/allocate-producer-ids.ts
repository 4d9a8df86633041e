import { command, type CommandAt, refuse, type Tx } from '@quorate/store/core'
import { z } from 'zod'
import { brokers } from '../../state/brokers.ts'
import { producerIds } from '../../state/producer-ids.ts'

/** Ids that a broker gives to producers before it asks for more. */
const blockSize = 1_000

/** Only a restore or recovery takes the offset this far: it jumps to the time in microseconds. */
const restoredOffset = 1e15

/**
 * Allocates a block of unused producer ids to a broker.
 *
 * Refuses with STALE_BROKER_EPOCH: the broker must register again. Refuses with UNKNOWN_SERVER_ERROR once 2^53 ids are used.
 */
export const allocateProducerIds = command(
  { brokers, producerIds },
  { brokerId: z.int(), brokerEpoch: z.int() },
  (tx, { brokerId, brokerEpoch }, at) => {
    if (tx.brokers.get(brokerId)?.brokerEpoch !== brokerEpoch)
      return refuse('STALE_BROKER_EPOCH', {
        message: `broker ${brokerId} is not registered with this epoch; it must register again`,
      })
    // The lost metadata has given out further ids, but fewer than one in each microsecond.
    const least = at.offset >= restoredOffset ? at.offset : 0
    const producerIdStart = Math.max(tx.producerIds.get().nextProducerId, least)
    const nextProducerId = producerIdStart + blockSize
    if (!Number.isSafeInteger(nextProducerId))
      return refuse('UNKNOWN_SERVER_ERROR', { message: 'the producer ids are exhausted' })
    tx.producerIds.set({ brokerId, brokerEpoch, nextProducerId })
    return { producerIdStart, producerIdLen: blockSize }
  },
)

/** Continues at the time in microseconds, which is above every id that an earlier quorum of this cluster has given out. */
export function skipProducerIds(tx: Tx<{ producerIds: typeof producerIds }>, at: CommandAt): void {
  const last = tx.producerIds.get()
  const nextProducerId = Math.floor(at.now) * 1_000
  if (nextProducerId > last.nextProducerId) tx.producerIds.set({ ...last, nextProducerId })
}
