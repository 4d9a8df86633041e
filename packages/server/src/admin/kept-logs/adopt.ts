import { ConfigResource, type ControllerImage } from '@quorate/controller'
import { z } from 'zod'
import { askBroker } from '../../client/broker-storage.ts'
import { describeTopics } from '../../client/pages.ts'
import { ServerError } from '../../errors.ts'
import { randomId } from '../../random-id.ts'
import { renderTable } from '../../render/table.ts'
import type { ConnectedCluster } from '../controllers.ts'
import { refusalFields, refusalOf } from '../outcome.ts'
import { findKeptLogs, type KeptLog, type KeptLogs } from './kept-logs.ts'

/** What `kept-logs adopt --json` prints. */
export const adoptedOutput = z.array(
  z.strictObject({
    topicId: z.string(),
    topic: z.string().nullable(),
    /** The partitions that were created or given further replicas. */
    partitions: z.array(z.int()),
    ...refusalFields,
  }),
)
type Adopted = z.output<typeof adoptedOutput>[number]

/** What is known about the topics of kept logs. A log holds only its topic's id. */
export interface Adoption {
  /** Metadata from before the restore. */
  readonly previous?: ControllerImage | undefined
  /** The next three take precedence over `previous`, and require a single topic. */
  readonly name?: string | undefined
  readonly partitions?: number | undefined
  readonly configs?: ReadonlyMap<string, string> | undefined
}

/**
 * Makes topics of kept logs again: of those in `topicIds`, or of all.
 *
 * @throws USAGE, also if a registered broker does not respond, because it may have the newest log
 */
export async function adoptKeptLogs(
  client: ConnectedCluster,
  topicIds: readonly string[],
  adoption: Adoption,
): Promise<Adopted[]> {
  if (topicIds.length !== 1 && (adoption.name ?? adoption.partitions ?? adoption.configs) !== undefined)
    throw new ServerError(
      'USAGE',
      '--name, --partitions and --config apply to one topic',
      'Pass exactly one topic ID',
    )
  const kept = await findKeptLogs(client, topicIds)
  if (kept.silent.length > 0)
    throw new ServerError(
      'USAGE',
      `broker ${kept.silent.join(', ')} does not respond, and may keep newer logs`,
      'Start it, or remove it with quorate brokers unregister',
    )
  const adopted: Adopted[] = []
  for (const logs of Map.groupBy(kept.logs, ({ topicId }) => topicId).values()) {
    const { topic } = logs[0]!
    const isKnown = topic !== null && (adoption.name ?? topic) === topic
    adopted.push(
      await (isKnown ? intoTopic(client, kept, logs, topic) : asNewTopic(client, kept, logs, adoption)),
    )
  }
  return adopted
}

/** Creates a topic. It keeps its id, and with it its committed offsets, unless the metadata has that id already. */
async function asNewTopic(
  client: ConnectedCluster,
  { brokers }: KeptLogs,
  logs: readonly KeptLog[],
  adoption: Adoption,
): Promise<Adopted> {
  const { topicId: oldId, topic } = logs[0]!
  const { previous } = adoption
  const oldName = previous?.topics.get(oldId)?.name
  const name = adoption.name ?? oldName
  if (name === undefined)
    return refused(
      logs,
      'UNKNOWN_TOPIC_ID',
      'its name is unknown; pass its ID with --name, or pass --metadata',
    )
  const configs = new Map([
    // The default retention could delete records that the lost config kept.
    ...(oldName === undefined
      ? [['retention.ms', '-1'] as const]
      : Array.from(
          previous!.configs.prefix([ConfigResource.topic, oldName]),
          (row) => [row.name, row.value] as const,
        )),
    ...(adoption.configs ?? []),
  ])
  const count = Math.max(
    adoption.partitions ?? 0,
    oldName === undefined ? 0 : previous!.partitions.rows.count(oldId),
  )
  const replicationFactor = oldName === undefined ? 0 : previous!.partitions.get([oldId, 0])!.replicas.length
  const request = {
    topicId: topic === null ? oldId : randomId(),
    name,
    configs: Array.from(configs, ([config, value]) => ({ name: config, value })),
    assignments: assignmentsFor(logs, [...brokers.keys()], { from: 0, count, replicationFactor }),
  }
  if (topic !== null)
    for (const log of logs)
      await askBroker(client.access, brokers.get(log.brokerId)!, (apis) => apis.changeKeptLog, {
        name: log.name,
        topicId: request.topicId,
      })
  return adopt(client, request)
}

