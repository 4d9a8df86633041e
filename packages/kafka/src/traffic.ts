import { KafkaCode } from '@quorate/kafka-protocol'

/** What Kafka clients have requested from a broker since it started. Replication between brokers is not counted. */
export interface KafkaTraffic {
  /** Bytes of the record batches that Produce requests carried. */
  readonly bytesIn: number
  /** Records that were appended and acknowledged. A retry by an idempotent producer counts again. */
  readonly messagesIn: number
  /** Bytes of the record batches that Fetch responses carried. */
  readonly bytesOut: number
  /** Produce requests in which a partition failed. Errors that only tell a client to refresh its metadata do not count, unless `acks` is 0. */
  readonly failedProduceRequests: number
  /** Fetch requests in which a partition failed, apart from those errors and OFFSET_OUT_OF_RANGE. */
  readonly failedFetchRequests: number
  /** Completed requests by API name, with the time that they took. */
  readonly requests: ReadonlyMap<string, { readonly count: number; readonly totalTimeMs: number }>
}

/** Clients meet these in normal operation, and recover on their own. */
const routineCodes: ReadonlySet<number> = new Set([
  KafkaCode.NONE,
  KafkaCode.FENCED_LEADER_EPOCH,
  KafkaCode.NOT_LEADER_OR_FOLLOWER,
  KafkaCode.OFFSET_OUT_OF_RANGE,
  KafkaCode.UNKNOWN_LEADER_EPOCH,
  KafkaCode.UNKNOWN_TOPIC_ID,
  KafkaCode.UNKNOWN_TOPIC_OR_PARTITION,
])

type Partitions = readonly { readonly errorCode?: number }[]

/** A Produce or Fetch response. */
interface RecordsResponse {
  readonly responses?: readonly {
    readonly partitionResponses?: Partitions
    readonly partitions?: Partitions
  }[]
}

/** Plain counters, so that counting costs a request almost nothing. */
export class Traffic implements KafkaTraffic {
  bytesIn = 0
  messagesIn = 0
  bytesOut = 0
  failedProduceRequests = 0
  failedFetchRequests = 0
  readonly requests = new Map<string, { count: number; totalTimeMs: number }>()

  countFailures(api: string, response: unknown): void {
    if (api !== 'Produce' && api !== 'Fetch') return
    const hasFailed = (response as RecordsResponse | undefined)?.responses?.some((topic) =>
      (topic.partitionResponses ?? topic.partitions)?.some(
        ({ errorCode = 0 }) => !routineCodes.has(errorCode),
      ),
    )
    if (hasFailed === true) this[api === 'Produce' ? 'failedProduceRequests' : 'failedFetchRequests'] += 1
  }

  /** The counters of one API, which all listeners share. */
  of(api: string): { count: number; totalTimeMs: number } {
    return this.requests.getOrInsertComputed(api, () => ({ count: 0, totalTimeMs: 0 }))
  }
}
