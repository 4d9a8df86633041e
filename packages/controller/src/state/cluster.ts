import { type Tx, value } from '@quorate/store/core'
import { z } from 'zod'
import { BrokerRegistrationChange, brokers, UnregisterBroker } from './brokers.ts'
import { silences } from './heartbeats.ts'
import { sweeps } from './sweeps.ts'
import { configs, type ConfigsImage } from './configs.ts'
import { controllers } from './controllers.ts'
import { emptyReplicas } from './empty-replicas.ts'
import { features } from './features.ts'
import { ClearElr } from './clear-elr.ts'
import { PartitionChange, partitions } from './partitions.ts'
import { RemoveTopic, topics } from './topics.ts'
import { turns } from './turns.ts'

/** The cluster id. Brokers of another cluster are refused. KRaft keeps it in a file on each node instead. */
const clusterId = value(100, z.string(), '')

/** The parts that operations on brokers, topics and partitions use. */
export const cluster = {
  clusterId,
  topics,
  RemoveTopic,
  partitions,
  PartitionChange,
  ClearElr,
  brokers,
  BrokerRegistrationChange,
  UnregisterBroker,
  controllers,
  sweeps,
  silences,
  configs,
  features,
  turns,
  emptyReplicas,
}

/** Those parts within a transaction. */
export type Cluster = Tx<typeof cluster>

/** What decides a partition's leader, in a transaction or in an image. */
export type ClusterView = ConfigsImage & {
  readonly [Name in 'brokers' | 'features' | 'partitions' | 'topics']: Pick<Cluster[Name], 'get'>
} & { readonly emptyReplicas: Pick<Cluster['emptyReplicas'], 'get' | 'size'> }
