/**
 * The delta applier, without a broker. It loads no native code, Raft or sockets. `@quorate/broker` has these names too.
 *
 * @packageDocumentation
 */
export { createDeltaApplier } from './delta-applier/delta-applier.ts'
export type { DeltaApplier, DeltaApplierOptions } from './delta-applier/delta-applier.ts'
export type {
  AssignedPartition,
  ConfigChange,
  DeltaPublisher,
  LocalChanges,
} from './delta-applier/publisher.ts'
export { BrokerError } from './errors.ts'
