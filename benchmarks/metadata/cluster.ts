import type { Controller } from '@quorate/controller'
import type { StoreClient } from '@quorate/store'
import { directoryOf } from './log.ts'

/** On a busy machine the largest requests take long. */
export const commandTimeoutMs = 300_000

/** Where operations are called: at a node, or from outside. */
export type Caller = Pick<StoreClient<Controller>, 'execute'>

/** A broker as it was let in. */
export type LetIn = Readonly<Record<'brokerId' | 'brokerEpoch' | 'currentMetadataOffset', number>>

const clusterId = 'benchmark'
const features = [
  { name: 'metadata.version', minSupportedVersion: 7, maxSupportedVersion: 27 },
  { name: 'eligible.leader.replicas.version', minSupportedVersion: 0, maxSupportedVersion: 1 },
  { name: 'group.version', minSupportedVersion: 0, maxSupportedVersion: 1 },
  { name: 'transaction.version', minSupportedVersion: 0, maxSupportedVersion: 2 },
]

/** Begins a cluster with so many brokers. */
export async function beginCluster({ execute }: Caller, brokers: number): Promise<readonly LetIn[]> {
  await execute.beginCluster({ clusterId })
  const letIn: LetIn[] = []
  for (let brokerId = 1; brokerId <= brokers; brokerId += 1) {
    const process = {
      incarnationId: `process ${brokerId}`,
      listeners: [],
      logDirs: [directoryOf(brokerId)],
    }
    const { brokerEpoch } = await execute.registerBroker({ brokerId, clusterId, features, ...process })
    // It has read all there is, and will be.
    const broker = { brokerId, brokerEpoch, currentMetadataOffset: Number.MAX_SAFE_INTEGER }
    await execute.heartbeat(broker)
    letIn.push(broker)
  }
  return letIn
}

/** Creates topics of ten partitions, from `first` on, until there are `topics`. */
export async function createTopics(
  { execute }: Caller,
  topics: number,
  { replicationFactor = 3, first = 0 }: { readonly replicationFactor?: number; readonly first?: number } = {},
): Promise<void> {
  const atOnce = Math.min(topics, 1_000)
  let next = first
  const create = async (): Promise<void> => {
    while (next < topics) {
      const from = next
      next += atOnce
      const some = Array.from({ length: atOnce }, (_, i) => ({
        name: `topic-${from + i}`,
        numPartitions: 10,
        replicationFactor,
      }))
      const { topics: created } = await execute.createTopics({ topics: some })
      const refused = created.find((topic) => 'error' in topic)
      if (refused !== undefined) throw new Error(JSON.stringify(refused))
    }
  }
  // Each request takes turns, with a commit between two of them.
  await Promise.all(Array.from({ length: 4 }, create))
}
