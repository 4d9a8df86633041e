import type { Controller } from '@quorate/controller'
import type { Change, ChangeReader } from '@quorate/store'
import type { DataHost } from '../../broker-data.ts'
import { warnOfInvalidConfigs } from './invalid-configs.ts'
import type { ReplicaSet } from './replica-set.ts'

/**
 * The readers that review the leaders when a broker is fenced or returns, which need not change their partitions.
 *
 * Leaders with waiting producers have the first, which gets the next change while the second is still visiting every replica. Idle
 * leaders wait for the end of a failover, because their ISR changes would delay the deltas that bring the new roles.
 */
export function reviewReaders(
  set: ReplicaSet,
  { brokerId, logger, inSyncSets }: DataHost,
): ChangeReader<Controller>[] {
  return [
    {
      name: 'awaited followers of the broker',
      async read(change, { signal }) {
        inSyncSets.pauseOrdinary(isFailingOver(change))
        if (changesBrokers(change)) await set.reviewLeaders([...set.index.uncommitted], signal)
      },
    },
    {
      name: 'followers of the broker',
      async read(change, { signal }) {
        warnOfInvalidConfigs(change, brokerId, logger)
        if (changesBrokers(change) && !isFailingOver(change)) await set.reviewLeaders(set.values(), signal)
      },
    },
  ]
}

/** Whether the controller is still moving the leaderships of a fenced broker. It finishes that without any broker's help. */
function isFailingOver({ image: { brokers, sweeps } }: Change<Controller>): boolean {
  return Array.from(sweeps).some(({ brokerId }) => brokers.get(brokerId)?.fenced === true)
}

/** Whether a broker may have left or returned, or a failover may have ended. */
function changesBrokers({ rows, reset }: Change<Controller>): boolean {
  const hasSweepEnded = Array.from(rows.sweeps).some(({ after }) => after === undefined)
  return reset || hasSweepEnded || Array.from(rows.brokers).length > 0
}
