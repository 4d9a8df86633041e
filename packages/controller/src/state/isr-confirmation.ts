import type { Broker } from './brokers.ts'

/**
 * The feature with which a broker with `isCaughtUp` registers. It is never finalized.
 *
 * 1. Every ISR that the controller accepts from the broker raises the partition epoch, also an unchanged one.
 *
 * @internal
 */
export const isrConfirmation = {
  name: 'quorate.isr.confirmation',
  minSupportedVersion: 0,
  maxSupportedVersion: 1,
} as const

/** Whether a broker has registered with {@link isrConfirmation}. */
export function confirmsIsr({ features }: Pick<Broker, 'features'>): boolean {
  return features.some(({ name }) => name === isrConfirmation.name)
}

/**
 * The feature with which a shard server registers, beside {@link isrConfirmation}. It is never finalized.
 *
 * 1. As a leader, it calls `useShards` before the first write to a shard.
 *
 * @internal
 */
export const shardServing = {
  name: 'quorate.shard.serving',
  minSupportedVersion: 0,
  maxSupportedVersion: 1,
} as const

/** Whether a broker has registered with {@link shardServing}. @internal */
export function servesShards(broker: Pick<Broker, 'features'> | undefined): boolean {
  return broker?.features.some(({ name }) => name === shardServing.name) === true
}
