import { ConfigResource } from '../../../src/state/configs.ts'
import type { World } from '../operation.ts'

/** Configs with values, right ones and wrong ones. Kafka's controller takes any value for brokers, which ours does not. */
const values: Readonly<Record<number, readonly (readonly [name: string, ...values: string[]])[]>> = {
  [ConfigResource.topic]: [
    ['min.insync.replicas', '1', '2', '3', '0', ' 2 '],
    ['cleanup.policy', 'compact', 'delete', 'compact,delete', '', 'shred', 'compact,'],
    ['retention.ms', '-1', '-2', '1000', '9223372036854775807', '9223372036854775808', 'x', '', '+7'],
    ['min.compaction.lag.ms', '5', '500'],
    ['max.compaction.lag.ms', '50', '5000'],
    ['segment.bytes', '1048576', '1048575', '2147483648'],
    ['min.cleanable.dirty.ratio', '0', '1', '1.5', '.5', '1e-1', 'much'],
    ['compression.type', 'zstd', 'zip', ' gzip '],
    ['compression.gzip.level', '0', '-1', '9', '10'],
    ['preallocate', 'TRUE', 'false', 'no'],
    ['leader.replication.throttled.replicas', '*', '0:1,1:2', '0:1,', '0', ''],
    ['remote.storage.enable', 'true', 'false'],
    ['message.format.version', '3.0'],
    ['unclean.leader.election.enable', 'true', 'false'],
  ],
  [ConfigResource.broker]: [
    ['min.insync.replicas', '1', '2', '3'],
    ['log.retention.ms', '1', '1000'],
    ['log.cleanup.policy', 'compact', 'delete'],
    ['my.own', 'x', ''],
    ['unclean.leader.election.enable', 'false', 'true'],
  ],
  [ConfigResource.clientMetrics]: [
    ['interval.ms', '100', '99', '3600000', '3600001', 'x'],
    [
      'match',
      'client_id=a.*',
      'client_id=',
      'colour=red',
      'client_id=(',
      'client_id = a , client_source_port=1',
    ],
    ['metrics', '*', 'a,b'],
    ['colour', 'red'],
  ],
  [ConfigResource.group]: [
    ['consumer.session.timeout.ms', '45000', '44999', '60000', '60001'],
    ['share.heartbeat.interval.ms', '5000', '4999', '15001'],
    [
      'share.auto.offset.reset',
      'earliest',
      'by_duration:P1DT1H',
      'by_duration:PT1.5S',
      'by_duration:P',
      'never',
    ],
    ['share.isolation.level', 'read_committed', 'none'],
    ['streams.num.standby.replicas', '0', '3'],
    ['colour', 'red'],
  ],
}

/** A resource, there or not, and some of its configs, each with a value. */
export function randomResource({ image, random }: World) {
  const mostlyFirst = (values: readonly string[]): string =>
    random.chance(0.5) ? values[0]! : random.pick(values)
  const resourceType = random.pick([...Object.keys(values).map(Number), ConfigResource.topic, 77])
  const names = {
    [ConfigResource.topic]: [...Array.from(image.topics, ({ name }) => name), 'none', '', '*'],
    [ConfigResource.broker]: [
      '',
      ...Array.from(image.brokers, ({ brokerId }) => `${brokerId}`),
      '99',
      '-1',
      'x',
    ],
    [ConfigResource.clientMetrics]: ['m', 'n', ''],
    [ConfigResource.group]: ['g', 'h', ''],
  } as Readonly<Record<number, readonly string[]>>
  const configs = random
    .shuffled(values[resourceType] ?? values[ConfigResource.topic]!)
    .slice(0, random.chance(0.7) ? 1 : 3)
  return {
    resourceType,
    resourceName: mostlyFirst(names[resourceType] ?? ['x', 'y']),
    configs: configs.map(([name, ...some]) => ({ name, value: mostlyFirst(some) })),
  }
}
