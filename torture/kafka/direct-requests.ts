/** Requests to one broker, for measurements that must not include the backoffs and cached metadata of a client library. */
import { setTimeout as sleep } from 'node:timers/promises'
import { encodeBatch, KafkaCode, kafkaCodeName } from '@quorate/kafka-protocol'
import { ElectLeaders, Metadata, Produce } from '@quorate/kafka-protocol/messages'
import { Connection } from './overload/connection.ts'

const timeoutMs = 600_000
const pauseMs = 20
/** The errors of a broker that has not taken its role yet. */
const early: ReadonlySet<number> = new Set([
  KafkaCode.NOT_LEADER_OR_FOLLOWER,
  KafkaCode.UNKNOWN_TOPIC_OR_PARTITION,
])

/** Waits until `broker` names leaders for a topic that are all wanted. @returns them, by partition */
export function untilLeaders(
  broker: string,
  topic: string,
  isWanted: (leaderId: number) => boolean = () => true,
): Promise<number[]> {
  return repeat(broker, `${topic} has its leaders`, async (connection) => {
    const request = { topics: [{ name: topic }], allowAutoTopicCreation: false }
    const { topics } = await connection.request(Metadata, 8, request)
    const leaders = topics[0]!.partitions
      .toSorted((a, b) => a.partitionIndex - b.partitionIndex)
      .map(({ leaderId }) => leaderId)
    return leaders.length > 0 && leaders.every((id) => id >= 0 && isWanted(id)) ? leaders : undefined
  })
}

/** Writes a record with `acks=all` to each of `partitions`, as soon as `broker` leads it. @throws Error for any other refusal */
export async function writeTo(broker: string, topic: string, partitions: readonly number[]): Promise<void> {
  const records = encodeBatch([{ key: null, value: Buffer.alloc(100), timestamp: Date.now() }])
  const unwritten = new Set(partitions)
  await repeat(broker, `${topic} takes a write`, async (connection) => {
    const topicData = [{ name: topic, partitionData: Array.from(unwritten, (index) => ({ index, records })) }]
    const { responses } = await connection.request(Produce, 8, { acks: -1, timeoutMs, topicData })
    for (const { index, errorCode } of responses[0]!.partitionResponses)
      if (errorCode === 0) unwritten.delete(index)
      else if (!early.has(errorCode)) throw new Error(`${topic}-${index}: ${kafkaCodeName(errorCode)}`)
    return unwritten.size === 0 ? true : undefined
  })
}

/** Moves the leadership of a partition to its first replica. @throws Error if it does not move */
export async function electPreferred(broker: string, topic: string, partition: number): Promise<void> {
  using connection = await Connection.open(broker)
  const request = { electionType: 0, topicPartitions: [{ topic, partitions: [partition] }], timeoutMs }
  const { replicaElectionResults } = await connection.request(ElectLeaders, 1, request)
  const { errorCode } = replicaElectionResults[0]!.partitionResult[0]!
  if (errorCode !== 0) throw new Error(`${topic}-${partition}: ${kafkaCodeName(errorCode)}`)
}

async function repeat<Result>(
  broker: string,
  what: string,
  attempt: (connection: Connection) => Promise<Result | undefined>,
): Promise<Result> {
  using connection = await Connection.open(broker)
  for (const endMs = performance.now() + timeoutMs; performance.now() < endMs; await sleep(pauseMs)) {
    const result = await attempt(connection)
    if (result !== undefined) return result
  }
  throw new Error(`timed out waiting until ${what}`)
}
