import { command } from '@quorate/store/core'
import { z } from 'zod'
import { cluster } from '../state/cluster.ts'

/** Partitions scanned for one page: a few milliseconds of work. */
const partitionsInPage = 10_000

/**
 * Counts each broker's replicas and the under-replicated partitions, in pages that the caller adds up. `next` is the input for
 * the next page, or null after the last.
 */
export const countReplicas = command(
  cluster,
  { /** The id of the last topic of the previous page. */ after: z.string().nullable().default(null) },
  (tx, { after }) => {
    const brokers = new Map<number, { brokerId: number; replicas: number; inSync: number }>()
    let [looked, underReplicated] = [0, 0]
    for (const { topicId } of tx.topics.range(after === null ? {} : { after })) {
      for (const { replicas, isr } of tx.partitions.rows.of(topicId)) {
        looked += 1
        if (isr.length < replicas.length) underReplicated += 1
        for (const brokerId of replicas) {
          const counted = brokers.get(brokerId) ?? { brokerId, replicas: 0, inSync: 0 }
          brokers.set(brokerId, counted)
          counted.replicas += 1
          if (isr.includes(brokerId)) counted.inSync += 1
        }
      }
      if (looked >= partitionsInPage)
        return { underReplicated, brokers: [...brokers.values()], next: { after: topicId } }
    }
    return { underReplicated, brokers: [...brokers.values()], next: null }
  },
)
