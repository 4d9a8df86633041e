import { type Api, defineApi, handle, type HandledApi, type NeedsOf, RpcError } from '@quorate/transport'
import { z } from 'zod'
import { BrokerError } from '../../errors.ts'
import type { KeptLogs, PartitionId, Replicas, ReplicasHealth } from '../replicas/replicas.ts'

type KeptLog = ReturnType<KeptLogs['list']>[number]

/** The limit for the partitions of a request. */
const maxItems = 10_000
/** A page fits a frame of 256 KiB. */
const keptLogsInPage = 500

const count = z.int().nonnegative()
const logName = z.string().max(300)
const partitionId = { topicId: z.string().max(100), partitionId: count }
const health = z.object({
  brokerId: count,
  underMinIsrPartitions: count,
  isDiskFull: z.boolean(),
  failedWrites: count,
  damagedReplicas: count,
  heldReplicas: count,
  keptLogs: count,
  oldestTransactionMs: count,
  totalBytes: z.number().optional(),
  freeBytes: z.number().optional(),
  stalledReplicas: count.optional(),
  stallReason: z.string().optional(),
})

/**
 * The requests with which tools inspect the storage of one broker. `replicationHandlers` serves them.
 *
 * @internal
 */
export const storageApis: {
  readonly health: Api<object, ReplicasHealth & { readonly brokerId: number }>
  /** A page of kept logs in the order of their names, after the name `after`. Only an empty page is the last. */
  readonly listKeptLogs: Api<{ readonly after: string }, readonly KeptLog[]>
  /** Moves a kept log to the topic `topicId`, or removes it if that is null. */
  readonly changeKeptLog: Api<{ readonly name: string; readonly topicId: string | null }, null>
  /** The end offset of the broker's log of each partition, for up to 10,000; 0 if it has none. */
  readonly logEndOffsets: Api<readonly PartitionId[], readonly number[]>
} = {
  health: { ...api(1_031, 'storage-health', z.object({}), health), minVersion: 1 },
  listKeptLogs: api(
    1_032,
    'list-kept-logs',
    z.object({ after: logName }),
    z.array(z.object({ name: logName, ...partitionId })).readonly(),
  ),
  changeKeptLog: api(
    1_033,
    'change-kept-log',
    z.object({
      name: logName,
      topicId: z
        .string()
        .regex(/^[\w-]{22}$/)
        .nullable(),
    }),
    z.null(),
  ),
  logEndOffsets: api(
    1_034,
    'log-end-offsets',
    z.array(z.object(partitionId)).max(maxItems).readonly(),
    z.array(count).readonly(),
  ),
}

function api<Request, Response>(
  key: number,
  name: string,
  request: z.ZodType<Request>,
  response: z.ZodType<Response>,
): Api<Request, Response> {
  return defineApi({ key, name, versions: [{ request, response }] })
}

/** The handlers of {@link storageApis}. */
export function storageHandlers(
  broker: () => { readonly id: number; readonly replicas?: Replicas | undefined } | undefined,
): HandledApi[] {
  const replicas = (): Replicas => {
    const found = broker()?.replicas
    if (found !== undefined) return found
    throw new RpcError(
      'BROKER_NOT_SERVING',
      'no broker with storage is running at this address',
      {},
      { retriable: true },
    )
  }
  return [
    handle(storageApis.health, async () => ({ ...replicas().health(), brokerId: broker()!.id })),
    handle(storageApis.listKeptLogs, async ({ after }) =>
      replicas()
        .keptLogs.list()
        .filter(({ name }) => name > after)
        .toSorted((a, b) => (a.name < b.name ? -1 : 1))
        .slice(0, keptLogsInPage),
    ),
    handle(storageApis.changeKeptLog, async ({ name, topicId }) => {
      const { keptLogs } = replicas()
      try {
        await (topicId === null ? keptLogs.remove(name) : keptLogs.move(name, topicId))
        return null
      } catch (error) {
        throw error instanceof BrokerError ? new RpcError(error.code, error.message, error.details) : error
      }
    }),
    handle(storageApis.logEndOffsets, async (partitions) =>
      partitions.map((partition) => replicas().status(partition)?.logEndOffset ?? 0),
    ),
  ]
}

/** The permissions that {@link storageHandlers} require on the cluster, by API key. */
export const storageNeeds: readonly (readonly [number, NeedsOf])[] = Object.values(storageApis).map(
  ({ key }) => [
    key,
    () => [
      {
        operation: key === storageApis.changeKeptLog.key ? 'alter' : 'describe',
        resourceType: 'cluster',
        resourceName: 'kafka-cluster',
      },
    ],
  ],
)
