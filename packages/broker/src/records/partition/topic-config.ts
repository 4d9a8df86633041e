import { configByTopic, type ControllerImage } from '@quorate/controller'
import type { Compression } from '@quorate/kafka-protocol'

/** The configs of a topic that its replicas act on. A limit that is switched off is `Infinity`. */
export interface TopicConfig {
  readonly deletes: boolean
  readonly compacts: boolean
  /** `undefined` keeps the producer's. */
  readonly compression: Compression | undefined
  readonly maxBatchBytes: number
  readonly isLogAppendTime: boolean
  readonly timestampBeforeMaxMs: number
  readonly timestampAfterMaxMs: number
  readonly minInsyncReplicas: number
  readonly retentionBytes: number
  readonly retentionMs: number
  readonly segmentBytes: number
  readonly segmentMs: number
  readonly minCompactionLagMs: number
  readonly maxCompactionLagMs: number
  readonly minCleanableDirtyRatio: number
  readonly deleteRetentionMs: number
  /** The replicas whose replication is throttled, as `partition:broker` or `*`. */
  readonly throttled: Readonly<Record<'leader' | 'follower', ReadonlySet<string>>>
}

/** The largest batch under any config: it must fit in one replication frame. */
export const largestBatchBytes = 8 * 1024 * 1024

export function topicConfig(image: Pick<ControllerImage, 'configs'>, topicName: string): TopicConfig {
  const text = (name: string): string => configByTopic(image, name)(topicName)
  const limit = (name: string): number => {
    const value = Number(text(name))
    return value < 0 ? Infinity : value
  }
  const replicas = (side: string): ReadonlySet<string> =>
    new Set(
      text(`${side}.replication.throttled.replicas`)
        .split(',')
        .map((item) => item.trim()),
    )
  const compression = text('compression.type').replace('uncompressed', 'none')
  return {
    deletes: text('cleanup.policy').includes('delete'),
    compacts: text('cleanup.policy').includes('compact'),
    compression: compression === 'producer' ? undefined : (compression as Compression),
    maxBatchBytes: Math.min(limit('max.message.bytes'), largestBatchBytes),
    isLogAppendTime: text('message.timestamp.type') === 'LogAppendTime',
    timestampBeforeMaxMs: limit('message.timestamp.before.max.ms'),
    timestampAfterMaxMs: limit('message.timestamp.after.max.ms'),
    minInsyncReplicas: limit('min.insync.replicas'),
    retentionBytes: limit('retention.bytes'),
    retentionMs: limit('retention.ms'),
    segmentBytes: limit('segment.bytes'),
    segmentMs: limit('segment.ms'),
    minCompactionLagMs: limit('min.compaction.lag.ms'),
    maxCompactionLagMs: limit('max.compaction.lag.ms'),
    minCleanableDirtyRatio: limit('min.cleanable.dirty.ratio'),
    deleteRetentionMs: limit('delete.retention.ms'),
    throttled: { leader: replicas('leader'), follower: replicas('follower') },
  }
}
