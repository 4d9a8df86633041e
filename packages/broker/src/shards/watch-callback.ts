import type { Clock } from '@quorate/base'
import type { LocalPartition } from '../delta-applier/local-partitions.ts'
import type { BrokerErrorCode } from '../errors.ts'
import type { SummarizedWarnings } from './summarized-warnings.ts'

interface WatchPorts {
  readonly clock: Clock
  readonly maxLagMs: number
  readonly warnings: SummarizedWarnings
}

/**
 * Runs a callback that holds a shard's lock, and warns if it takes `maxLagMs`. It does not give up the replica, because a long query
 * looks the same as a hung disk.
 */
export async function watchCallback<Result>(
  { clock, maxLagMs, warnings }: WatchPorts,
  { topicId, topicName, partitionId }: LocalPartition,
  call: 'write' | 'read' | 'accept',
  callback: () => Result | Promise<Result>,
): Promise<Result> {
  const cancel = clock.setTimer(maxLagMs, () => {
    const code: BrokerErrorCode = 'BROKER_SHARD_BUSY'
    warnings.warn(
      `slow callbacks of ${call}`,
      { code, topicId, topicName, partitionId, call, maxLagMs },
      `a callback of ${call} has held ${topicName}-${partitionId} for maxLagMs (${maxLagMs} ms), and blocks its other requests; if its disk hangs, call broker.suspend`,
    )
  })
  try {
    return await callback()
  } finally {
    cancel()
  }
}
