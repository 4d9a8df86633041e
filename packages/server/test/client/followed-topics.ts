import assert from 'node:assert/strict'
import { type Controller, followTopics, type TopicsChange } from '@quorate/controller'
import { topicNamed } from '@quorate/controller/internal'
import type { Image, Store } from '@quorate/store'

type Partition = TopicsChange['partitions'][number]
type Topics = Record<string, { readonly topicId: string; readonly partitions: Partition[] }>

/** The named topics that exist in an image. */
export function topicsIn(image: Image<Controller>, names: readonly string[]): Topics {
  const topics: Topics = {}
  for (const name of names) {
    const topicId = topicNamed(image, name)?.topicId
    if (topicId === undefined) continue
    const partitions = Array.from(image.partitions.rows.of(topicId), (row) => ({ topic: name, ...row }))
    topics[name] = { topicId, partitions }
  }
  return topics
}

/** Applies the changes of `followTopics` as the manual says, and checks that offsets never go back. */
export class FollowedTopics {
  topics: Topics = {}
  offset = 0
  readonly #changes: AsyncIterator<TopicsChange>

  constructor(...args: Parameters<typeof followTopics>) {
    this.#changes = followTopics(...args)[Symbol.asyncIterator]()
  }

  async next(): Promise<TopicsChange> {
    const { done, value: change } = await this.#changes.next()
    assert.ok(!done, 'the changes have not ended')
    assert.ok(change.offset >= this.offset, `offset ${change.offset} is not before ${this.offset}`)
    this.offset = change.offset
    if (change.reset) this.topics = {}
    for (const { name, topicId } of change.topics) {
      if (topicId === undefined) delete this.topics[name]
      else this.topics[name] = { topicId, partitions: [] }
    }
    for (const partition of change.partitions)
      this.topics[partition.topic]!.partitions[partition.partitionId] = partition
    return change
  }
}

/** Registers brokers 11 and 12, which send one heartbeat. */
export async function addBrokers({ execute }: Store<Controller>): Promise<void> {
  const features = ['metadata', 'eligible.leader.replicas', 'group', 'share', 'transaction'].map((name) => ({
    name: `${name}.version`,
    minSupportedVersion: 0,
    maxSupportedVersion: 100,
  }))
  for (const brokerId of [11, 12]) {
    const broker = { brokerId, incarnationId: `${brokerId}`, listeners: [], logDirs: [`disk ${brokerId}`] }
    const { brokerEpoch } = await execute.registerBroker({ clusterId: 'shop', features, ...broker })
    await execute.heartbeat({ brokerId, brokerEpoch, currentMetadataOffset: Number.MAX_SAFE_INTEGER })
  }
}

/** Commands on topics, which must succeed. */
export function topicCommands(store: Store<Controller>) {
  const { execute } = store
  const assertDone = (result: object): void => assert.doesNotMatch(JSON.stringify(result), /"error"/)
  return {
    /** @returns the topic's id */
    create: async (name: string, numPartitions = 2): Promise<string> => {
      assertDone(await execute.createTopics({ topics: [{ name, numPartitions, replicationFactor: 2 }] }))
      return topicNamed(store.image, name)!.topicId
    },
    remove: async (name: string) => assertDone(await execute.deleteTopics({ topics: [{ name }] })),
    grow: async (name: string, count: number) =>
      assertDone(await execute.createPartitions({ topics: [{ name, count }] })),
    /** Makes the follower of partition 0 its leader, in two commits. @returns the new leader */
    moveLeader: async (name: string): Promise<number> => {
      const replicas = topicsIn(store.image, [name])[name]!.partitions[0]!.replicas.toReversed()
      const topics = [{ name, partitions: [{ partitionIndex: 0, replicas }] }]
      assertDone(await execute.alterPartitionReassignments({ topics }))
      const topicPartitions = [{ topic: name, partitions: [0] }]
      assertDone(await execute.electLeaders({ election: 'preferred', topicPartitions }))
      return replicas[0]!
    },
  }
}
