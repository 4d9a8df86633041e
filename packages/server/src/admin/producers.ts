import { z } from 'zod'
import { renderPairs } from '../render/table.ts'
import type { Controllers } from './controllers.ts'

/** What `producers --json` prints. What producers are doing only the brokers know that lead their partitions. */
export const producersOutput = z.strictObject({
  /** Where the next block of ids begins: so many were given to brokers. */
  nextProducerId: z.int(),
  /** The broker that got the last block; null if none has. */
  lastBroker: z.strictObject({ id: z.int(), epoch: z.int() }).nullable(),
})

/** What controllers know of producers: which ids brokers were given for them. */
export async function describeProducers({ read }: Controllers): Promise<z.output<typeof producersOutput>> {
  const { brokerId, brokerEpoch, nextProducerId } = await read.describeProducerIds()
  return { nextProducerId, lastBroker: brokerId === -1 ? null : { id: brokerId, epoch: brokerEpoch } }
}

/** A few lines. */
export function producersView({ nextProducerId, lastBroker }: z.output<typeof producersOutput>): string {
  return renderPairs([
    ['next producer id', nextProducerId],
    ['last block', lastBroker === null ? 'none' : `broker ${lastBroker.id}, epoch ${lastBroker.epoch}`],
  ])
}
