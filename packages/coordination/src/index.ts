/**
 * Locks, leaders, members and configuration, inside your own service.
 *
 * @packageDocumentation
 */
export type { Cluster } from './cluster.ts'
export type { Config } from './config/config.ts'
export type { ConfigSchemas, PathOf, ValueAt } from './config/schemas.ts'
export type { ConfigChange, Setting, SettingChange, WatchOptions } from './config/setting.ts'
export { CoordinationError } from './errors.ts'
export type { CoordinationErrorCode } from './errors.ts'
export { joinCluster } from './join-cluster.ts'
export type { InstanceOptions, InStoreOptions } from './join-cluster.ts'
export type { Hold } from './locks/hold.ts'
export type { LockOptions, Work } from './locks/locks.ts'
export type { QueueEntry, QueueStatus } from './locks/status.ts'
export { coordination } from './records/index.ts'
export type { Member, MemberChange, Members } from './members/members.ts'
export { coordinationMetrics } from './observing/metrics.ts'
export type { CoordinationMetrics } from './observing/metrics.ts'
export type { CoordinationEvents } from './observing/observer.ts'
