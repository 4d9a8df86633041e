import { command } from '@quorate/store/core'
import { producerIds } from '../state/producer-ids.ts'

/** Returns the broker that received the last block of producer ids, and the start of the next block. */
export const describeProducerIds = command({ producerIds }, {}, (tx) => tx.producerIds.get())
