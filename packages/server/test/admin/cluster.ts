import { defineController } from '@quorate/controller'
import type { StoreOptions } from '@quorate/store'
import type { Controllers } from '../../src/admin/controllers.ts'
import { openStore } from '../../../store/test/support/patient.ts'

/** Broker processes know more than the cluster needs. */
const features = [
  'metadata.version',
  'eligible.leader.replicas.version',
  'group.version',
  'share.version',
  'transaction.version',
].map((name) => ({ name, minSupportedVersion: 0, maxSupportedVersion: 100 }))

/** A cluster with one controller in this process, and brokers that were heard from once. */
export interface TestCluster extends Controllers, AsyncDisposable {
  readonly offset: () => number
  /** Has the leader of a partition ask for an in-sync set: what brokers do when replicas have caught up. */
  readonly sync: (topic: string, partitionId: number, isr: readonly number[]) => Promise<void>
}

/** Opens the store of a controller, and has three brokers join. */
export async function openCluster(options: StoreOptions, brokerIds = [1, 2, 3]): Promise<TestCluster> {
  // The brokers send only one heartbeat.
  const store = await openStore(defineController({ sessionTimeoutMs: 3_600_000 }), options)
  const { execute } = store
  await execute.beginCluster({ clusterId: 'here' })
  for (const brokerId of brokerIds) {
    const registration = { clusterId: 'here', incarnationId: `process ${brokerId}`, listeners: [], features }
    const { brokerEpoch } = await execute.registerBroker({
      brokerId,
      ...registration,
      rack: `rack ${brokerId}`,
      logDirs: [`directory ${brokerId}`],
    })
    await execute.heartbeat({ brokerId, brokerEpoch, currentMetadataOffset: store.offset })
  }
  return {
    execute,
    read: execute,
    offset: () => store.offset,
    async sync(topic, partitionId, isr) {
      const { topics, partitions, brokers } = store.image
      const [{ topicId } = { topicId: '' }] = topics.where({ name: topic })
      const { leader, leaderEpoch, partitionEpoch } = partitions.get([topicId, partitionId])!
      const newIsrWithEpochs = isr.map((brokerId) => ({ brokerId }))
      const partition = { partitionIndex: partitionId, leaderEpoch, partitionEpoch, newIsrWithEpochs }
      const { brokerEpoch } = brokers.get(leader)!
      await execute.alterPartition({
        brokerId: leader,
        brokerEpoch,
        topics: [{ topicId, partitions: [partition] }],
      })
    },
    [Symbol.asyncDispose]: () => store.close(),
  }
}
