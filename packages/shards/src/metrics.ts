import type { BrokerCounter, BrokerGauge } from '@quorate/broker'

/** The metrics of a shard server, beside `brokerMetrics`. */
export const shardMetrics = [
  { name: 'shard_writes', kind: 'counter', help: 'Changes that this server has acknowledged as a leader' },
  { name: 'shard_reads', kind: 'counter', help: 'Reads that this server has served as a leader' },
  {
    name: 'shard_groups',
    kind: 'counter',
    help: 'Groups of changes that this server has applied, in any role',
  },
  {
    name: 'shard_snapshots',
    kind: 'counter',
    help: 'Snapshots that this server has installed: whole copies and imports',
  },
  { name: 'shard_snapshot_bytes', kind: 'counter', help: 'Bytes of snapshots that this server has received' },
  { name: 'shard_storage_errors', kind: 'counter', help: 'Calls of the storage that have thrown' },
  {
    name: 'shard_busy_refusals',
    kind: 'counter',
    help: 'Requests that were refused for lack of memory; their clients retry',
  },
  {
    name: 'shard_command_errors',
    kind: 'counter',
    help: "Runs of a definition's commands and queries that have failed; refusals and invalid inputs do not count",
  },
  {
    name: 'shard_disk_full',
    kind: 'gauge',
    help: 'With a definition: 1 while less than minFreeBytes is free, and otherwise 0',
  },
  {
    name: 'shard_event_bytes',
    kind: 'gauge',
    help: "With a definition: bytes of the events that this server's replicas retain, before compression",
  },
  {
    name: 'shard_oldest_event_age_seconds',
    kind: 'gauge',
    help: "With a definition: age of the oldest event that this server's replicas retain, by the wall clocks; 0 without one",
  },
  {
    name: 'shard_recent_bytes',
    kind: 'gauge',
    help: 'Memory of the recent groups, from which followers catch up',
  },
  {
    name: 'shard_held_replicas',
    kind: 'gauge',
    help: 'Replicas whose running call of the storage has taken maxLagMs or longer',
  },
  {
    name: 'shard_failing_replicas',
    kind: 'gauge',
    help: 'Replicas for which a method of the storage has only thrown for maxLagMs or longer, and again within the last minute',
  },
] as const

type NameOf<Kind> = Extract<(typeof shardMetrics)[number], { kind: Kind }>['name']

/** Receives the metrics of `shardMetrics` and `brokerMetrics`. If it throws, it does not get that metric again. */
export interface ShardMetrics {
  /** Called when the value of a gauge changes. */
  set(name: BrokerGauge | NameOf<'gauge'>, value: number): void
  /** Called when a counter increases. */
  add?(name: BrokerCounter | NameOf<'counter'>, by: number): void
}
