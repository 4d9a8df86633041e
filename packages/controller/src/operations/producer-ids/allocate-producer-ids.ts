import { command, refuse } from '@quorate/store'
import { z } from 'zod'
import { brokers } from '../../state/brokers.ts'
import { producerIds } from '../../state/producer-ids.ts'

/** Ids that a broker gives to producers before it asks for more. */
const blockSize = 1_000

/**
 * Allocates a block of unused producer ids to a broker.
 *
 * Refuses with STALE_BROKER_EPOCH: the broker must register again. Refuses with UNKNOWN_SERVER_ERROR once 2^53 ids are used.
 */
export const allocateProducerIds = command(
  { brokers, producerIds },
  { brokerId: z.int(), brokerEpoch: z.int() },
  (tx, { brokerId, brokerEpoch }) => {
    if (tx.brokers.get(brokerId)?.brokerEpoch !== brokerEpoch)
      return refuse('STALE_BROKER_EPOCH', {
        message: `broker ${brokerId} is not registered with this epoch; it must register again`,
      })
    const { nextProducerId: producerIdStart } = tx.producerIds.get()
    const nextProducerId = producerIdStart + blockSize
    if (!Number.isSafeInteger(nextProducerId))
      return refuse('UNKNOWN_SERVER_ERROR', { message: 'the producer ids are exhausted' })
    tx.producerIds.set({ brokerId, brokerEpoch, nextProducerId })
    return { producerIdStart, producerIdLen: blockSize }
  },
)
