import { again, command, type CommandAt } from '@quorate/store'
import { judgeSilence } from '../../session/silence.ts'
import { lookEveryMs, timing } from '../../session/timing.ts'
import { first, limits } from '../limits.ts'
import { hasSession, type Moment, release, requestPlacement, retarget } from './hand-over.ts'
import type { MemberRow, Parts, Records } from './tables.ts'

/** Milliseconds after which the leader records how long it has waited after a restore, for its successors. */
const waitNotedEveryMs = 1_000

/** The periodic command that ends sessions and frees their units. No user code runs in it, so a faulty placement cannot stop it. */
export function sweepCommand(parts: Parts, timeoutMs: number) {
  return command(
    parts,
    {},
    (tx, _, at) => {
      waitAfterRestore(tx, timeoutMs, at)
      let unitsLeft: number = limits.unitsPerStep
      let changed = 0
      for (const member of Array.from(tx.members)) {
        const before = at.offset
        if (!hasSession(member, at) || isOverdue(tx, member, at)) unitsLeft -= end(tx, member, unitsLeft, at)
        else if (member.state === 'stopping') leaveIfDrained(tx, member)
        if (at.offset > before) changed += 1
        if (unitsLeft === 0 || changed === limits.membersPerStep) return again
      }
      return
    },
    { every: lookEveryMs },
  )
}

/** How long a new leader waits for a member's next heartbeat. Prompting it, as for locks, would wake every client. */
export function graceMs({ timeoutMs }: MemberRow): number {
  return timing.notedAfter * timeoutMs
}

/** Removes a stopping member if it has no unit. @returns whether it did */
export function leaveIfDrained(tx: Records, member: MemberRow): boolean {
  const { id, session } = member
  const [held] = tx.assignments.prefix([id])
  if (held !== undefined || tx.loads.get(id)?.units !== 0) return false
  if (tx.reported.get(id)?.session === session) tx.reported.patch(id, { state: 'left' })
  forget(tx, member)
  return true
}

/**
 * Members of the lost history may act until their leases run out, and the log no longer knows them. So no member goes online,
 * and no unit starts, for one session timeout.
 */
function waitAfterRestore(tx: Records, timeoutMs: number, { restoredAt, up }: CommandAt & Moment): void {
  const { offset, waitMs } = tx.lastRestore.get()
  if (offset !== restoredAt) {
    const longestMs = Math.max(timeoutMs, ...Array.from(tx.members, (member) => member.timeoutMs))
    tx.lastRestore.set({ offset: restoredAt, waitMs: longestMs })
    tx.leader.waitingSinceMs = up
    return
  }
  if (waitMs === 0) return
  const waitedMs = up - (tx.leader.waitingSinceMs ??= up)
  if (waitedMs < Math.min(waitMs, waitNotedEveryMs)) return
  tx.lastRestore.set({ offset, waitMs: Math.max(0, waitMs - waitedMs) })
  tx.leader.waitingSinceMs = up
}

/** Records the missed time of a session that is not overdue yet. */
function isOverdue(tx: Records, member: MemberRow, { up }: CommandAt): boolean {
  const { id, session } = member
  const { heardMs } = tx.leader
  const verdict = judgeSilence(member, heardMs.get(session), up, graceMs(member))
  if (verdict === undefined) return false
  if (verdict.isOver) return true
  tx.members.patch(id, { silentMs: verdict.silentMs })
  heardMs.set(session, up)
  return false
}

/** Ends a session, and frees up to `most` of its units. @returns how many */
function end(tx: Records, member: MemberRow, most: number, at: Moment): number {
  const { id } = member
  if (member.state !== 'gone') tx.members.patch(id, { state: 'gone' })
  requestPlacement(tx)
  const owned = first(tx.assignments.prefix([id]), most)
  for (const assignment of owned) release(tx, assignment, at)
  // Other members still run these.
  const awaited = first(tx.units.where({ target: id }), most - owned.length)
  for (const unit of awaited) retarget(tx, unit, undefined, at)
  const freed = owned.length + awaited.length
  if (freed < most) forget(tx, member)
  return freed
}

function forget(tx: Records, { id, session }: MemberRow): void {
  tx.members.delete(id)
  tx.loads.delete(id)
  tx.leader.heardMs.delete(session)
  tx.leader.firstHeardMs.delete(session)
  tx.leader.lastedAt.delete(session)
  tx.leader.mustApply.delete(session)
  requestPlacement(tx)
}
