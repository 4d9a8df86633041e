import type { Controller } from '@quorate/controller'
import { isSecret } from '@quorate/controller/internal'
import type { Image, RecordOf } from '@quorate/store'

type MetadataRecord = RecordOf<Controller>
/** Where topic ids get their names from. */
type Topics = Pick<Image<Controller>, 'topics'>

/** What Kafka calls a record that sets a row, and one that deletes it; for events, the name is the same. */
const names: Readonly<Partial<Record<MetadataRecord['type'], readonly [set: string, deleted: string]>>> = {
  acls: ['AccessControlEntryRecord', 'RemoveAccessControlEntryRecord'],
  brokers: ['RegisterBrokerRecord', 'UnregisterBrokerRecord'],
  configs: ['ConfigRecord', 'ConfigRecord'],
  controllers: ['RegisterControllerRecord', 'RegisterControllerRecord'],
  credentials: ['UserScramCredentialRecord', 'RemoveUserScramCredentialRecord'],
  features: ['FeatureLevelRecord', 'FeatureLevelRecord'],
  partitions: ['PartitionRecord', 'PartitionRecord'],
  producerIds: ['ProducerIdsRecord', 'ProducerIdsRecord'],
  quotas: ['ClientQuotaRecord', 'ClientQuotaRecord'],
  tokens: ['DelegationTokenRecord', 'RemoveDelegationTokenRecord'],
  topics: ['TopicRecord', 'RemoveTopicRecord'],
}

/**
 * One metadata record as a readable line: its type and its fields.
 *
 * @param images the images after and before the record, which resolve topic ids to names
 */
export function recordLine(record: MetadataRecord, images: readonly Topics[]): string {
  const [set = record.type, deleted = record.type] = names[record.type] ?? []
  if ('delete' in record) return `${deleted.padEnd(30)} ${valueText(record.delete)} deleted`
  const said = 'set' in record ? shownRow(record) : record.data
  const fields = typeof said === 'object' && said !== null ? Object.entries(said) : [[set, said] as const]
  const shown = fields.flatMap(([name, value]) => {
    if (isEmpty(value)) return []
    return name === 'topicId' && record.type !== 'topics'
      ? [topicText(String(value), images)]
      : [`${name}=${valueText(value)}`]
  })
  return `${set.padEnd(30)} ${shown.join(' ')}`
}

/** Sensitive config values are hidden. */
function shownRow(record: Extract<MetadataRecord, { readonly set: unknown }>): unknown {
  if (record.type !== 'configs' || !isSecret(record.set.resourceType, record.set.name)) return record.set
  return { ...record.set, value: '(hidden)' }
}

function topicText(topicId: string, images: readonly Topics[]): string {
  for (const { topics } of images) {
    const topic = topics.get(topicId)
    if (topic !== undefined) return `topic=${topic.name}`
  }
  return `topic=${topicId}`
}

/** Most fields are usually empty. */
function isEmpty(value: unknown): boolean {
  return value === undefined || value === null || (Array.isArray(value) && value.length === 0)
}

function valueText(value: unknown): string {
  // Salts and keys are secret.
  if (value instanceof Uint8Array) return `(${value.length} bytes)`
  if (Array.isArray(value)) return `[${value.map(valueText).join(' ')}]`
  return typeof value === 'string' ? value : JSON.stringify(value)
}
