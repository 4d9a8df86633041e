/**
 * Raft consensus in the style of Kafka's KRaft: it elects a leader, and replicates a state machine on any log and transport.
 *
 * @packageDocumentation
 */
export { InvariantError } from '@quorate/base'
export type { AttachmentHandler, Attachments } from './attachments.ts'
export { isControlBatch } from './core/control-records.ts'
export type {
  ControlRecord,
  LeaderChangeRecord,
  VotersRecord,
  VotersRecovery,
} from './core/control-records.ts'
export { RaftError } from './errors.ts'
export type { RaftErrorCode } from './errors.ts'
export type * from './messages.ts'
export { raftMetrics } from './metrics.ts'
export type { RaftGauge, RaftMetricDescription, RaftMetrics } from './metrics.ts'
export { anonymousObserver } from './options.ts'
export type { RaftOptions, RaftTuning, ReadLeaseOptions } from './options.ts'
export { openRaft } from './open-raft.ts'
export type {
  ChangeVotersOptions,
  RemoveVoterOptions,
  ProposeOptions,
  RaftNode,
  SubmitOptions,
} from './raft-node.ts'
export { DeliveryError } from './ports.ts'
export type { Clock, Logger, Random } from '@quorate/base'
export type {
  DeliveryFailure,
  Leadership,
  RaftRequestHandler,
  RaftTransport,
  Sender,
  StateMachine,
} from './ports.ts'
export type {
  Batch,
  Epoch,
  EpochStart,
  HardState,
  LogWrite,
  Offset,
  RaftLog,
  SnapshotId,
  SnapshotInfo,
  Snapshots,
  Vote,
} from '@quorate/base'
export type * from './proposal.ts'
export type { SessionId, SessionSequence } from './proposal.ts'
export type { RaftStatus, ReplicaStatus, RoleChange, RoleName, VoterChangeStatus } from './status.ts'
export { recoverAsSingleVoter } from './recovery/recover-as-single-voter.ts'
export type { Recovery, RecoveryOptions } from './recovery/recover-as-single-voter.ts'
