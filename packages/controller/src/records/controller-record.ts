import { z } from 'zod'
import { controller as parts } from '../definition.ts'

/** A record's schema: its name in `type`, and the fields that the controller stores for it. */
function record<const Type extends string, Fields extends z.ZodRawShape>(type: Type, fields: Fields) {
  return z.strictObject({ type: z.literal(type), ...fields })
}

/** The schema of a record that deletes a row of `table`: the fields of the row's key. */
function removal<const Type extends string, Fields extends z.ZodRawShape, Key extends keyof Fields & string>(
  type: Type,
  table: { readonly fields: Fields; readonly key: Key | readonly Key[] },
) {
  const names = typeof table.key === 'string' ? [table.key] : table.key
  return record(
    type,
    Object.fromEntries(names.map((name) => [name, table.fields[name]])) as Pick<Fields, Key>,
  )
}

/** Creates a topic. Its partitions follow as {@link PartitionRecord}s. */
export const TopicRecord = record('TopicRecord', parts.topics.fields)
/** A record that creates a topic. */
export type TopicRecord = z.input<typeof TopicRecord>

/** Creates the next partition of a topic, or replaces one. A topic's partitions are numbered from 0 without gaps. */
export const PartitionRecord = record('PartitionRecord', parts.partitions.fields)
/** A record that creates a partition. */
export type PartitionRecord = z.input<typeof PartitionRecord>

/**
 * Changes a partition's ISR, leader or replicas; absent fields keep their values. It increments the partition epoch, and
 * the leader epoch if `leader` is present. Kafka calls it PartitionChangeRecord.
 */
export const IsrChange = record('IsrChange', parts.PartitionChange.fields)
/** A record that changes a partition. */
export type IsrChange = z.input<typeof IsrChange>

/** Registers a broker, or replaces its registration. Kafka calls it RegisterBrokerRecord. */
export const BrokerRecord = record('BrokerRecord', parts.brokers.fields)
/** A record that registers a broker. */
export type BrokerRecord = z.input<typeof BrokerRecord>

/** The record that sets a row or a value, or carries an event, by the name of its part in the controller's definition. */
export const writes = {
  topics: TopicRecord,
  partitions: PartitionRecord,
  PartitionChange: IsrChange,
  brokers: BrokerRecord,
  RemoveTopic: record('RemoveTopic', parts.RemoveTopic.fields),
  ClearElr: record('ClearElr', parts.ClearElr.fields),
  BrokerRegistrationChange: record('BrokerRegistrationChange', parts.BrokerRegistrationChange.fields),
  UnregisterBroker: record('UnregisterBroker', parts.UnregisterBroker.fields),
  controllers: record('RegisterController', parts.controllers.fields),
  configs: record('ConfigRecord', parts.configs.fields),
  features: record('FeatureLevelRecord', parts.features.fields),
  acls: record('AclRecord', parts.acls.fields),
  credentials: record('CredentialRecord', parts.credentials.fields),
  quotas: record('QuotaRecord', parts.quotas.fields),
  tokens: record('TokenRecord', parts.tokens.fields),
  sweeps: record('SweepRecord', parts.sweeps.fields),
  silences: record('SilenceRecord', parts.silences.fields),
  turns: record('TurnRecord', parts.turns.fields),
  emptyReplicas: record('EmptyReplicasRecord', parts.emptyReplicas.fields),
  clusterId: record('ClusterIdRecord', { value: parts.clusterId.schema }),
  producerIds: record('ProducerIdsRecord', { value: parts.producerIds.schema }),
}

/** The record that deletes a row, by table. Topics and brokers are removed by the events above. */
export const removals = {
  partitions: removal('RemovePartition', parts.partitions),
  configs: removal('RemoveConfig', parts.configs),
  features: removal('RemoveFeature', parts.features),
  acls: removal('RemoveAcl', parts.acls),
  credentials: removal('RemoveCredential', parts.credentials),
  quotas: removal('RemoveQuota', parts.quotas),
  tokens: removal('RemoveToken', parts.tokens),
  sweeps: removal('RemoveSweep', parts.sweeps),
  silences: removal('RemoveSilence', parts.silences),
  turns: removal('RemoveTurn', parts.turns),
  emptyReplicas: removal('RemoveEmptyReplicas', parts.emptyReplicas),
}

type Schema = (typeof writes)[keyof typeof writes] | (typeof removals)[keyof typeof removals]

/** The union of all metadata records, discriminated by `type`. */
export const ControllerRecord = z.discriminatedUnion('type', [
  ...Object.values(writes),
  ...Object.values(removals),
] as [Schema, ...Schema[]])
/** Any metadata record. */
export type ControllerRecord = z.input<typeof ControllerRecord>
