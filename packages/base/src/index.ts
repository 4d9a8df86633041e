/**
 * Shared by all packages: the log interfaces, coded errors, time, randomness and waiting.
 *
 * @packageDocumentation
 */
export { batchHeaderBytes, BatchAttribute, encodedBytes, nextOffset } from './batch.ts'
export type { Batch, Epoch, Offset } from './batch.ts'
export {
  callable,
  type Check,
  type Checked,
  checked,
  checkedOptions,
  fields,
  flag,
  integer,
  list,
  literal,
  matching,
  number,
  onlyFields,
  optional,
  record,
  refined,
  text,
  tuple,
  withDefault,
  withMethods,
} from './checks.ts'
export type { CancelSignal } from './cancel-signal.ts'
export { sleep, systemClock, systemRandom } from './clock.ts'
export type { Cancel, Clock, Random } from './clock.ts'
export { errorCode } from './coded-error.ts'
export { EarliestTimer } from './earliest-timer.ts'
export { backoffMs } from './backoff.ts'
export type { BackoffLimits } from './backoff.ts'
export type { MetricsPort } from './guarded-metrics.ts'
export { InvariantError } from './invariant.ts'
export { silentLogger } from './logger.ts'
export type { LogMethod, Logger } from './logger.ts'
export { openTelemetryMetrics } from './open-telemetry.ts'
export type { DescribedMetric, OpenTelemetryMeter } from './open-telemetry.ts'
export type { EpochStart, HardState, LogWrite, RaftLog, Vote } from './raft-log.ts'
export type {
  NewSnapshot,
  SnapshotId,
  SnapshotInfo,
  SnapshotReadOptions,
  Snapshots,
  SnapshotWriter,
} from './snapshots.ts'
