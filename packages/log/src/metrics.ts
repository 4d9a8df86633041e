/** A metric. The kinds correspond to OpenTelemetry's Counter, UpDownCounter and Histogram. */
export interface MetricDescription {
  readonly name: string
  readonly kind: 'counter' | 'level' | 'distribution'
  readonly help: string
}

/** Every metric of a log. A name ends with its unit; without one it is a count. */
export const logMetrics = [
  { name: 'log_requests', kind: 'counter', help: 'Requests that became durable' },
  { name: 'log_batches', kind: 'counter', help: 'Batches that became durable' },
  { name: 'log_appended_bytes', kind: 'counter', help: 'Payloads and headers of those batches' },
  { name: 'log_writes', kind: 'counter', help: 'Writes to the database, each with one sync' },
  { name: 'log_write_failures', kind: 'counter', help: 'Writes that failed and closed the log for writing' },
  { name: 'log_high_water_failures', kind: 'counter', help: 'Failed attempts to update the high-water file' },
  { name: 'log_queued_bytes', kind: 'level', help: 'Requests that are waiting or in flight' },
  { name: 'log_segments', kind: 'level', help: 'Segments of the open logs' },
  { name: 'log_stored_bytes', kind: 'level', help: 'Stored size of those segments' },
  {
    name: 'log_append_latency_ms',
    kind: 'distribution',
    help: 'Time from a call until its request is durable',
  },
  { name: 'log_sync_latency_ms', kind: 'distribution', help: 'Duration of one write, including its sync' },
  { name: 'log_write_requests', kind: 'distribution', help: 'Requests that shared one write' },
  { name: 'log_write_batches', kind: 'distribution', help: 'Batches in one write' },
  { name: 'log_write_bytes', kind: 'distribution', help: 'Payloads and headers in one write' },
  { name: 'log_scrubbed_bytes', kind: 'counter', help: 'Bytes that scrubs have verified' },
  { name: 'log_scrub_passes', kind: 'counter', help: 'Scrubs that reached the end of a log' },
  { name: 'log_scrub_findings', kind: 'counter', help: 'Scrubs that found damage' },
] as const satisfies readonly MetricDescription[]

type NameOf<Kind extends MetricDescription['kind']> = Extract<
  (typeof logMetrics)[number],
  { readonly kind: Kind }
>['name']

/**
 * Receives the metrics in {@link logMetrics}. It is called during every write, so it must be fast. What it throws is
 * ignored. Logs that share one object are summed.
 */
export interface Metrics {
  /** Adds `by` to a counter or level. For a level it may be negative. */
  add(name: NameOf<'counter' | 'level'>, by: number): void
  /** One value of a distribution. */
  record(name: NameOf<'distribution'>, value: number): void
}

/** `metrics` as the log calls them: a caller's mistake in there must not become a failed write. */
export function unfailing(metrics: Metrics): Metrics {
  return {
    add(name, by) {
      try {
        metrics.add(name, by)
      } catch {
        // See above.
      }
    },
    record(name, value) {
      try {
        metrics.record(name, value)
      } catch {
        // See above.
      }
    },
  }
}
