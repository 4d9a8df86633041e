/** The prefixes of release 0.3 that differ from the JMX exporter's. Both are served, because dashboards use the old ones. */
const oldPrefixes = [
  ['kafka_server_raft_metrics_', 'kafka_server_raftmetrics_'],
  ['kafka_server_broker_metadata_metrics_', 'kafka_server_brokermetadatametrics_'],
] as const

/** A metric's name, followed by its deprecated name if it has one. */
export function namesOf(name: string): readonly string[] {
  return [
    name,
    ...oldPrefixes.flatMap(([prefix, old]) => (name.startsWith(prefix) ? [name.replace(prefix, old)] : [])),
  ]
}
