import type { MetricsPort } from './guarded-metrics.ts'

type Attributes = Readonly<Record<string, boolean | number | string>>
type Create<Instrument> = (name: string, options: { description: string; unit: string }) => Instrument

interface Adder {
  add(value: number, attributes?: Attributes): void
}

interface Recorder {
  record(value: number, attributes?: Attributes): void
}

/** The part of an OpenTelemetry `Meter` that {@link openTelemetryMetrics} uses. It needs `@opentelemetry/api` 1.9 or newer. */
export interface OpenTelemetryMeter {
  readonly createGauge: Create<Recorder>
  readonly createHistogram: Create<Recorder>
  readonly createCounter: Create<Adder>
  readonly createUpDownCounter: Create<Adder>
}

/** An entry of `logMetrics`, `raftMetrics`, `storeMetrics`, `brokerMetrics`, `shardMetrics` or `coordinationMetrics`. */
export interface DescribedMetric {
  readonly name: string
  readonly kind: 'counter' | 'distribution' | 'gauge' | 'level'
  readonly help: string
}

/** By the end of a metric's name. */
const units: Readonly<Record<string, string>> = { _ms: 'ms', _seconds: 's', _bytes: 'By' }

/**
 * Adapts an OpenTelemetry meter to the `metrics` option of any Quorate package. It creates one instrument for each of `metrics`, and
 * ignores values of other metrics.
 *
 * @param attributes - attached to every value. Use them to distinguish nodes that share a meter
 */
export function openTelemetryMetrics(
  meter: OpenTelemetryMeter,
  metrics: readonly DescribedMetric[],
  attributes: Attributes = {},
): MetricsPort<string, string, string> {
  const own = { ...attributes }
  const adders = new Map<string, Adder>()
  const recorders = new Map<string, Recorder>()
  for (const { name, kind, help } of metrics) {
    const options = {
      description: help,
      unit: units[name.slice(name.lastIndexOf('_'))] ?? '',
    }
    if (kind === 'counter') adders.set(name, meter.createCounter(name, options))
    else if (kind === 'level') adders.set(name, meter.createUpDownCounter(name, options))
    else if (kind === 'gauge') recorders.set(name, meter.createGauge(name, options))
    else recorders.set(name, meter.createHistogram(name, options))
  }
  const record = (name: string, value: number): void => recorders.get(name)?.record(value, own)
  return { set: record, record, add: (name, by) => adders.get(name)?.add(by, own) }
}
