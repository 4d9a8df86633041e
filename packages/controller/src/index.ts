/**
 * The controller state machine: Kafka's metadata records, the image they fold into, and the operations that write them.
 *
 * @packageDocumentation
 */
export { controller, defineController } from './definition.ts'
export type { Controller } from './definition.ts'
export {
  BrokerRecord,
  ControllerRecord,
  IsrChange,
  PartitionRecord,
  TopicRecord,
} from './records/controller-record.ts'
export { fromStoreRecord } from './records/store-record.ts'
export { deltaBetween, emptyImage, imageOffset } from './records/image-delta.ts'
export type { ControllerImage, ImageDelta } from './records/image-delta.ts'
export { foldRecords } from './records/fold-records.ts'
export type { FoldResult } from './records/fold-records.ts'
export type { ControllerSettings } from './settings.ts'
export type { Place, Placement } from './placement/placement.ts'
export { errorNumbers } from './errors.ts'
export type { ErrorCode } from './errors.ts'
export { UpgradeType } from './features/update-features.ts'
export { supportedFeatures } from './features/known-features.ts'
export { Authorizer } from './acls/authorizer.ts'
export type { Action, AuthorizerOptions, Caller } from './acls/authorizer.ts'
export { commandNeeds } from './acls/command-needs.ts'
export { AclOperation, PatternType, Permission, ResourceType } from './acls/acl.ts'
export { filterFault, findAcls } from './acls/find-acls.ts'
export type { AclFilter } from './acls/find-acls.ts'
export { ConfigResource } from './configs/configs.ts'
export { clusterConfig, configByTopic } from './configs/effective.ts'
export { ConfigOperation } from './configs/incremental-alter-configs.ts'
export { ConfigSource, describeConfigs, isSecret } from './configs/describe-configs.ts'
export type { DescribedConfig } from './configs/describe-configs.ts'
export { ScramMechanism } from './credentials/credentials.ts'
export type { Credential } from './credentials/credentials.ts'
export { describeUserScramCredentials } from './credentials/describe-user-scram-credentials.ts'
export type { DescribedUser } from './credentials/describe-user-scram-credentials.ts'
export type { Partition } from './partitions/partition.ts'
export type { TopicCounts } from './partitions/topic-tally.ts'
export type { DescribedPartition } from './describing/describe-partitions.ts'
export type { DescribedTopic } from './describing/describe-topics.ts'
export { listPartitionReassignments } from './partitions/list-partition-reassignments.ts'
export { describeClientQuotas, MatchType } from './quotas/describe-client-quotas.ts'
export type { DescribedQuotas, QuotaFilter } from './quotas/describe-client-quotas.ts'
export { entityKey, entityOf, EntityType } from './quotas/quotas.ts'
export type { EntityPart } from './quotas/quotas.ts'
export { describeDelegationTokens } from './tokens/describe-delegation-tokens.ts'
export { findTopicIds, findTopicNames } from './topics/find-topics.ts'
export { topicNamed } from './topics/find-topic.ts'
export { topicNameFault } from './topic-name.ts'
export { TopicChanges } from './topics/topic-changes.ts'
export type { TopicsSince } from './topics/topic-changes.ts'
export { fromKRaft, toKRaft } from './kraft/kraft-record.ts'
export type { KRaftRecord } from './kraft/kraft-record.ts'
export type { AlterConfigPolicy, CreateTopicPolicy } from './policies.ts'
