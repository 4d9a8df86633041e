/** What Kafka clients have requested from a broker since it started. Replication between brokers is not counted. */
export interface KafkaTraffic {
  /** Bytes of the record batches that Produce requests carried. */
  readonly bytesIn: number
  /** Records that were appended and acknowledged. A retry by an idempotent producer counts again. */
  readonly messagesIn: number
  /** Bytes of the record batches that Fetch responses carried. */
  readonly bytesOut: number
  /** Completed requests by API name, with the time that they took. */
  readonly requests: ReadonlyMap<string, { readonly count: number; readonly totalTimeMs: number }>
}

/** Plain counters, so that counting costs a request almost nothing. */
export class Traffic implements KafkaTraffic {
  bytesIn = 0
  messagesIn = 0
  bytesOut = 0
  readonly requests = new Map<string, { count: number; totalTimeMs: number }>()

  /** The counters of one API, which all listeners share. */
  of(api: string): { count: number; totalTimeMs: number } {
    const counters = this.requests.get(api) ?? { count: 0, totalTimeMs: 0 }
    this.requests.set(api, counters)
    return counters
  }
}
