import type { Controller } from '@quorate/controller'
import type { RaftRequest } from '@quorate/raft'
import type { Execute } from '@quorate/store'

/** Who a request says that it comes from. */
export interface Sender {
  readonly clusterId: string
  readonly epoch: number
}

/** One request of each API of a quorum, to node 1, by the name of the API. */
export const quorumRequests: Readonly<Record<string, (sender: Sender) => RaftRequest>> = {
  Vote: (sender) => ({
    type: 'vote',
    ...sender,
    candidateId: 2,
    candidateDirectoryId: 'other',
    voterId: 1,
    lastEpoch: 0,
    endOffset: 0,
    preVote: false,
  }),
  BeginQuorumEpoch: (sender) => ({ type: 'begin-quorum-epoch', ...sender, leaderId: 2, voterId: 1 }),
  EndQuorumEpoch: (sender) => ({
    type: 'end-quorum-epoch',
    ...sender,
    leaderId: 2,
    preferredSuccessors: [],
  }),
  ReadIndex: (sender) => ({ type: 'read-index', ...sender }),
  Fetch: (sender) => ({
    type: 'fetch',
    ...sender,
    replicaId: 2,
    replicaDirectoryId: 'other',
    fetchOffset: 0,
    lastFetchedEpoch: 0,
    highWatermark: 0,
    maxWaitMs: 0,
    readRound: 0,
  }),
  FetchSnapshot: (sender) => ({
    type: 'fetch-snapshot',
    ...sender,
    replicaId: 2,
    replicaDirectoryId: 'other',
    snapshotId: { endOffset: 1, epoch: 1 },
    position: 0,
    maxBytes: 1,
  }),
}

const topics = ['orders']
const broker = { brokerId: 1, brokerEpoch: 0 }
const alice = { requester: 'User:alice' }
const hmac = new Uint8Array(1)
const resources = [{ resourceType: 2, resourceName: 'orders', configs: [] }]

/** What each command may be given. The epoch of the broker is old, and the cluster another one. */
export const inputs: {
  readonly [Name in keyof Execute<Controller>]: Parameters<Execute<Controller>[Name]>[0]
} = {
  registerBroker: {
    brokerId: 9,
    clusterId: 'elsewhere',
    incarnationId: 'process',
    listeners: [],
    features: [],
    logDirs: ['disk'],
  },
  heartbeat: { ...broker, currentMetadataOffset: 0 },
  beginCluster: { clusterId: 'elsewhere' },
  registerController: { controllerId: 1, incarnationId: 'process', listeners: [], features: [] },
  allocateProducerIds: broker,
  alterPartition: { ...broker, topics: [] },
  assignReplicasToDirectories: { ...broker, directories: [] },
  holdPartitions: { restoredAt: null, partitions: [] },
  stampDisk: { ...broker, disk: { id: 'd', count: 1, isCopy: false } },
  useShards: { shards: [] },
  doubtReplicas: { ...broker, partitions: [] },
  reportLogEnds: { ...broker, logs: [] },
  adoptTopic: { topicId: 'K0nhSs5RSLy39-FQstbAow', name: 'adopted' },
  reportUnreachable: { brokerId: 1, brokerEpoch: 0, peerId: 2, peerEpoch: 0 },
  fenceSilentBrokers: {},
  reportBalancerCopies: { brokerId: 1, brokerEpoch: 0, room: null, copies: [] },
  runBalancer: {},
  balanceLeaders: {},
  electUncleanLeaders: {},
  sweepExpiredTokens: {},
  unregisterBroker: { brokerId: 9 },
  alterBrokerDrain: { brokerId: 9, drained: true },
  alterBalancer: {},
  updateFeatures: { featureUpdates: [] },
  createAcls: { creations: [] },
  deleteAcls: { filters: [] },
  alterUserScramCredentials: {},
  electLeaders: { election: 'preferred', topicPartitions: null },
  alterPartitionReassignments: { topics: [] },
  alterClientQuotas: { entries: [] },
  incrementalAlterConfigs: { resources },
  legacyAlterConfigs: { resources },
  createTopics: { topics: [{ name: 'orders' }] },
  createPartitions: { topics: [{ name: 'orders', count: 2 }] },
  deleteTopics: { topics: [{ name: 'orders' }] },
  createDelegationToken: { requester: 'User:bob', owner: 'User:alice' },
  renewDelegationToken: { ...alice, hmac },
  expireDelegationToken: { ...alice, hmac },
  describeCluster: {},
  describeBalancer: {},
  describeBrokerStop: { brokerId: 9 },
  planReassignments: {},
  countReplicas: {},
  describeFeatures: {},
  describeProducerIds: {},
  listAcls: {
    filter: {
      resourceType: 1,
      resourceName: null,
      patternType: 1,
      principal: null,
      host: null,
      operation: 1,
      permissionType: 1,
    },
  },
  listCredentials: {},
  listReassignments: {},
  describeTopics: { topics },
  describePartitions: { topics },
  readConfigs: { resources: [{ resourceType: 2, resourceName: 'orders' }] },
  listConfigured: { resourceType: 2 },
  listQuotas: {},
}
