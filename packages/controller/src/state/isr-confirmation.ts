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
