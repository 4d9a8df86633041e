import type { Line } from '../kafka.ts'
import type { OurController } from '../our-controller.ts'
import type { Operation } from '../operation.ts'
import { allocateProducerIds } from './allocate-producer-ids.ts'
import { alterClientQuotas } from './alter-client-quotas.ts'
import { alterUserScramCredentials } from './alter-user-scram-credentials.ts'
import { createAcls } from './create-acls.ts'
import { createDelegationToken, expireDelegationToken, renewDelegationToken } from './delegation-tokens.ts'
import { deleteAcls } from './delete-acls.ts'
import { describeConfigs } from './describe-configs.ts'
import { findTopicIds, findTopicNames } from './find-topics.ts'
import { incrementalAlterConfigs } from './incremental-alter-configs.ts'
import { legacyAlterConfigs } from './legacy-alter-configs.ts'
import { alterPartition } from './alter-partition.ts'
import { alterPartitionReassignments } from './alter-partition-reassignments.ts'
import { assignReplicasToDirs } from './assign-replicas-to-dirs.ts'
import { createPartitions } from './create-partitions.ts'
import { createTopics } from './create-topics.ts'
import { deleteTopics } from './delete-topics.ts'
import { electLeaders } from './elect-leaders.ts'
import { listPartitionReassignments } from './list-partition-reassignments.ts'
import { processBrokerHeartbeat } from './process-broker-heartbeat.ts'
import { registerBroker } from './register-broker.ts'
import { registerController } from './register-controller.ts'
import { unregisterBroker } from './unregister-broker.ts'
import { updateFeatures } from './update-features.ts'

/** All that is compared, by Kafka's names. */
export const operations: Readonly<Record<string, Operation>> = {
  registerBroker,
  processBrokerHeartbeat,
  unregisterBroker,
  registerController,
  updateFeatures,
  incrementalAlterConfigs,
  legacyAlterConfigs,
  describeConfigs,
  alterClientQuotas,
  alterUserScramCredentials,
  allocateProducerIds,
  createDelegationToken,
  renewDelegationToken,
  expireDelegationToken,
  createAcls,
  deleteAcls,
  createTopics,
  createPartitions,
  deleteTopics,
  alterPartition,
  electLeaders,
  alterPartitionReassignments,
  listPartitionReassignments,
  findTopicIds,
  findTopicNames,
  assignReplicasToDirs,
}

/** Asks our controller what a line asks Kafka's. @returns its answer, as Kafka would give it */
export function askOurs(ours: OurController, { op, request, principal }: Line): unknown {
  ours.principal = principal
  // Operations on tokens are told in their input who asks.
  const isNamed = principal !== undefined && op.endsWith('Token')
  return operations[op]!.ours(ours, { ...(request as object), ...(isNamed && { principal }) })
}
