import {
  callable,
  integer,
  number,
  onlyFields,
  optional,
  text,
  withDefault,
  withMethods,
} from '@quorate/base'
import type { PeerAddress, PeerClient } from './peer-clients.ts'
import type { PartitionStorage } from '../storage/partition-log.ts'

/** Makes a broker store and replicate records. Times are milliseconds. */
export interface ReplicationOptions {
  /** From `openPartitionStorage` or `memoryPartitionStorage`. The caller closes it, after the broker. */
  readonly storage: PartitionStorage
  /** Creates a client for another broker, which must serve `replicationHandlers`. The broker closes the client. */
  readonly connect: (address: PeerAddress) => PeerClient
  /** The name of the end point at which brokers reach each other. @default that of this broker's first end point */
  readonly listenerName?: string
  /**
   * The `maxFrameBytes` of the transport between the brokers; 256 KiB or more. Their messages then fit it, and a batch that is not
   * 16 KiB smaller is refused with MESSAGE_TOO_LARGE. @default frames of up to 16 MiB may be sent
   */
  readonly maxFrameBytes?: number | undefined
  /** A follower that has not caught up for this long leaves the ISR. @default 30_000 */
  readonly replicaLagTimeMaxMs?: number
  /** How long a leader holds a follower's fetch. Idle followers learn the high watermark this often. @default 500 */
  readonly replicaFetchWaitMs?: number
  /** How often high watermarks and producer state are saved. @default 5_000 */
  readonly checkpointIntervalMs?: number
  /** How often retention is enforced and idle producers expire. @default 300_000 */
  readonly retentionCheckIntervalMs?: number
  /** How often compacted topics are checked for work. @default 15_000 */
  readonly compactionIntervalMs?: number
  /**
   * Bytes for the requests, decompressed records, reads and responses of all clients together; at least 1 MiB. Beyond it, clients
   * wait in order or get fewer records. @default 256 MiB
   */
  readonly memoryBudgetBytes?: number
  /** Bytes that may wait for the disk, over all partitions. @default 64 MiB */
  readonly maxBufferedBytes?: number
  /** Bytes that one batch may decompress to. @default 64 MiB */
  readonly maxDecompressedBytes?: number
  /** Appends, fetches and deletions that may wait. Beyond it, appends fail and fetches return at once. @default 100_000 */
  readonly maxWaitingRequests?: number
}

/** Options with every default filled in. */
export type ParsedReplicationOptions = Required<Omit<ReplicationOptions, 'listenerName' | 'maxFrameBytes'>> &
  Pick<ReplicationOptions, 'listenerName' | 'maxFrameBytes'>

const milliseconds = number({ above: 0 })
const mebibyte = 1024 * 1024

export const replicationOptionsCheck = onlyFields({
  storage: withMethods<PartitionStorage>('names', 'open', 'delete'),
  connect: callable<ReplicationOptions['connect']>(),
  listenerName: optional(text(249)),
  maxFrameBytes: optional(integer(1)),
  replicaLagTimeMaxMs: withDefault(milliseconds, 30_000),
  replicaFetchWaitMs: withDefault(integer(1, 30_000), 500),
  checkpointIntervalMs: withDefault(milliseconds, 5_000),
  retentionCheckIntervalMs: withDefault(milliseconds, 300_000),
  compactionIntervalMs: withDefault(milliseconds, 15_000),
  memoryBudgetBytes: withDefault(integer(mebibyte), 256 * mebibyte),
  maxBufferedBytes: withDefault(integer(1, 512 * mebibyte), 64 * mebibyte),
  maxDecompressedBytes: withDefault(integer(1, 1024 * mebibyte), 64 * mebibyte),
  maxWaitingRequests: withDefault(integer(1), 100_000),
})
