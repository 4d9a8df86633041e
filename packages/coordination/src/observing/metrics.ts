import type { MetricsPort } from '@quorate/base'

/** Every metric of an instance, beside those of its store. Elections, semaphores and barriers count as locks. */
export const coordinationMetrics = [
  {
    name: 'coordination_sessions',
    kind: 'gauge',
    help: 'Live instances, as this one sees them',
  },
  { name: 'coordination_held', kind: 'gauge', help: 'Locks that this instance holds' },
  { name: 'coordination_waiting', kind: 'gauge', help: 'Locks that this instance waits for' },
  {
    name: 'coordination_sessions_lost',
    kind: 'counter',
    help: 'Times that this instance lost its session and aborted all work',
  },
  {
    name: 'coordination_wait_ms',
    kind: 'distribution',
    help: 'Time from the call until the lock is granted',
  },
  { name: 'coordination_hold_ms', kind: 'distribution', help: 'Time from the grant until the release' },
] as const

type NameOf<Kind> = Extract<(typeof coordinationMetrics)[number], { readonly kind: Kind }>['name']

/** Receives {@link coordinationMetrics} as they change, so it must be fast. If it throws, it does not get that metric again. */
export type CoordinationMetrics = MetricsPort<NameOf<'gauge'>, NameOf<'counter'>, NameOf<'distribution'>>
