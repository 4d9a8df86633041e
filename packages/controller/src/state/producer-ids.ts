import { value } from '@quorate/store/core'
import { z } from 'zod'

/** KRaft's ProducerIdsRecord: the broker that received the last block of ids, and the start of the next block. */
export const producerIds = value(
  15,
  z.object({ brokerId: z.int(), brokerEpoch: z.int(), nextProducerId: z.int() }),
  { brokerId: -1, brokerEpoch: -1, nextProducerId: 0 },
)
