import type { Broker } from './brokers.ts'

/**
 * The feature with which a broker with storage registers. It is never finalized.
 *
 * 1. The broker throttles the balancer's copies by their rows, pauses them for lack of room, and calls `reportBalancerCopies`.
 *
 * @internal
 */
export const balancerCopies = {
  name: 'quorate.balancer.copies',
  minSupportedVersion: 0,
  maxSupportedVersion: 1,
} as const

/** Whether a broker has registered with {@link balancerCopies}. */
export function pacesCopies(broker: Pick<Broker, 'features'> | undefined): boolean {
  return broker?.features.some(({ name }) => name === balancerCopies.name) === true
}
