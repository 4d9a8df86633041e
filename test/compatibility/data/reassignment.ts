import assert from 'node:assert/strict'
import { type Controller, controller, type Partition } from '@quorate/controller'
import { openStore, type Store } from '@quorate/store'
import { clusterId, start } from './doubt.ts'
import type { Fixture } from './fixture.ts'

type Metadata = Store<Controller>

const name = 'moving'
const partitionOf = ({ image }: Metadata, index: number): Partition => [...image.partitions][index]!

async function reassign(store: Metadata, partitionIndex: number, replicas: number[] | null): Promise<void> {
  await store.execute.alterPartitionReassignments({
    topics: [{ name, partitions: [{ partitionIndex, replicas }] }],
  })
}

export async function addToIsr(store: Metadata, partitionIndex: number, added: number): Promise<void> {
  const { topicId, leader, leaderEpoch, partitionEpoch, isr } = partitionOf(store, partitionIndex)
  const newIsrWithEpochs = [...isr, added].map((brokerId) => ({ brokerId }))
  await store.execute.alterPartition({
    brokerId: leader,
    brokerEpoch: store.image.brokers.get(leader)!.brokerEpoch,
    topics: [{ topicId, partitions: [{ partitionIndex, leaderEpoch, partitionEpoch, newIsrWithEpochs }] }],
  })
}

/**
 * Four partitions were moving from broker 1 to 2 and 3, and got the new target 4 when 2 had caught up. Two are in the snapshot, and two
 * in the log. Only the order of the replicas tells the abandoned replica 2 from the original one.
 */
export const retargetedReassignment: Fixture = {
  async write(path) {
    await using store = await openStore(controller, { path })
    await store.execute.beginCluster({ clusterId })
    for (const brokerId of [1, 2, 3, 4]) await start(store, brokerId)
    const assignments = [0, 1, 2, 3].map((partitionIndex) => ({ partitionIndex, brokerIds: [1] }))
    await store.execute.createTopics({ topics: [{ name, assignments }] })
    for (const { partitionIndex } of assignments) {
      await reassign(store, partitionIndex, [2, 3])
      await addToIsr(store, partitionIndex, 2)
      await reassign(store, partitionIndex, [4])
      if (partitionIndex === 1) await store.snapshot()
    }
  },
  async read(path) {
    await using store = await openStore(controller, { path })
    await store.barrier()
    const recorded = Array.from(
      store.image.partitions,
      ({ replicas, isr, addingReplicas, removingReplicas }) => ({
        replicas,
        isr,
        addingReplicas,
        removingReplicas,
      }),
    )
    for (const { removingReplicas } of recorded) assert.deepEqual(removingReplicas, [1, 2])
    for (const index of [0, 2]) {
      await reassign(store, index, null)
      assert.deepEqual(partitionOf(store, index).replicas, [1], 'a cancellation drops the abandoned replica')
      await addToIsr(store, index + 1, 4)
      assert.deepEqual(partitionOf(store, index + 1).replicas, [4], 'the move ends at its new target')
    }
    return recorded
  },
}
