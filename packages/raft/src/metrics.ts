/** Describes a metric. The kinds correspond to OpenTelemetry's Gauge, Counter and Histogram. */
export interface RaftMetricDescription {
  readonly name: string
  readonly kind: 'gauge' | 'counter' | 'distribution'
  /** Its name in Kafka's raft-metrics group. */
  readonly kafka: string
  readonly help: string
}

/** The roles, indexed by their value in `raft_current_state`. */
export const roleNumbers = [
  'unattached',
  'prospective',
  'candidate',
  'leader',
  'follower',
  'resigned',
] as const

/** Every metric of a node. A name ends with its unit; without one it is a count, an offset or an id. */
export const raftMetrics = [
  {
    name: 'raft_current_state',
    kind: 'gauge',
    kafka: 'current-state',
    help: 'Role: 0 unattached, 1 prospective, 2 candidate, 3 leader, 4 follower, 5 resigned; -1 once the node has stopped',
  },
  {
    name: 'raft_current_leader',
    kind: 'gauge',
    kafka: 'current-leader',
    help: 'Id of the leader, -1 if unknown',
  },
  {
    name: 'raft_current_vote',
    kind: 'gauge',
    kafka: 'current-vote',
    help: 'Id of the candidate that the node voted for in this epoch, -1 if none',
  },
  { name: 'raft_current_epoch', kind: 'gauge', kafka: 'current-epoch', help: 'Current epoch' },
  {
    name: 'raft_high_watermark',
    kind: 'gauge',
    kafka: 'high-watermark',
    help: 'Offset before which the node knows all records to be committed',
  },
  {
    name: 'raft_log_end_offset',
    kind: 'gauge',
    kafka: 'log-end-offset',
    help: 'End offset of the log, including writes that are not durable yet',
  },
  { name: 'raft_log_end_epoch', kind: 'gauge', kafka: 'log-end-epoch', help: 'Epoch of the last batch' },
  {
    name: 'raft_append_records',
    kind: 'counter',
    kafka: 'append-records-rate',
    help: 'Records appended as leader',
  },
  {
    name: 'raft_fetch_records',
    kind: 'counter',
    kafka: 'fetch-records-rate',
    help: 'Records fetched from a leader',
  },
  {
    name: 'raft_commit_latency_ms',
    kind: 'distribution',
    kafka: 'commit-latency-avg, -max',
    help: 'Time from append to commit on the leader, sampled one batch at a time',
  },
  {
    name: 'raft_election_latency_ms',
    kind: 'distribution',
    kafka: 'election-latency-avg, -max',
    help: 'Time from the first pre-vote request until a leader is known',
  },
  {
    name: 'raft_busy_ms',
    kind: 'counter',
    kafka: 'poll-idle-ratio-avg',
    help: 'Time spent in event-loop ticks in which the node had work',
  },
  {
    name: 'raft_peer_warnings',
    kind: 'counter',
    kafka: 'none',
    help: 'Messages from peers that were refused or caused a warning, including those that were not logged',
  },
] as const satisfies readonly RaftMetricDescription[]

type NameOf<Kind extends RaftMetricDescription['kind']> = Extract<
  (typeof raftMetrics)[number],
  { readonly kind: Kind }
>['name']

/** The gauges among {@link raftMetrics}. */
export type RaftGauge = NameOf<'gauge'>

/**
 * Receives a node's metrics, named as in {@link raftMetrics}. It is called on the hot path, so it must be fast. If it
 * throws, it does not get that metric again. Use one object per node.
 */
export interface RaftMetrics {
  /** Sets a gauge. It is called when the value changes. */
  set(name: RaftGauge, value: number): void
  /** Adds `by` to a counter. */
  add(name: NameOf<'counter'>, by: number): void
  /** Records one value of a distribution. */
  record(name: NameOf<'distribution'>, value: number): void
}
