import { type Image, table } from '@quorate/store/core'
import { z } from 'zod'

/** Kafka's config resource types. */
export const ConfigResource = { topic: 2, broker: 4, brokerLogger: 8, clientMetrics: 16, group: 32 } as const

/**
 * KRaft's ConfigRecord. For brokers, the empty resource name is the default for all of them. Deleting a row is a record with a
 * null value.
 */
export const configs = table(
  4,
  { resourceType: z.int(), resourceName: z.string(), name: z.string(), value: z.string() },
  { key: ['resourceType', 'resourceName', 'name'] },
)

/** The configs of an image or of a transaction. */
export type ConfigsImage = Image<{ readonly configs: typeof configs }>
