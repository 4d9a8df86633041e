import { assertInvariant } from '@quorate/base/internal'
import { unset } from '@quorate/store'
import type { Assignment, MemberRow, Records, UnitRow } from './tables.ts'

/*
 * The transitions of a unit. The placement sets its `target`; only this file sets its `owner`.
 *
 * A unit has an owner exactly while it has a row in `assignments`. It loses its owner only in `release`, which is called when the
 * owner has reported that its work returned, or when the owner's session has ended. No two members therefore run one unit.
 */

/** The part of a command's context that a fleet uses. `offset` rises with each write. */
export interface Moment {
  readonly offset: number
  readonly restoredAt: number
}

/** A restore ends every session at once, before the sweep has recorded that. */
export function hasSession({ state, session }: MemberRow, { restoredAt }: Moment): boolean {
  return state !== 'gone' && session >= restoredAt
}

export function isOnline(member: MemberRow | undefined, at: Moment): member is MemberRow {
  return member?.state === 'online' && hasSession(member, at)
}

export function requestPlacement(tx: Records): void {
  if (!tx.isPlacementDue.get()) tx.isPlacementDue.set(true)
}

/** Assigns a unit to an online member, or to none. It starts at once if it has no owner. */
export function retarget(tx: Records, unit: UnitRow, target: string | undefined, at: Moment): void {
  if (unit.target === target) return
  const { id, owner } = unit
  count(tx, unit.target, -1)
  count(tx, target, 1)
  if (owner === undefined && target !== undefined) return start(tx, id, target, at)
  tx.units.patch(id, { target: target ?? unset, isRemoved: false })
  if (owner === undefined || owner === target || tx.assignments.get([owner, id])?.isRevoked === true) return
  markChanged(tx, owner, at)
  tx.assignments.patch([owner, id], { isRevoked: true })
}

/** The owner no longer runs the unit. It starts on its target, which may be the same member, with a higher token. */
export function release(tx: Records, { member: owner, unit: id }: Assignment, at: Moment): void {
  // A unit whose row a user's command has deleted must not keep the sweep from ending a session.
  const { target, isRemoved = true } = tx.units.get(id) ?? {}
  const next = target !== undefined && isOnline(tx.members.get(target), at) ? target : undefined
  if (next !== owner) {
    tx.assignments.delete([owner, id])
    tx.failures.delete(id)
  }
  if (next !== undefined) return start(tx, id, next, at)
  if (isRemoved) return tx.units.delete(id)
  count(tx, target, -1)
  tx.units.set({ id, isRemoved: false })
  requestPlacement(tx)
}

function start(tx: Records, id: string, owner: string, at: Moment): void {
  const member = tx.members.get(owner)
  assertInvariant(isOnline(member, at), 'a unit starts on an online member')
  markChanged(tx, owner, at)
  const token = at.offset
  tx.units.set({ id, owner, token, target: owner, isRemoved: false })
  const hasFailed = tx.failures.get(id) !== undefined
  tx.assignments.set({ member: owner, unit: id, session: member.session, token, isRevoked: false, hasFailed })
}

function count(tx: Records, member: string | undefined, by: number): void {
  if (member !== undefined) tx.loads.patch(member, { units: (tx.loads.get(member)?.units ?? 0) + by })
}

function markChanged(tx: Records, member: string, { offset }: Moment): void {
  tx.loads.patch(member, { changedAt: offset })
}
