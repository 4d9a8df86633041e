import { errorCode } from '@quorate/base'
import { z } from 'zod'
import { askBroker, type BrokerAddress, isApplication } from '../../client/broker-storage.ts'
import { describeTopics } from '../../client/pages.ts'
import { ServerError } from '../../errors.ts'
import { renderTable } from '../../render/table.ts'
import type { ConnectedCluster } from '../controllers.ts'

/** What `kept-logs list` and `kept-logs remove` print with `--json`. */
export const keptLogsOutput = z.array(
  z.strictObject({
    brokerId: z.int(),
    /** The name of the log in the broker's storage. */
    name: z.string(),
    topicId: z.string(),
    /** Null if the metadata has no topic with this id. */
    topic: z.string().nullable(),
    partitionId: z.int(),
  }),
)

/** A kept log, and the broker that has it. */
export type KeptLog = z.output<typeof keptLogsOutput>[number]

/** The registered brokers and what they keep. */
export interface KeptLogs {
  readonly brokers: ReadonlyMap<number, BrokerAddress>
  readonly logs: readonly KeptLog[]
  /** The brokers that did not respond. */
  readonly silent: readonly number[]
}

/** Asks every registered broker for its kept logs: all of them, or those of `topicIds` if there are any. */
export async function findKeptLogs(
  client: ConnectedCluster,
  topicIds: readonly string[] = [],
): Promise<KeptLogs> {
  const { brokers } = await client.execute.describeCluster()
  const names = new Map((await describeTopics(client)).map(({ topicId, name }) => [topicId, name]))
  const silent: number[] = []
  const ask = async (broker: BrokerAddress): Promise<KeptLog[]> => {
    const { brokerId } = broker
    const logs: KeptLog[] = []
    try {
      for (;;) {
        const after = logs.at(-1)?.name ?? ''
        const page = await askBroker(client.access, broker, (apis) => apis.listKeptLogs, { after }, 5_000)
        if (page.length === 0) return logs
        for (const log of page) logs.push({ brokerId, ...log, topic: names.get(log.topicId) ?? null })
      }
    } catch (error) {
      const code = errorCode(error)
      if (code === undefined || code === 'RPC_NOT_AUTHORIZED') throw error
      if (code !== 'RPC_UNKNOWN_API') silent.push(brokerId)
      return []
    }
  }
  const all = (await Promise.all(brokers.filter((broker) => !isApplication(broker)).map(ask))).flat()
  const logs = all.filter(({ topicId }) => topicIds.length === 0 || topicIds.includes(topicId))
  const missing = topicIds.find((id) => !logs.some(({ topicId }) => topicId === id))
  if (missing !== undefined)
    throw new ServerError(
      'USAGE',
      `no running broker keeps a log of topic ${missing}`,
      'Use a topic ID from quorate kept-logs list',
    )
  return { brokers: new Map(brokers.map((broker) => [broker.brokerId, broker])), logs, silent }
}

/** Deletes the kept logs of topics, on one broker or on all that respond. @returns what was deleted */
export async function removeKeptLogs(
  client: ConnectedCluster,
  topicIds: readonly string[],
  only: { readonly broker?: number; readonly partition?: number },
): Promise<readonly KeptLog[]> {
  const { brokers, logs } = await findKeptLogs(client, topicIds)
  const removed = logs.filter(
    ({ brokerId, partitionId }) =>
      brokerId === (only.broker ?? brokerId) && partitionId === (only.partition ?? partitionId),
  )
  for (const { brokerId, name } of removed)
    await askBroker(client.access, brokers.get(brokerId)!, (apis) => apis.changeKeptLog, {
      name,
      topicId: null,
    })
  return removed
}

/** One line for each log. */
export function keptLogsTable(logs: readonly KeptLog[]): string {
  return renderTable(
    [
      { title: 'broker', align: 'right' },
      { title: 'topic id' },
      { title: 'topic' },
      { title: 'partition', align: 'right' },
      { title: 'log' },
    ],
    logs.map(({ brokerId, topicId, topic, partitionId, name }) => [
      brokerId,
      topicId,
      topic ?? '(unknown)',
      partitionId,
      name,
    ]),
  )
}
