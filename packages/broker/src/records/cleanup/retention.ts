import type { Replica } from '../replicas/replica.ts'

/** Deletes the committed records that are beyond `retention.ms` or `retention.bytes`. Followers adopt the leader's start offset. */
export async function enforceRetention(replica: Replica, wallTimeMs: number): Promise<void> {
  const { log, leader, config } = replica
  const { stored, endOffset } = log
  if (stored === undefined || leader === undefined || !config.deletes) return
  const bySize = stored.sizeBytes > config.retentionBytes ? stored.offsetForSize(config.retentionBytes) : 0
  const oldestMs = wallTimeMs - config.retentionMs
  const byTime = oldestMs > 0 ? ((await log.offsetForTimestamp(oldestMs)) ?? endOffset) : 0
  const offset = Math.max(bySize, byTime)
  if (replica.leader === leader && offset > log.startOffset) await log.deleteBefore(offset)
}
