import { allocateProducerIds } from './allocate-producer-ids.ts'
import { producerIds } from '../../state/producer-ids.ts'

/** The producer id counter and its command. */
export const producerIdParts = { producerIds, allocateProducerIds }
