import {
  type ConfigDefinition,
  type ConfigDefinitions,
  following,
  itemsOf,
  list,
  real,
  text,
  truth,
  whole,
} from './config-type.ts'

/** The largest signed 64-bit integer. */
export const longest = 2n ** 63n - 1n
const minute = 60_000
const hour = 60 * minute
const day = 24 * hour

/** `*`, or replicas as partition:broker. */
const throttled: ConfigDefinition = {
  ...list(''),
  values: '`*`, or replicas as partition:broker',
  check: (value) =>
    itemsOf(value).join('') === '*' || itemsOf(value).every((item) => /^(?:\d+:\d+)?$/.test(item))
      ? undefined
      : `must be '*' or a list of partition:broker, got '${value}'`,
}

/** Kafka allows it only if the cluster has tiered storage, which Quorate does not support. */
const notTiered: ConfigDefinition = {
  ...truth(false),
  values: 'false: there is no tiered storage',
  check: (value) =>
    truth(false).check(value) ??
    (value.trim().toLowerCase() === 'true' ? 'must be false: tiered storage is not supported' : undefined),
}

/** Kafka 4.1's topic configs. */
export const topicConfigs: ConfigDefinitions = new Map([
  ['cleanup.policy', following(list('delete', ['compact', 'delete']), 'log.cleanup.policy')],
  ['compression.gzip.level', following(gzipLevel(), 'compression.gzip.level')],
  ['compression.lz4.level', following(whole('INT', 9, 1, 17), 'compression.lz4.level')],
  ['compression.type', following(compression(), 'compression.type')],
  ['compression.zstd.level', following(whole('INT', 3, -131_072, 22), 'compression.zstd.level')],
  ['delete.retention.ms', following(whole('LONG', day, 0), 'log.cleaner.delete.retention.ms')],
  ['file.delete.delay.ms', following(whole('LONG', minute, 0), 'log.segment.delete.delay.ms')],
  ['flush.messages', following(whole('LONG', longest, 1), 'log.flush.interval.messages')],
  [
    'flush.ms',
    following(whole('LONG', longest, 0), 'log.flush.interval.ms', 'log.flush.scheduler.interval.ms'),
  ],
  ['follower.replication.throttled.replicas', throttled],
  ['index.interval.bytes', following(whole('INT', 4_096, 0), 'log.index.interval.bytes')],
  ['leader.replication.throttled.replicas', throttled],
  ['local.retention.bytes', following(whole('LONG', -2, -2), 'log.local.retention.bytes')],
  ['local.retention.ms', following(whole('LONG', -2, -2), 'log.local.retention.ms')],
  ['max.compaction.lag.ms', following(whole('LONG', longest, 1), 'log.cleaner.max.compaction.lag.ms')],
  ['max.message.bytes', following(whole('INT', 1_048_588, 0), 'message.max.bytes')],
  ['message.timestamp.after.max.ms', following(whole('LONG', hour, 0), 'log.message.timestamp.after.max.ms')],
  [
    'message.timestamp.before.max.ms',
    following(whole('LONG', longest, 0), 'log.message.timestamp.before.max.ms'),
  ],
  ['message.timestamp.type', following(timestampType(), 'log.message.timestamp.type')],
  ['min.cleanable.dirty.ratio', following(real(0.5, 0, 1), 'log.cleaner.min.cleanable.ratio')],
  ['min.compaction.lag.ms', following(whole('LONG', 0, 0), 'log.cleaner.min.compaction.lag.ms')],
  ['min.insync.replicas', following(whole('INT', 1, 1), 'min.insync.replicas')],
  ['preallocate', following(truth(false), 'log.preallocate')],
  ['remote.log.copy.disable', truth(false)],
  ['remote.log.delete.on.disable', truth(false)],
  ['remote.storage.enable', notTiered],
  ['retention.bytes', following(whole('LONG', -1), 'log.retention.bytes')],
  [
    'retention.ms',
    following(
      whole('LONG', 7 * day, -1),
      'log.retention.ms',
      ['log.retention.minutes', minute],
      ['log.retention.hours', hour],
    ),
  ],
  ['segment.bytes', following(whole('INT', 2 ** 30, 2 ** 20), 'log.segment.bytes')],
  ['segment.index.bytes', following(whole('INT', 10 * 2 ** 20, 4), 'log.index.size.max.bytes')],
  [
    'segment.jitter.ms',
    following(whole('LONG', 0, 0), 'log.roll.jitter.ms', ['log.roll.jitter.hours', hour]),
  ],
  ['segment.ms', following(whole('LONG', 7 * day, 1), 'log.roll.ms', ['log.roll.hours', hour])],
  ['unclean.leader.election.enable', following(truth(false), 'unclean.leader.election.enable')],
])

/** From 1 to 9, or -1 for the library's default. */
function gzipLevel(): ConfigDefinition {
  const level = whole('INT', -1, -1, 9)
  return {
    ...level,
    values: '1 to 9, or -1',
    check: (value) => (Number(value) === 0 ? 'must be 1 to 9, or -1' : level.check(value)),
  }
}

function compression(): ConfigDefinition {
  return text('producer', ['uncompressed', 'zstd', 'lz4', 'snappy', 'gzip', 'producer'])
}

function timestampType(): ConfigDefinition {
  return text('CreateTime', ['CreateTime', 'LogAppendTime'])
}
