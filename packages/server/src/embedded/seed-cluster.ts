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
 * Lets a new cluster take writes as long as one replica runs. Its brokers share a process and a disk, so a second replica protects
 * nothing, and tests stop any number of them.
 */
export function allowSoleReplicas(store: Store<Controller>): Promise<void> {
  return setConfigs(store, { 'min.insync.replicas': 1 })
}

/** Writes the configs, users and topics of the options to a running cluster. @throws RefusedError with Kafka's code */
export async function seedCluster(
  store: Store<Controller>,
  { configs, users = {}, topics, logger }: ClusterOptions,
): Promise<void> {
  const { execute } = store
  await setConfigs(store, configs)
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

async function setConfigs({ execute }: Store<Controller>, configs: ClusterOptions['configs']): Promise<void> {
  const changes = entriesOf(configs).map(({ name, value }) => ({
    name,
    value,
    configOperation: ConfigOperation.set,
  }))
  if (changes.length === 0) return
  const resources = [{ resourceType: ConfigResource.broker, resourceName: '', configs: changes }]
  assertAccepted('set the configs', ...(await execute.incrementalAlterConfigs({ resources })))
}

function entriesOf(configs: ClusterOptions['configs']): { name: string; value: string }[] {
  return Object.entries(configs).map(([name, value]) => ({ name, value: String(value) }))
}

function assertAccepted(action: string, ...results: readonly object[]): void {
  for (const { error, message } of results as readonly { error?: string; message?: string }[])
    if (error !== undefined && error !== 'TOPIC_ALREADY_EXISTS')
      throw new RefusedError(error, `startKafka cannot ${action}: ${message}`)
}
