/** Describes one metric of a broker. */
export interface BrokerMetricDescription {
  readonly name: string
  readonly kind: 'counter' | 'gauge'
  readonly help: string
}

/** Every metric of a broker. */
export const brokerMetrics = [
  {
    name: 'broker_serving',
    kind: 'gauge',
    help: '1 while the broker serves clients; 0 while it is starting, fenced or cut off from the controller',
  },
  {
    name: 'broker_metadata_offset',
    kind: 'gauge',
    help: 'Metadata records that the broker has applied',
  },
  { name: 'broker_led_partitions', kind: 'gauge', help: 'Partitions that the broker leads' },
  { name: 'broker_followed_partitions', kind: 'gauge', help: 'Partitions that the broker follows' },
  {
    name: 'broker_under_replicated_partitions',
    kind: 'gauge',
    help: 'Led partitions whose ISR lacks a replica, or that are recovering',
  },
  {
    name: 'broker_degraded_partitions',
    kind: 'gauge',
    help: 'Under-replicated partitions, without those whose ISR lacks only replicas that a reassignment is adding',
  },
  {
    name: 'broker_oldest_transaction_ms',
    kind: 'gauge',
    help: 'Age of the oldest open transaction in a led partition, which holds back its last stable offset; 0 if there is none',
  },
  {
    name: 'broker_stalled_replicas',
    kind: 'gauge',
    help: 'Followed partitions that cannot fetch from their leader, or that fetch without advancing',
  },
  {
    name: 'broker_isr_shrinks',
    kind: 'counter',
    help: 'Times that the ISR of a led partition became smaller',
  },
  {
    name: 'broker_isr_expands',
    kind: 'counter',
    help: 'Times that the ISR of a led partition became larger',
  },
  {
    name: 'broker_write_wait_ms',
    kind: 'counter',
    help: 'Time in which writes have waited for the partition storage to write and sync its segment files',
  },
] as const satisfies readonly BrokerMetricDescription[]

/** The names of the gauges in {@link brokerMetrics}. */
export type BrokerGauge = Extract<(typeof brokerMetrics)[number], { kind: 'gauge' }>['name']

/** The names of the counters in {@link brokerMetrics}. */
export type BrokerCounter = Extract<(typeof brokerMetrics)[number], { kind: 'counter' }>['name']

/** Receives the metrics of a broker. If it throws, it does not get that metric again. */
export interface BrokerMetrics {
  /** Called when the value of a gauge changes. */
  set(name: BrokerGauge, value: number): void
  /** Called when a counter increases. */
  add?(name: BrokerCounter, by: number): void
}
