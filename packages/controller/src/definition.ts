import { aclParts } from './acls/parts.ts'
import { fenceSilentBrokers } from './brokers/fence-silent-brokers.ts'
import { heartbeat } from './brokers/heartbeat.ts'
import { heartbeats } from './brokers/heartbeats.ts'
import { registerBroker } from './brokers/register-broker.ts'
import { sweeping } from './brokers/sweeps.ts'
import { unregisterBroker } from './brokers/unregister-broker.ts'
import { cluster } from './cluster/cluster.ts'
import { configOperations } from './configs/operations.ts'
import { registerController } from './controllers/register-controller.ts'
import { credentialParts } from './credentials/parts.ts'
import { descriptions } from './describing/parts.ts'
import { featureOperations } from './features/operations.ts'
import { producerIdParts } from './producer-ids/parts.ts'
import { quotaParts } from './quotas/parts.ts'
import { tokenParts } from './tokens/parts.ts'
import { createPartitions } from './topics/create-partitions.ts'
import { createTopics } from './topics/create-topics.ts'
import { deleteTopics } from './topics/delete-topics.ts'
import { alterPartition } from './partitions/alter-partition.ts'
import { alterPartitionReassignments } from './partitions/alter-partition-reassignments.ts'
import { assignReplicasToDirectories } from './partitions/assign-replicas-to-directories.ts'
import { balanceLeaders, electUncleanLeaders, looking } from './partitions/auto-election.ts'
import { electLeaders } from './partitions/elect-leaders.ts'
import { type ControllerSettings, defaultSettings } from './settings.ts'

/** Returns the controller's store definition, with its records and operations, for the given settings. */
export function defineController(given: ControllerSettings = {}) {
  const settings = { ...defaultSettings, ...given }
  return {
    ...cluster,
    heartbeats,
    sweeping,
    looking,
    registerBroker: registerBroker(settings),
    heartbeat: heartbeat(settings),
    fenceSilentBrokers: fenceSilentBrokers(settings),
    unregisterBroker: unregisterBroker(settings),
    ...configOperations(settings),
    ...featureOperations,
    registerController,
    ...aclParts,
    ...credentialParts,
    ...quotaParts,
    ...producerIdParts,
    ...tokenParts(settings),
    createTopics: createTopics(settings),
    createPartitions: createPartitions(settings),
    deleteTopics: deleteTopics(settings),
    alterPartition: alterPartition(settings),
    electLeaders: electLeaders(settings),
    balanceLeaders: balanceLeaders(settings),
    electUncleanLeaders: electUncleanLeaders(settings),
    alterPartitionReassignments: alterPartitionReassignments(settings),
    assignReplicasToDirectories: assignReplicasToDirectories(settings),
    ...descriptions,
  }
}

/** The type of the controller's definition, for its stores and clients. */
export type Controller = ReturnType<typeof defineController>

/** The controller's definition with Kafka's default settings. */
export const controller = defineController()
