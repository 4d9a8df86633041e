import { again, command, refuse } from '@quorate/store/core'
import { z } from 'zod'
import { cluster } from '../../state/cluster.ts'
import type { Settings } from '../settings.ts'
import { heartbeats } from '../../state/heartbeats.ts'
import { goOn, sweep } from './sweep.ts'
import { drains } from '../../state/balancer-rows.ts'

/**
 * Unregisters a broker and removes it from all ISRs. Its replicas stay assigned to it until they are moved. Its drain ends.
 *
 * Refuses with BROKER_ID_NOT_REGISTERED.
 */
export const unregisterBroker = ({ partitionsInTurn }: Settings) =>
  command({ ...cluster, heartbeats }, { brokerId: z.int() }, (tx, { brokerId }) => {
    const isSwept = tx.sweeps.get(brokerId) !== undefined
    if (goOn(tx, brokerId, partitionsInTurn)) return again
    const broker = tx.brokers.get(brokerId)
    if (broker === undefined)
      return isSwept
        ? undefined
        : refuse('BROKER_ID_NOT_REGISTERED', { message: `broker ${brokerId} is not registered` })
    tx.UnregisterBroker({ brokerId, brokerEpoch: broker.brokerEpoch })
    tx.heartbeats.delete(brokerId)
    drains.delete(tx, brokerId)
    tx.silences.delete(brokerId)
    return sweep(tx, { brokerId, cause: 'gone' }, partitionsInTurn) ? again : undefined
  })