/** Adds the logs to their topic: as further partitions, and in place of partitions that have never had a record. */
async function intoTopic(
  client: ConnectedCluster,
  { brokers }: KeptLogs,
  logs: readonly KeptLog[],
  name: string,
): Promise<Adopted> {
  const { topicId } = logs[0]!
  const { partitions: count, replicationFactor } = (
    await describeTopics({ read: client.execute }, [name])
  )[0]!
  const existing = Map.groupBy(
    logs.filter(({ partitionId }) => partitionId < count),
    ({ partitionId }) => partitionId,
  )
  const asked = Array.from(existing.keys(), (partitionId) => ({ topicId, partitionId }))
  // A request fits a frame of 256 KiB.
  const inRequest = 2_000
  for (const broker of brokers.values())
    for (let from = 0; from < asked.length; from += inRequest) {
      const some = asked.slice(from, from + inRequest)
      const ends = await askBroker(client.access, broker, (apis) => apis.logEndOffsets, some)
      for (const [index, { partitionId }] of some.entries())
        if (ends[index]! > 0) existing.delete(partitionId)
    }
  const assignments = [
    ...Array.from(existing, ([partitionIndex, same]) => ({ partitionIndex, brokerIds: holdersOf(same) })),
    ...assignmentsFor(logs, [...brokers.keys()], {
      from: count,
      count: 0,
      replicationFactor,
    }),
  ]
  if (assignments.length > 0) return adopt(client, { topicId, name, assignments })
  return refused(
    logs,
    'TOPIC_ALREADY_EXISTS',
    `its partitions in ${name} have records; pass its ID with another --name, or remove the logs`,
  )
}

/** The replicas of the partitions from `from` on: the brokers that keep their logs, and others up to the replication factor. */
function assignmentsFor(
  logs: readonly KeptLog[],
  brokerIds: readonly number[],
  wanted: { readonly from: number; readonly count: number; readonly replicationFactor: number },
): { partitionIndex: number; brokerIds: number[] }[] {
  const holders = new Map(
    Array.from(
      Map.groupBy(logs, ({ partitionId }) => partitionId),
      ([id, same]) => [id, holdersOf(same)],
    ),
  )
  const count = [...holders.keys()].reduce((most, id) => Math.max(most, id + 1), wanted.count)
  const size =
    wanted.replicationFactor || [...holders.values()].reduce((most, { length }) => Math.max(most, length), 1)
  return Array.from({ length: Math.max(0, count - wanted.from) }, (_, index) => {
    const partitionIndex = wanted.from + index
    const own = holders.get(partitionIndex) ?? []
    // Rotating spreads the preferred leaders.
    const rotated = brokerIds.map((__, at) => brokerIds[(partitionIndex + at) % brokerIds.length]!)
    const others = rotated.filter((id) => !own.includes(id)).slice(0, Math.max(0, size - own.length))
    return { partitionIndex, brokerIds: [...rotated.filter((id) => own.includes(id)), ...others] }
  })
}

function holdersOf(logs: readonly KeptLog[]): number[] {
  return [...new Set(logs.map(({ brokerId }) => brokerId))]
}

async function adopt(
  { attempt }: ConnectedCluster,
  request: Parameters<ConnectedCluster['attempt']['adoptTopic']>[0],
): Promise<Adopted> {
  const { topicId, name: topic, assignments = [] } = request
  const refusal = await attempt.adoptTopic(request)
  if (refusal === undefined)
    return { topicId, topic, partitions: assignments.map(({ partitionIndex }) => partitionIndex) }
  return {
    topicId,
    topic,
    partitions: [],
    ...refusalOf(`topic ${topicId}`, { error: refusal.code, message: refusal.message }),
  }
}

function refused(logs: readonly KeptLog[], error: string, why: string): Adopted {
  const { topicId, topic } = logs[0]!
  return { topicId, topic, partitions: [], error, message: `topic ${topicId}: ${why}` }
}

/** One line for each adopted topic. */
export function adoptedTable(adopted: readonly Adopted[]): string {
  return renderTable(
    [{ title: 'topic' }, { title: 'topic id' }, { title: 'adopted partitions', align: 'right' }],
    adopted
      .filter(({ error }) => error === undefined)
      .map(({ topic, topicId, partitions }) => [topic ?? '', topicId, partitions.length]),
  )
}
