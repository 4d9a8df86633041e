import { ConfigOperation, ConfigResource, type Controller } from '@quorate/controller'
import type { Logger } from '@quorate/base'
import type { Store } from '@quorate/store'
import { invalidProperties, type Properties } from './properties.ts'

const integer = { pattern: /^[+-]?\d+$/, expected: 'an integer' }
const positive = { pattern: /^\+?0*[1-9]\d*$/, expected: 'a positive integer' }

/** The broker configs that topics inherit. The controller checks their ranges. */
const keys: Readonly<Record<string, { readonly pattern: RegExp; readonly expected: string }>> = {
  'num.partitions': positive,
  'default.replication.factor': positive,
  'min.insync.replicas': positive,
  'unclean.leader.election.enable': { pattern: /^(?:true|false)$/i, expected: 'true or false' },
  'producer.id.expiration.ms': positive,
  'message.max.bytes': integer,
  'compression.type': {
    pattern: /^(?:producer|uncompressed|gzip|snappy|lz4|zstd)$/,
    expected: 'producer, uncompressed, gzip, snappy, lz4 or zstd',
  },
  'log.cleanup.policy': {
    pattern: /^(?:(?:compact|delete)[\s,]*)+$/,
    expected: 'a list of compact and delete',
  },
  'log.retention.bytes': integer,
  'log.retention.hours': integer,
  'log.retention.minutes': integer,
  'log.retention.ms': integer,
  'log.segment.bytes': positive,
  'log.roll.hours': positive,
  'log.roll.ms': positive,
  'log.cleaner.delete.retention.ms': integer,
  'log.cleaner.max.compaction.lag.ms': positive,
  'log.cleaner.min.compaction.lag.ms': integer,
  'log.cleaner.min.cleanable.ratio': { pattern: /^(?:0?\.\d+|[01](?:\.0*)?)$/, expected: 'from 0 to 1' },
  'log.message.timestamp.type': {
    pattern: /^(?:CreateTime|LogAppendTime)$/,
    expected: 'CreateTime or LogAppendTime',
  },
  'log.message.timestamp.after.max.ms': integer,
  'log.message.timestamp.before.max.ms': integer,
}

/** A cluster-wide config from a `server.properties`. */
export interface TopicDefault {
  readonly name: string
  readonly value: string
  /** The file, line and key, for messages. */
  readonly origin: string
}

/** @throws CONFIG_INVALID */
export function readTopicDefaults(file: Properties): readonly TopicDefault[] {
  return Object.entries(keys).flatMap(([name, { pattern, expected }]) => {
    const value = file.text(name)
    if (value === undefined) return []
    if (!pattern.test(value)) throw file.invalid(name, `must be ${expected}`)
    return [{ name, value, origin: file.at(name, `"${name}"`) }]
  })
}

/** What `beginCluster` stores as `min.insync.replicas`, whatever the files say: 2, or 1 if a controller of release 0.13 leads. */
const initialMinimums: ReadonlySet<string> = new Set(['1', '2'])

/**
 * Stores the defaults that the cluster does not have yet, and replaces the initial `min.insync.replicas` while it has no topics. Any
 * other stored value stays, since an administrator may have set it; a difference is logged.
 *
 * @throws CONFIG_INVALID if the controller refuses a value
 */
export async function storeTopicDefaults(
  store: Store<Controller>,
  defaults: readonly TopicDefault[],
  logger: Logger,
): Promise<void> {
  // Read before the first command, during which a client can create a topic.
  const isUnused = store.image.topics.size === 0
  for (const { name, value, origin } of defaults) {
    const stored = store.image.configs.get([ConfigResource.broker, '', name])?.value
    if (stored === value) continue
    if (stored === undefined || (name === 'min.insync.replicas' && isUnused && initialMinimums.has(stored))) {
      const configs = [{ name, value, configOperation: ConfigOperation.set }]
      const resources = [{ resourceType: ConfigResource.broker, resourceName: '', configs }]
      const [result] = await store.execute.incrementalAlterConfigs({ resources })
      if (result !== undefined && 'error' in result)
        throw invalidProperties(`${origin} is invalid: ${result.message}`)
    } else {
      const remedy = `quorate configs set cluster ${name}=${value}`
      logger.warn(
        {},
        `${origin} is ignored, because the cluster has ${stored}. To change that, run: ${remedy}`,
      )
    }
  }
}
