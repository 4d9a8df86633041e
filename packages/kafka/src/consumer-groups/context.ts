import type { Topic } from '../assignors/assignor.ts'
import type { MachineStep } from '../machine/machine.ts'
import type { ConsumerRecord } from './records.ts'

/** What groups read from the cluster's metadata. */
export interface ClusterView {
  /** Grows when a topic is created, expanded or deleted, and when an ACL changes. */
  readonly version: number
  topic(name: string): Topic | undefined
  groupConfig(
    groupId: string,
    name: 'consumer.heartbeat.interval.ms' | 'consumer.session.timeout.ms',
  ): number | undefined
}

/** The part of the group machine's step that KIP-848 groups use. */
export interface ConsumerStep extends Pick<
  MachineStep<never, never>,
  'deadline' | 'nowMs' | 'settings' | 'wakeAt' | 'wallTimeMs'
> {
  readonly cluster: ClusterView
  readonly records: { push(record: ConsumerRecord): unknown }
}

export function sessionTimeoutMs(groupId: string, { cluster, settings }: ConsumerStep): number {
  return cluster.groupConfig(groupId, 'consumer.session.timeout.ms') ?? settings.groupConsumerSessionTimeoutMs
}

/** A group config can contradict the broker's setting for the other time, so the session timeout has the last word. */
export function heartbeatIntervalMs(groupId: string, step: ConsumerStep): number {
  const intervalMs =
    step.cluster.groupConfig(groupId, 'consumer.heartbeat.interval.ms') ??
    step.settings.groupConsumerHeartbeatIntervalMs
  const timeoutMs = sessionTimeoutMs(groupId, step)
  return intervalMs < timeoutMs ? intervalMs : Math.ceil(timeoutMs / 3)
}
