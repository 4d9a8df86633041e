/**
 * Fleets, locks, leaders, members and configuration, inside your own service.
 *
 * @packageDocumentation
 */
export type { Cluster } from './cluster.ts'
export type { Config } from './config/config.ts'
export type { ConfigSchemas, PathOf, ValueAt } from './config/schemas.ts'
export type { ConfigChange, Setting, SettingChange, WatchOptions } from './config/setting.ts'
export { CoordinationError } from './errors.ts'
export type { CoordinationErrorCode } from './errors.ts'
export { fleet } from './fleet/fleet.ts'
export type { Fleet, FleetOptions } from './fleet/fleet.ts'
export { joinFleet } from './fleet/join-fleet.ts'
export type { JoinFleetOptions } from './fleet/join-fleet.ts'
export type { FleetMember } from './fleet/member/member.ts'
export type { FleetChange } from './fleet/records/on-change.ts'
export { addUnit, assignUnit, placeEvenly, removeUnit } from './fleet/records/placement.ts'
export type { FleetTx } from './fleet/records/placement.ts'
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
