import type { SourceNode } from '../../../node/take-backup.ts'
import type { RetryPolicy, RetryPorts } from '../../../problems/retry.ts'
import type { Any } from '../../../schema/definition/any.ts'
import type { ArchiveObjects } from '../objects.ts'
import type { Periods } from '../planner.ts'
import type { Backlog } from './backlog.ts'

/** What the parts of an archiver share. */
export interface WriterPorts extends RetryPorts, Periods {
  readonly node: SourceNode<Any>
  readonly objects: ArchiveObjects
  readonly backlog: Backlog
  readonly segmentBytes: number
  /** Aborts when the store closes. */
  readonly signal: AbortSignal
}

/** How each of the archiver's tasks retries. */
export function policyOf(task: 'chunk' | 'base' | 'retention', what: string, maxMs: number): RetryPolicy {
  return {
    code: 'STORE_ARCHIVE_STALLED',
    details: { task },
    what,
    backoff: { minMs: 500, maxMs },
    afterMs: 20_000,
  }
}
