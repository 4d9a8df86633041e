import { adoptTopic } from './adopt-topic.ts'
import { holdPartitions } from './hold-partitions.ts'
import { logEnds, reportLogEnds } from './report-log-ends.ts'

/** The operations that reconcile the brokers' logs with metadata that has gone back in time. */
export const restoreParts = { logEnds, holdPartitions, reportLogEnds, adoptTopic }
