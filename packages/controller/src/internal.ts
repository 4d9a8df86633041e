/**
 * What only Quorate's own packages need. These names are outside the compatibility promise: any release may change or remove them.
 *
 * @packageDocumentation
 */
export { invalidConfigWarning, explainConfig } from './operations/configs/explain-config.ts'
export { waitingOf } from './operations/partitions/waiting.ts'
export { addedReplicas } from './state/added-replicas.ts'
export { addressOfEndPoint, endPointOfAddress, noPort } from './state/address.ts'
export {
  comparisonLevel,
  doubtedReplicas,
  lacksCompleteReplica,
  logComparison,
  uncleanEpochs,
} from './state/comparison.ts'
export { disksOf, type RecordedDisk, type StampedDisk } from './state/disks.ts'
export { isUnwritten } from './state/unwritten.ts'
export { emptyOf } from './state/emptiness.ts'
export { isrConfirmation, servesShards, shardServing } from './state/isr-confirmation.ts'
export { isBelowMinimum } from './state/minimum-isr.ts'
export { balancerCopies } from './state/balancer-copies.ts'
export {
  balancerStatus,
  drainedBrokers,
  moveKey,
  ownMoves,
  rooms,
  takesCopyReports,
} from './state/balancer-rows.ts'
export { hasTarget } from './state/reassigning.ts'
export { ConfigSource, isSecret } from './operations/configs/describe-configs.ts'
export { clusterConfig } from './operations/configs/effective.ts'
export { filterFault, findAcls, type AclFilter } from './operations/acls/find-acls.ts'
export { topicNameFault } from './topic-name.ts'
export { topicNamed } from './operations/topics/find-topic.ts'
