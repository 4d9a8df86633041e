import { again, command, refuse } from '@quorate/store/core'
import type { Row } from '@quorate/store'
import { z } from 'zod'
import { type Cluster, cluster } from '../../state/cluster.ts'
import type { Settings } from '../settings.ts'
import type { Broker } from '../../state/brokers.ts'
import { type Heard, heartbeats } from '../../state/heartbeats.ts'
import { sweeping } from '../../state/sweeps.ts'
import { goOn, sweep } from './sweep.ts'

const request = {
  brokerId: z.int(),
  brokerEpoch: z.int(),
  /** The last metadata offset that the broker has applied. */
  currentMetadataOffset: z.int(),
  wantFence: z.boolean().default(false),
  wantShutDown: z.boolean().default(false),
  /** Log directories that have failed. */
  offlineLogDirs: z.array(z.string()).max(1_000).default([]),
}

/** Gone: the broker may exit. */
type State = 'fenced' | 'unfenced' | 'leaving' | 'gone'

/**
 * Records a broker's heartbeat and returns its state. A broker is unfenced once it has applied its own registration. It may
 * shut down once it leads no partition and all other brokers know that. Heartbeats travel inside the broker's metadata fetch.
 *
 * The result also has the controller's `sessionTimeoutMs`.
 *
 * Refuses with STALE_BROKER_EPOCH: the broker must register again.
 */
export const heartbeat = ({ partitionsInTurn, sessionTimeoutMs }: Settings) =>
  command(
    { ...cluster, heartbeats, sweeping },
    request,
    (tx, asked, at) => {
      const { brokerId, brokerEpoch, currentMetadataOffset } = asked
      const broker = tx.brokers.get(brokerId)
      if (broker?.brokerEpoch !== brokerEpoch)
        return refuse('STALE_BROKER_EPOCH', {
          message: `broker ${brokerId} is not registered with this epoch; it must register again`,
        })
      const isSwept = tx.sweeps.get(brokerId) !== undefined
      const isHandingOver =
        (asked.wantFence || asked.wantShutDown) && areOthersHeard(tx, brokerId, at.up - sessionTimeoutMs / 2)
      const last = tx.heartbeats.get(brokerId) ?? unheard
      const heard = { ...last, atMs: at.up, isOwn: true, isHandingOver, prompt: undefined }
      tx.heartbeats.set(brokerId, heard)
      // Later leaders must not count that missed time.
      tx.silences.delete(brokerId)
      const isCaughtUp = currentMetadataOffset >= broker.registeredAt
      const session: { readonly sessionTimeoutMs?: number } = { sessionTimeoutMs }
      if (goOn(tx, brokerId, partitionsInTurn)) {
        if (broker.fenced || !broker.inControlledShutdown || asked.offlineLogDirs.length > 0) return again
        const { movingSinceMs = at.up } = heard
        tx.heartbeats.set(brokerId, { ...heard, movingSinceMs })
        if (at.up - movingSinceMs < sessionTimeoutMs / 4) return again
        // Without a response its session would expire, and it would stop while it still leads.
        tx.sweeping.own.add(brokerId)
        return { isCaughtUp, isFenced: false, shouldShutDown: false, ...session }
      }
      const failed = broker.logDirs.filter((id) => asked.offlineLogDirs.includes(id))
      if (failed.length > 0) {
        const logDirs = broker.logDirs.filter((id) => !failed.includes(id))
        tx.BrokerRegistrationChange({ brokerId, brokerEpoch, logDirs })
        if (sweep(tx, { brokerId, cause: 'away', failed }, partitionsInTurn)) return again
      }
      const state = stateOf(broker, heard)
      const next = nextState(tx, asked, { broker, heard, state })
      const isFenced = next === 'fenced' || next === 'gone'
      let { shutdownOffset } = heard
      if (next !== state) {
        if (next === 'leaving') shutdownOffset = Infinity
        tx.heartbeats.set(brokerId, { ...heard, shutdownOffset })
        const change = next === 'leaving' ? { inControlledShutdown: true } : { fenced: isFenced }
        tx.BrokerRegistrationChange({ brokerId, brokerEpoch, ...change })
        // A broker that is fenced and told to shut down has been swept up to here.
        const cause = next === 'unfenced' ? 'back' : state === 'fenced' && isSwept ? undefined : 'away'
        if (cause !== undefined && sweep(tx, { brokerId, cause }, partitionsInTurn)) return again
      }
      // Its last partition was updated in this transaction or an earlier one.
      if (shutdownOffset === Infinity) shutdownOffset = at.offset - 1
      tx.heartbeats.set(brokerId, {
        ...heard,
        readOffset: isSwept || failed.length > 0 || next !== state ? -1 : currentMetadataOffset,
        shutdownOffset: isFenced ? undefined : shutdownOffset,
        movingSinceMs: undefined,
      })
      return {
        isCaughtUp,
        isFenced,
        shouldShutDown: next === 'gone',
        ...session,
      }
    },
    { withFetch: true },
  )

const unheard: Omit<Heard, 'atMs' | 'isOwn'> = { readOffset: -1, shutdownOffset: undefined }

function stateOf({ fenced }: Broker, { shutdownOffset }: Heard): State {
  // It may shut down once its last partitions have moved.
  if (shutdownOffset !== undefined) return fenced ? 'gone' : 'leaving'
  return fenced ? 'fenced' : 'unfenced'
}

function nextState(
  tx: Pick<Cluster, 'brokers' | 'partitions'> & { readonly heartbeats: ReadonlyMap<number, Heard> },
  { wantFence, wantShutDown, currentMetadataOffset }: Row<typeof request>,
  { broker, heard, state }: { readonly broker: Broker; readonly heard: Heard; readonly state: State },
): State {
  if (state === 'gone') return state
  if (state === 'fenced') {
    if (wantShutDown) return 'gone'
    return !wantFence && currentMetadataOffset >= broker.registeredAt ? 'unfenced' : 'fenced'
  }
  const leads = tx.partitions.rows.leaderships(broker.brokerId) > 0
  if (state === 'leaving') {
    const { shutdownOffset = Infinity } = heard
    const isKnown = shutdownOffset < Infinity && shutdownOffset <= lowestRead(tx)
    return leads || !isKnown ? 'leaving' : 'gone'
  }
  if (wantFence) return wantShutDown ? 'gone' : 'fenced'
  if (!wantShutDown) return 'unfenced'
  return leads ? 'leaving' : 'gone'
}

/** Whether this controller has had a heartbeat from every other unfenced broker since `sinceMs`. */
function areOthersHeard(
  { brokers, heartbeats }: Pick<Cluster, 'brokers'> & { readonly heartbeats: ReadonlyMap<number, Heard> },
  ownId: number,
  sinceMs: number,
): boolean {
  return Array.from(brokers).every(({ brokerId, fenced }) => {
    const heard = heartbeats.get(brokerId)
    return fenced || brokerId === ownId || (heard?.isOwn === true && heard.atMs >= sinceMs)
  })
}

/** The lowest metadata offset among the brokers that are not shutting down. */
function lowestRead({
  brokers,
  heartbeats,
}: Pick<Cluster, 'brokers'> & { readonly heartbeats: ReadonlyMap<number, Heard> }): number {
  let lowest = Infinity
  for (const { brokerId, fenced } of brokers) {
    const heard = heartbeats.get(brokerId)
    if (!fenced && heard !== undefined && heard.shutdownOffset === undefined)
      lowest = Math.min(lowest, heard.readOffset)
  }
  return lowest
}
