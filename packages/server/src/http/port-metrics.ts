import type { MetricsPort } from '@quorate/base'
import { brokerMetrics } from '@quorate/broker'
import { raftMetrics } from '@quorate/raft'
import { storeMetrics } from '@quorate/store'
import { Counter, Gauge, Histogram, type Registry } from 'prom-client'
import { namesOf } from './metric-names.ts'

/** Metrics that Kafka also has, named as the usual rules of the JMX exporter name them. */
const kafkaNames: Readonly<Record<string, string>> = {
  raft_current_leader: 'kafka_server_raft_metrics_current_leader',
  raft_current_vote: 'kafka_server_raft_metrics_current_vote',
  raft_current_epoch: 'kafka_server_raft_metrics_current_epoch',
  raft_high_watermark: 'kafka_server_raft_metrics_high_watermark',
  raft_log_end_offset: 'kafka_server_raft_metrics_log_end_offset',
  raft_log_end_epoch: 'kafka_server_raft_metrics_log_end_epoch',
  broker_metadata_offset: 'kafka_server_broker_metadata_metrics_last_applied_record_offset',
  broker_led_partitions: 'kafka_server_replicamanager_leadercount',
  broker_under_replicated_partitions: 'kafka_server_replicamanager_underreplicatedpartitions',
  broker_isr_shrinks: 'kafka_server_replicamanager_isrshrinks',
  broker_isr_expands: 'kafka_server_replicamanager_isrexpands',
}

const bucketsMs = [1, 2.5, 5, 10, 25, 50, 100, 250, 500, 1_000, 2_500, 10_000]

/** Registers the metrics that Raft, the store and the broker report, and returns the port that receives them. */
export function registerPortMetrics(
  registry: Registry,
  isBroker: boolean,
): MetricsPort<string, string, string> {
  const gauges = new Map<string, Gauge[]>()
  const counters = new Map<string, Counter>()
  const histograms = new Map<string, Histogram>()
  for (const { name: key, kind, help } of [
    ...raftMetrics,
    ...storeMetrics,
    ...(isBroker ? brokerMetrics : []),
  ]) {
    const name = kafkaNames[key] ?? `quorate_${key}`
    const common = { name, help, registers: [registry] }
    if (kind === 'gauge')
      gauges.set(
        key,
        namesOf(name).map((one) => new Gauge({ ...common, name: one })),
      )
    else if (kind === 'counter') counters.set(key, new Counter({ ...common, name: `${name}_total` }))
    else histograms.set(key, new Histogram({ ...common, buckets: bucketsMs }))
  }
  return {
    set: (name, value) => gauges.get(name)?.forEach((gauge) => gauge.set(value)),
    add: (name, by) => counters.get(name)?.inc(by),
    record: (name, value) => histograms.get(name)?.observe(value),
  }
}
