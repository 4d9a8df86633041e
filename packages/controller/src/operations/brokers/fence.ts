import type { Tx } from '@quorate/store/core'
import type { Broker } from '../../state/brokers.ts'
import { cluster } from '../../state/cluster.ts'
import { heartbeats } from '../../state/heartbeats.ts'
import { sweeping } from '../../state/sweeps.ts'
import { sweep } from './sweep.ts'

/** The parts that a fencing uses. */
export const fencing = { ...cluster, heartbeats, sweeping }

/**
 * Fences a broker that has not asked for it. The time of its last heartbeat stays, because it may be serving until its session
 * expires: the registration of another process, and the balancer, count from then.
 *
 * @returns whether its sweep continues, which the leader then owns
 */
export function fence(tx: Tx<typeof fencing>, { brokerId, brokerEpoch }: Broker, most: number): boolean {
  const heard = tx.heartbeats.get(brokerId)!
  tx.heartbeats.set(brokerId, { ...heard, shutdownOffset: undefined, isHandingOver: false })
  tx.BrokerRegistrationChange({ brokerId, brokerEpoch, fenced: true })
  const continues = sweep(tx, { brokerId, cause: 'away' }, most)
  if (continues) tx.sweeping.own.add(brokerId)
  return continues
}
