import { seededRandom } from '@quorate/base/testing'
import { type Controller, controller } from '@quorate/controller'
import type { RecordOf } from '@quorate/store'
import { engineOf } from '@quorate/store/internal'

/** What folds the metadata of Kafka. */
export const engine = engineOf(controller)

/** Partitions of a topic. */
export const partitionsEach = 10
const brokers = 30
const batchRecords = 1_000

/** The log directory of a broker: its id is as long as all of Kafka's. */
export const directoryOf = (brokerId: number): string => idOf(seededRandom(brokerId))

const directories = Array.from({ length: brokers }, (_, brokerId) => directoryOf(brokerId))

/** The replicas of a partition: three, so that each broker has a tenth of all partitions. */
function replicasOf(topic: number, partitionId: number): readonly number[] {
  return [0, 1, 2].map((i) => (topic + partitionId + i) % brokers)
}

/** The log of a cluster with so many topics, and the ids that they have. */
export function metadataLog(topics: number): {
  readonly log: readonly Uint8Array[]
  readonly ids: readonly string[]
} {
  const random = seededRandom(1)
  const ids = Array.from({ length: topics }, () => idOf(random))
  return { log: [...batchesOf(records(ids))], ids }
}

/** Records as the log holds them. */
function* batchesOf(records: Iterable<RecordOf<Controller>>): Generator<Uint8Array> {
  let batch: RecordOf<Controller>[] = []
  for (const record of records) {
    if (batch.push(record) < batchRecords) continue
    yield Buffer.from(engine.encodeRecords(batch))
    batch = []
  }
  if (batch.length > 0) yield Buffer.from(engine.encodeRecords(batch))
}

function* records(ids: readonly string[]): Generator<RecordOf<Controller>> {
  for (const [topic, topicId] of ids.entries()) {
    yield { type: 'topics', set: { topicId, name: `topic-${topic}` } }
    for (let partitionId = 0; partitionId < partitionsEach; partitionId += 1) {
      const replicas = replicasOf(topic, partitionId)
      const partition = {
        topicId,
        partitionId,
        replicas,
        isr: replicas,
        leader: replicas[0]!,
        leaderEpoch: 0,
        partitionEpoch: 0,
        directories: replicas.map((id) => directories[id]!),
        removingReplicas: [],
        addingReplicas: [],
        eligibleLeaderReplicas: [],
        lastKnownElr: [],
        leaderRecoveryState: 0,
      }
      yield { type: 'partitions', set: partition }
    }
  }
}

function idOf(random: () => number): string {
  return Buffer.from(Array.from({ length: 16 }, () => Math.floor(random() * 256))).toString('base64url')
}
