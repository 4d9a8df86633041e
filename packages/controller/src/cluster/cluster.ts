import { type Tx, value } from '@quorate/store'
import { z } from 'zod'
import { BrokerRegistrationChange, brokers, UnregisterBroker } from '../brokers/brokers.ts'
import { silences } from '../brokers/heartbeats.ts'
import { sweeps } from '../brokers/sweeps.ts'
import { configs } from '../configs/configs.ts'
import { controllers } from '../controllers/controllers.ts'
import { features } from '../features/features.ts'
import { ClearElr } from '../partitions/clear-elr.ts'
import { PartitionChange, partitions } from '../partitions/partitions.ts'
import { RemoveTopic, topics } from '../topics/topics.ts'
import { turns } from '../topics/turns.ts'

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
}

/** Those parts within a transaction. */
export type Cluster = Tx<typeof cluster>
