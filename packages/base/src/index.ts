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
export { backgroundClock, sleep, systemClock, systemRandom } from './clock.ts'
export type { Cancel, Clock, Random } from './clock.ts'
export { closers } from './closers.ts'
export type { Closers } from './closers.ts'
export { errorCode } from './coded-error.ts'
export { EarliestTimer } from './earliest-timer.ts'
export { backoffMs } from './backoff.ts'
export type { BackoffLimits } from './backoff.ts'
export { guardedMetrics } from './guarded-metrics.ts'
export type { MetricsPort } from './guarded-metrics.ts'
export { assertInvariant, InvariantError } from './invariant.ts'
export { isInstance } from './is-instance.ts'
export { limitRepeats } from './limit-repeats.ts'
export { childLogger, loggerOption, silentLogger } from './logger.ts'
export type { LogMethod, Logger } from './logger.ts'
export { Mailbox } from './mailbox.ts'
export { NewestValue } from './newest-value.ts'
export { openTelemetryMetrics } from './open-telemetry.ts'
export type { DescribedMetric, OpenTelemetryMeter } from './open-telemetry.ts'
export { raceSignal } from './race-signal.ts'
export { randomId } from './random-id.ts'
export type { EpochStart, HardState, LogWrite, RaftLog, Vote } from './raft-log.ts'
export { defer } from './real-timers.ts'
export { readSafeInteger, writeSafeInteger } from './safe-integer.ts'
export type {
  NewSnapshot,
  SnapshotId,
  SnapshotInfo,
  SnapshotReadOptions,
  Snapshots,
  SnapshotWriter,
} from './snapshots.ts'
export { afterOthers, afterSending, Turn } from './turn.ts'
export { warningLogger } from './warning-logger.ts'
export { withoutStack } from './without-stack.ts'
