import type { Settings } from '../operations/settings.ts'
import { countReplicas } from './count-replicas.ts'
import { describeBrokerStop } from './describe-broker-stop.ts'
import { describeCluster } from './describe-cluster.ts'
import { describeFeatures } from './describe-features.ts'
import { describePartitions } from './describe-partitions.ts'
import { describeProducerIds } from './describe-producer-ids.ts'
import { describeTopics } from './describe-topics.ts'
import { listAcls } from './list-acls.ts'
import { listCredentials } from './list-credentials.ts'
import { listQuotas } from './list-quotas.ts'
import { listReassignments } from './list-reassignments.ts'
import { listConfigured, readConfigs } from './resource-configs.ts'

/**
 * Read-only commands, which any node can serve. Large results are paged: `next` is the input for the next page, or null after
 * the last.
 */
export const descriptions = (settings: Settings) => ({
  describeCluster,
  describeTopics,
  describePartitions,
  countReplicas,
  describeBrokerStop,
  describeFeatures,
  describeProducerIds,
  readConfigs: readConfigs(settings),
  listConfigured,
  listAcls,
  listCredentials,
  listQuotas,
  listReassignments,
})
