/** What only a broker knows about the balancer's copies: its room for them, and their progress. */
import type { Row } from '@quorate/store'
import { command, refuse } from '@quorate/store/core'
import { z } from 'zod'
import { moveKey, rooms } from '../../state/balancer-rows.ts'
import { type Cluster, cluster } from '../../state/cluster.ts'
import { looking } from '../../state/looking.ts'
import { perTerm } from './per-term.ts'

const copy = {
  topicId: z.string().max(100),
  partitionId: z.int(),
  /** The committed offsets that it lacks. */
  lag: z.int(),
  /** The size of its log. */
  bytes: z.int(),
  isPaused: z.boolean(),
}

const room = {
  /** The broker's own data plus the free space. */
  usableBytes: z.int(),
  /** What copies may still take of that. At 0 or below, they pause. */
  spareBytes: z.int(),
}

interface Report {
  readonly room: Row<typeof room> | null
  /** By `moveKey`. */
  readonly copies: ReadonlyMap<string, Row<typeof copy>>
}

export type Reported = Cluster & { readonly looking: object }

/** The last report of each broker. They are not logged, because a broker repeats its report while it copies. */
export const reportsOf: (tx: Reported) => Map<number, Report> = perTerm(() => new Map())

/**
 * Records a broker's room for the balancer's copies, and their progress. Brokers with `replication` call it while they copy, and
 * when they run out of room or have it again.
 *
 * Refuses with STALE_BROKER_EPOCH.
 */
export const reportBalancerCopies = command(
  { ...cluster, looking },
  {
    brokerId: z.int(),
    brokerEpoch: z.int(),
    /** Null if its storage reports no space. */
    room: z.object(room).nullable(),
    copies: z.array(z.object(copy)).max(1_000),
  },
  (tx, { brokerId, brokerEpoch, room, copies }) => {
    if (tx.brokers.get(brokerId)?.brokerEpoch !== brokerEpoch)
      return refuse('STALE_BROKER_EPOCH', {
        message: `broker ${brokerId} is not registered with this epoch; it must register again`,
      })
    reportsOf(tx).set(brokerId, { room, copies: new Map(copies.map((each) => [moveKey(each), each])) })
    const { neededBytes = 0 } = rooms.get(tx, brokerId) ?? {}
    if (room === null || room.spareBytes > neededBytes) rooms.delete(tx, brokerId)
    else rooms.set(tx, brokerId, { isLow: room.spareBytes <= 0, neededBytes })
    return undefined
  },
)

/** The part of a disk by which its room must grow, so that the ordinary changes of its data do not cause another attempt. */
const margin = 0.01

/**
 * Remembers that a copy did not fit on a broker. Deleting that copy gives the broker room again, and without this it would get the
 * same copy back.
 */
export function noteDropped(tx: Reported, brokerId: number): void {
  const report = reportsOf(tx).get(brokerId)
  if (report === undefined || report.room === null) return
  const { usableBytes, spareBytes } = report.room
  // Its writes have failed for another cause, such as a lack of file descriptors. It may never have more room than now.
  if (spareBytes > 0) return
  const withoutCopies = [...report.copies.values()].reduce((sum, { bytes }) => sum + bytes, spareBytes)
  const wanted = Math.max(0, withoutCopies) + Math.ceil(margin * usableBytes)
  const neededBytes = Math.max(wanted, rooms.get(tx, brokerId)?.neededBytes ?? 0)
  rooms.set(tx, brokerId, { isLow: spareBytes <= 0, neededBytes })
}
