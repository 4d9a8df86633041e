import assert from 'node:assert/strict'
import type { ControllerSettings } from '../../src/operations/settings.ts'
import { balancerCopies } from '../../src/state/balancer-copies.ts'
import { logComparison } from '../../src/state/comparison.ts'
import type { Partition } from '../../src/state/partition.ts'
import { OurController } from '../oracle/our-controller.ts'

const features = [{ name: 'metadata.version', minSupportedVersion: 1, maxSupportedVersion: 30 }]

/** A controller with brokers that are let in, and heard from whenever it is said. */
export class TestCluster extends OurController {
  readonly #features: readonly object[]

  constructor({
    brokers = [1, 2, 3],
    partitionsInTurn = 1_000,
    haveStorage = false,
    settings = {},
    hasEligibleLeaders = true,
  }: {
    readonly brokers?: readonly number[]
    readonly partitionsInTurn?: number
    readonly haveStorage?: boolean
    readonly settings?: ControllerSettings
    readonly hasEligibleLeaders?: boolean
  } = {}) {
    const set = { name: 'eligible.leader.replicas.version', featureLevel: hasEligibleLeaders ? 1 : 0 }
    super(
      [
        { type: 'clusterId', set: 'here' },
        { type: 'features', set },
      ],
      partitionsInTurn,
      settings,
    )
    this.#features = haveStorage ? [...features, logComparison, balancerCopies] : features
    for (const brokerId of brokers) {
      this.register(brokerId)
      this.beat(brokerId)
    }
  }

  register(brokerId: number, more: object = {}): unknown {
    const known = [
      ...this.#features,
      { name: 'eligible.leader.replicas.version', minSupportedVersion: 0, maxSupportedVersion: 1 },
    ]
    const logDirs = [`directory ${brokerId}`, `other directory ${brokerId}`]
    const broker = {
      brokerId,
      incarnationId: `process ${this.state.offset}`,
      listeners: [],
      features: known,
      logDirs,
    }
    return this.run('registerBroker', { clusterId: 'here', ...broker, ...more })
  }

  beat(brokerId: number, more: object = {}): unknown {
    return this.run('heartbeat', this.heartbeat(brokerId, more))
  }

  heartbeat(brokerId: number, more: object = {}): object {
    const { brokerEpoch } = this.image.brokers.get(brokerId)!
    return { brokerId, brokerEpoch, currentMetadataOffset: this.state.offset, ...more }
  }

  /** Creates a topic whose partitions have these replicas. */
  create(name: string, assignments: readonly (readonly number[])[], configs: readonly object[] = []): void {
    const indexed = assignments.map((brokerIds, partitionIndex) => ({ partitionIndex, brokerIds }))
    const answer = this.run('createTopics', { topics: [{ name, assignments: indexed, configs }] })
    assert.equal((answer as { topics: { error?: string }[] }).topics[0]?.error, undefined)
  }

  /** Has the leader of a partition ask for an in-sync set. */
  sync(name: string, partitionIndex: number, isr: readonly number[]): unknown {
    const { topicId, leader, leaderEpoch, partitionEpoch } = this.partition(name, partitionIndex)
    const newIsrWithEpochs = isr.map((brokerId) => ({ brokerId }))
    const partition = { partitionIndex, leaderEpoch, partitionEpoch, newIsrWithEpochs }
    const { brokerEpoch } = this.image.brokers.get(leader)!
    const topics = [{ topicId, partitions: [partition] }]
    return this.run('alterPartition', { brokerId: leader, brokerEpoch, topics })
  }

  reassign(name: string, partitionIndex: number, replicas: readonly number[] | null): unknown {
    const topics = [{ name, partitions: [{ partitionIndex, replicas }] }]
    return this.run('alterPartitionReassignments', { topics })
  }

  partition(name: string, partitionId = 0): Partition {
    const [topic] = this.image.topics.where({ name })
    return this.image.partitions.get([topic!.topicId, partitionId])!
  }
}
