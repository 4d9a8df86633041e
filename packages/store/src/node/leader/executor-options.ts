import type { Clock, Logger, Random } from '@quorate/base'
import type { BackpressureLimits } from '../../protocol/backpressure-limits.ts'
import type { Ordering } from '../../protocol/ordering.ts'
import type { Machine } from '../../state-machine/machine.ts'
import type { StoreMeter } from '../metrics/store-meter.ts'
import type { CallChecks } from './call-checks.ts'
import type { DiskGuard } from '../disk-guard.ts'
import type { Heap } from './heap-check.ts'
import type { LogTime } from './log-time.ts'
import type { Tracer } from '../../client/calls/tracer.ts'

/** Limits of the leader. */
export interface ExecutorLimits {
  /** Commands that may wait for their results; more are refused with STORE_OVERLOADED. */
  readonly maxPendingCommands: number
  /** Bytes of records that end a batch before its tick is over. A larger transaction spans several batches. */
  readonly maxBatchBytes: number
  /** Bytes in the result of a command that writes. @default maxBatchBytes */
  readonly maxResultBytes?: number
  /** The frame limit of the transport between the nodes, which batches and messages then fit. @default none */
  readonly maxFrameBytes?: number | undefined
  /** Estimated heap bytes of the image that this node can hold. @default no limit */
  readonly maxImageBytes?: number
  /** The bytes in use in this process's heap, if `heap` is not given. @default unknown */
  readonly heapBytes?: () => number
  /** This process's heap. @default unknown */
  readonly heap?: Heap | undefined
  /** @internal */
  readonly backpressure?: BackpressureLimits | undefined
}

/** Dependencies of a `CommandExecutor`. */
export interface CommandExecutorOptions {
  readonly engine: Machine
  readonly ordering: Pick<Ordering, 'append' | 'confirm' | 'members'> & Partial<Pick<Ordering, 'nodeId'>>
  readonly clock: Clock
  readonly random: Random
  /** @default silentLogger */
  readonly logger?: Logger
  /** How long this node has led, as commands see it. */
  readonly up: () => number
  /** See `Store.restoredAt`. @default 0 */
  readonly restoredAt?: (() => number) | undefined
  /** See `Leadership.term`. @default 0 */
  readonly term?: number | undefined
  /** See `TypeGuard.hasPassed`. @default false */
  readonly hasPassedTypes?: (() => boolean) | undefined
  readonly limits: ExecutorLimits
  /** @default the clock, but never before the last batch */
  readonly time?: LogTime
  /** Enforces the options of calls. Without it, no call may have any. */
  readonly calls?: CallChecks | undefined
  /** @default the disk is never full */
  readonly disk?: DiskGuard | undefined
  /** The store's disk tables. @default it has none */
  readonly tables?:
    | { readonly writeFailure: Error | undefined; ready(): Promise<void> | undefined }
    | undefined
  readonly meter?: StoreMeter | undefined
  /** @default replies have no times */
  readonly tracer?: Pick<Tracer, 'executed' | 'replied'> | undefined
}
