import { again, command, type Tx } from '@quorate/store/core'
import { z } from 'zod'
import type { Settings } from '../settings.ts'
import { fence, fencing as parts } from './fence.ts'
import { goOn } from './sweep.ts'

/** Checks for expired brokers per session timeout. Time between a leader's last check and the end of its term is not counted. */
const looksInSession = 40
/** The fraction of a session in which live brokers respond to a new leader, which prompts them at its first check. */
const answeredWithin = 1 / looksInSession + 0.1

/**
 * Fences brokers whose session has expired, the longest overdue first. The active controller runs it periodically.
 *
 * Only time during which a controller was active counts against a session.
 */
export const fenceSilentBrokers = ({ sessionTimeoutMs, partitionsInTurn }: Settings) =>
  command(
    parts,
    { /** Checks only this broker. */ brokerId: z.int().optional() },
    (tx, { brokerId }, { up }) => {
      takeOverSweeps(tx)
      const isSilent = (id: number): boolean => {
        const { atMs, isOwn } = tx.heartbeats.get(id) ?? { atMs: up, isOwn: false }
        // A broker that was silent under earlier leaders may be back, so it gets time to respond. That time adds up across
        // leaders: otherwise a dead broker would never be fenced while none of them lasts long enough.
        const graceMs = answeredWithin * sessionTimeoutMs
        const overdueMs = up - atMs - sessionTimeoutMs
        return overdueMs >= 0 && (isOwn || Math.max(up, overdueMs) >= graceMs)
      }
      // A long controlled shutdown must not delay a fencing, and move its leaderships to the broker that has failed.
      const mayWait = (id: number): boolean => {
        const broker = tx.brokers.get(id)
        return broker?.fenced === false && broker.inControlledShutdown && !isSilent(id)
      }
      const urgent = [...tx.sweeping.own].filter((id) => !mayWait(id))
      if (continueSweeps(tx, urgent, partitionsInTurn)) return again
      const silent = Array.from(tx.brokers)
        .filter((broker) => !broker.fenced && isSilent(broker.brokerId))
        .filter((broker) => brokerId === undefined || broker.brokerId === brokerId)
        .toSorted((a, b) => tx.heartbeats.get(a.brokerId)!.atMs - tx.heartbeats.get(b.brokerId)!.atMs)
      const [broker] = silent
      if (broker === undefined) {
        if (continueSweeps(tx, tx.sweeping.own, partitionsInTurn)) return again
        tx.sweeping.seen = Array.from(tx.sweeps)
        return noteSilences(tx, up, sessionTimeoutMs)
      }
      fence(tx, broker, partitionsInTurn)
      return again
    },
    { every: sessionTimeoutMs / looksInSession },
  )

/** @returns whether work remains */
function continueSweeps(tx: Tx<typeof parts>, brokerIds: Iterable<number>, most: number): boolean {
  for (const brokerId of brokerIds) {
    if (goOn(tx, brokerId, most)) return true
    tx.sweeping.own.delete(brokerId)
  }
  return false
}

/** Resumes sweeps that have not advanced since the last check: their caller did not retry, and is presumably gone. */
function takeOverSweeps({ sweeps, sweeping: { own, seen } }: Tx<typeof parts>): void {
  for (const { brokerId, topicId, partitionId } of seen) {
    const now = sweeps.get(brokerId)
    if (now?.topicId === topicId && now.partitionId === partitionId) own.add(brokerId)
  }
}

/**
 * Records the missed time of overdue brokers for later leaders. A healthy cluster writes nothing, except briefly after a
 * failover, until every broker has sent a heartbeat.
 */
function noteSilences(tx: Tx<typeof parts>, up: number, sessionTimeoutMs: number): undefined {
  for (const [brokerId, { atMs, isOwn }] of tx.heartbeats) {
    // An unfenced broker is fenced before its silence exceeds the session and the time to respond.
    const limitMs = tx.brokers.get(brokerId)?.fenced === false ? Infinity : sessionTimeoutMs
    const silentMs = Math.min(Math.floor(up - atMs), limitMs)
    // A gap of one heartbeat interval is normal.
    if (isOwn && silentMs < sessionTimeoutMs / 2) continue
    const notedMs = tx.silences.get(brokerId)?.silentMs ?? 0
    if (silentMs > notedMs) tx.silences.set({ brokerId, silentMs })
  }
}
