import { pbkdf2, randomBytes } from 'node:crypto'
import { promisify } from 'node:util'
import { ConfigOperation, ConfigResource, type Controller, ScramMechanism } from '@quorate/controller'
import type { Store } from '@quorate/store'
import { configWarnings, topicWarnings } from '../admin/config-warnings.ts'
import { RefusedError } from '../errors.ts'
import type { ClusterOptions } from './options.ts'

const iterations = 4_096
const hashes = [
  { mechanism: ScramMechanism.sha256, hash: 'sha256', bytes: 32 },
  { mechanism: ScramMechanism.sha512, hash: 'sha512', bytes: 64 },
] as const

/**
 * Writes the configs of the options, before the brokers start.
 *
 * A new cluster takes writes as long as one replica runs. Its brokers share a process and a disk, so a second replica protects nothing, and
 * tests stop any number of them.
 *
 * @throws RefusedError with Kafka's code
 */
export async function seedConfigs(
  { execute, image }: Store<Controller>,
  { configs }: ClusterOptions,
): Promise<void> {
  const all = image.brokers.size === 0 ? { 'min.insync.replicas': 1, ...configs } : configs
  const changes = entriesOf(all).map(({ name, value }) => ({
    name,
    value,
    configOperation: ConfigOperation.set,
  }))
  if (changes.length === 0) return
  const resources = [{ resourceType: ConfigResource.broker, resourceName: '', configs: changes }]
  assertAccepted('set the configs', ...(await execute.incrementalAlterConfigs({ resources })))
}

/** Writes the users and topics of the options to a running cluster. @throws RefusedError with Kafka's code */
export async function seedCluster(
  { execute }: Store<Controller>,
  { configs, users = {}, topics, logger }: ClusterOptions,
): Promise<void> {
  for (const [name, password] of Object.entries(users)) {
    for (const { mechanism, hash, bytes } of hashes) {
      const salt = new Uint8Array(randomBytes(32))
      const saltedPassword = new Uint8Array(await promisify(pbkdf2)(password, salt, iterations, bytes, hash))
      const upsertions = [{ name, mechanism, iterations, salt, saltedPassword }]
      assertAccepted(`create user ${name}`, ...(await execute.alterUserScramCredentials({ upsertions })))
    }
  }
  for (const { partitions: numPartitions, ...topic } of topics) {
    const created = await execute.createTopics({
      topics: [{ ...topic, numPartitions, configs: entriesOf(topic.configs) }],
    })
    assertAccepted(`create topic ${topic.name}`, ...created.topics)
  }
  for (const warning of [
    ...configWarnings(ConfigResource.broker, '', Object.entries(configs)),
    ...topicWarnings(topics),
  ])
    logger.warn({ code: 'CONFIG_WITHOUT_EFFECT' }, warning)
}

function entriesOf(configs: ClusterOptions['configs']): { name: string; value: string }[] {
  return Object.entries(configs).map(([name, value]) => ({ name, value: String(value) }))
}

function assertAccepted(action: string, ...results: readonly object[]): void {
  for (const { error, message } of results as readonly { error?: string; message?: string }[])
    if (error !== undefined && error !== 'TOPIC_ALREADY_EXISTS')
      throw new RefusedError(error, `startKafka cannot ${action}: ${message}`)
}
