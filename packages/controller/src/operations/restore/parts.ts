import { adoptTopic } from './adopt-topic.ts'
import { stampDisk, useShards } from './disks.ts'
import { doubtReplicas } from './doubt-replicas.ts'
import { holdPartitions } from './hold-partitions.ts'
import { logEnds, reportLogEnds } from './report-log-ends.ts'

/** The operations that reconcile the brokers' logs with the metadata, after either has gone back in time. */
export const restoreParts = {
  logEnds,
  holdPartitions,
  reportLogEnds,
  adoptTopic,
  doubtReplicas,
  stampDisk,
  useShards,
}
