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
export type { ControllerSettings } from './operations/settings.ts'
export type { Place, Placement } from './operations/placement/placement.ts'
export { errorNumbers } from './errors.ts'
export type { ErrorCode } from './errors.ts'
export { UpgradeType } from './operations/features/update-features.ts'
export { supportedFeatures } from './operations/features/known-features.ts'
export { Authorizer } from './operations/acls/authorizer.ts'
export type { Action, AuthorizerOptions, Caller } from './operations/acls/authorizer.ts'
export { commandNeeds } from './command-needs.ts'
export { AclOperation, PatternType, Permission, ResourceType } from './state/acl.ts'
export { filterFault, findAcls } from './operations/acls/find-acls.ts'
export type { AclFilter } from './operations/acls/find-acls.ts'
export { ConfigResource } from './state/configs.ts'
export { clusterConfig, configByTopic } from './operations/configs/effective.ts'
export { ConfigOperation } from './operations/configs/incremental-alter-configs.ts'
export { ConfigSource, describeConfigs, isSecret } from './operations/configs/describe-configs.ts'
export type { DescribedConfig } from './operations/configs/describe-configs.ts'
export { ScramMechanism } from './state/credentials.ts'
export type { Credential } from './state/credentials.ts'
export { describeUserScramCredentials } from './operations/credentials/describe-user-scram-credentials.ts'
export type { DescribedUser } from './operations/credentials/describe-user-scram-credentials.ts'
export type { Partition } from './state/partition.ts'
export type { TopicCounts } from './state/packed/topic-tally.ts'
export type { DescribedPartition } from './queries/describe-partitions.ts'
export type { DescribedTopic } from './queries/describe-topics.ts'
export { listPartitionReassignments } from './operations/partitions/list-partition-reassignments.ts'
export { describeClientQuotas, MatchType } from './operations/quotas/describe-client-quotas.ts'
export type { DescribedQuotas, QuotaFilter } from './operations/quotas/describe-client-quotas.ts'
export { entityKey, entityOf, EntityType } from './state/quotas.ts'
export type { EntityPart } from './state/quotas.ts'
export { describeDelegationTokens } from './operations/tokens/describe-delegation-tokens.ts'
export { findTopicIds, findTopicNames } from './operations/topics/find-topics.ts'
export { topicNamed } from './operations/topics/find-topic.ts'
export { topicNameFault } from './topic-name.ts'
export { TopicChanges } from './operations/topics/topic-changes.ts'
export type { TopicsSince } from './operations/topics/topic-changes.ts'
export { fromKRaft, toKRaft } from './records/kraft-record.ts'
export type { KRaftRecord } from './records/kraft-record.ts'
export type { AlterConfigPolicy, CreateTopicPolicy } from './operations/policies.ts'
