/** Describes a metric. The kinds correspond to OpenTelemetry's Gauge, Counter and Histogram. */
export interface StoreMetricDescription {
  readonly name: string
  readonly kind: 'gauge' | 'counter' | 'distribution'
  readonly help: string
}

/** Every metric of a store's node. A name ends with its unit; without one it is a count or an offset. */
export const storeMetrics = [
  { name: 'store_offset', kind: 'gauge', help: 'Offset of the image' },
  { name: 'store_ready', kind: 'gauge', help: '1 while `status().ready` is true' },
  { name: 'store_problems', kind: 'gauge', help: 'Length of `status().problems`. Alert when it is above 0' },
  {
    name: 'store_disk_latency_seconds',
    kind: 'gauge',
    help: 'Duration of the last probe of the disk, or age of a sync that is still pending',
  },
  { name: 'store_event_loop_delay_seconds', kind: 'gauge', help: 'Delay of a timer that runs every second' },
  {
    name: 'store_waiting_commands',
    kind: 'gauge',
    help: 'Commands called on this node that have no result yet',
  },
  {
    name: 'store_pending_commands',
    kind: 'gauge',
    help: 'Commands in flight on this node as the leader, at most `maxPendingCommands`',
  },
  {
    name: 'store_deferred_commands',
    kind: 'gauge',
    help: 'Those of the pending commands that wait until their callers have collected earlier large results',
  },
  {
    name: 'store_snapshot_offset',
    kind: 'gauge',
    help: 'Offset of the last snapshot that was taken or loaded',
  },
  {
    name: 'store_snapshot_time_ms',
    kind: 'gauge',
    help: 'Timestamp of the last record in that snapshot, since 1970',
  },
  {
    name: 'store_image_bytes',
    kind: 'gauge',
    help: 'Estimated heap bytes of the image, when this node last led',
  },
  {
    name: 'store_image_limit_bytes',
    kind: 'gauge',
    help: 'The lowest `maxImageBytes` of the voters, when this node last led',
  },
  {
    name: 'store_command_latency_ms',
    kind: 'distribution',
    help: 'Time from the call of a command to its result, refusals included',
  },
  { name: 'store_refused_commands', kind: 'counter', help: 'Commands that returned a refusal' },
  {
    name: 'store_failed_commands',
    kind: 'counter',
    help: 'Commands that failed, or whose outcome is unknown',
  },
  {
    name: 'store_forwarded_commands',
    kind: 'counter',
    help: 'Commands forwarded to the leader, retries included',
  },
  { name: 'store_folded_records', kind: 'counter', help: 'Records applied from the log' },
  { name: 'store_folded_bytes', kind: 'counter', help: 'Bytes of records applied from the log' },
  {
    name: 'store_fold_ms',
    kind: 'counter',
    help: 'Time spent applying records. The leader reuses the state that it computed',
  },
  {
    name: 'store_reader_failures',
    kind: 'counter',
    help: 'Times that a reader given to `follow` failed',
  },
  {
    name: 'store_indexed_offset',
    kind: 'gauge',
    help: 'Offset up to which the events of a permanent history are indexed',
  },
  {
    name: 'store_index_rebuilds',
    kind: 'counter',
    help: 'Times that the event index was discarded after damage',
  },
  {
    name: 'store_rewrite_remaining',
    kind: 'gauge',
    help: 'Offsets that a rewrite of the history has yet to copy; 0 once the new index serves',
  },
  { name: 'store_entity_cache_bytes', kind: 'gauge', help: 'Estimated heap bytes of the cached entities' },
  {
    name: 'store_entity_read_events',
    kind: 'counter',
    help: 'Events read from the index for entities. If it far exceeds the commands, raise `entityCacheBytes`',
  },
  {
    name: 'store_consumer_lag_ms',
    kind: 'gauge',
    help: 'Age of the oldest unhandled event that is due, of any consumer, held or not; `consumers.list()` has it by name',
  },
  {
    name: 'store_consumer_failures',
    kind: 'counter',
    help: 'Consumers that stopped or paused on an error, parked events, and failures after a commit. Alert on any increase',
  },
  {
    name: 'store_unpurged_since_ms',
    kind: 'gauge',
    help: 'Time of the oldest erasure for which the history has not been copied, since 1970; 0 if there is none',
  },
  {
    name: 'store_purge_steps_remaining',
    kind: 'gauge',
    help: '2 while a purge copies the history, 1 while this node deletes its old files, and then 0',
  },
  {
    name: 'store_disk_full',
    kind: 'gauge',
    help: '1 while the disk has less than `minFreeBytes` free. Alert on it',
  },
  {
    name: 'store_projection_failures',
    kind: 'counter',
    help: 'Projections that stopped on an error. Alert on any increase',
  },
  {
    name: 'store_table_held_bytes',
    kind: 'gauge',
    help: 'Bytes of deleted table files that stay on disk until the images that use them are garbage-collected',
  },
  {
    name: 'store_scrubbed_bytes',
    kind: 'counter',
    help: 'Bytes of retained log and snapshots that were verified',
  },
  {
    name: 'store_log_damaged',
    kind: 'gauge',
    help: '1 if the last scrub found damage in the retained log or a snapshot. Alert on it',
  },
  {
    name: 'store_state_mismatches',
    kind: 'counter',
    help: 'Comparisons that found replicas with different state hashes at the same offset. Alert on any increase',
  },
  {
    name: 'store_snapshot_duration_ms',
    kind: 'distribution',
    help: 'Time from the start of a snapshot until it is on disk',
  },
] as const satisfies readonly StoreMetricDescription[]

type NameOf<Kind extends StoreMetricDescription['kind']> = Extract<
  (typeof storeMetrics)[number],
  { readonly kind: Kind }
>['name']

/** The gauges among {@link storeMetrics}. */
export type StoreGauge = NameOf<'gauge'>
/** The counters among {@link storeMetrics}. */
export type StoreCounter = NameOf<'counter'>
/** The distributions among {@link storeMetrics}. */
export type StoreDistribution = NameOf<'distribution'>

/**
 * Receives the metrics of {@link storeMetrics}. Gauges and counters are reported at the end of an event-loop tick in
 * which they changed, and distributions with every value, so the methods must be fast. If one throws, it does not get that
 * metric again. Use one object for each store.
 */
export interface StoreMetrics {
  /** Sets a gauge. */
  set(name: StoreGauge, value: number): void
  /** Adds to a counter. */
  add(name: StoreCounter, by: number): void
  /** Records one value of a distribution. */
  record(name: StoreDistribution, value: number): void
}
