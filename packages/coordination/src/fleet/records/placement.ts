import { command, type Refusal, refuse, type Tx } from '@quorate/store'
import type { z } from 'zod'
import { checkId, first, limits } from '../limits.ts'
import { isOnline, type Moment, requestPlacement, retarget } from './hand-over.ts'
import type { PublicParts, Records, UnitRow } from './tables.ts'

/** A fleet in a command's transaction, such as `tx.workers`. Read its tables, and change them only with the functions here. */
export type FleetTx = Tx<Pick<PublicParts<z.ZodUnknown>, 'units' | 'assignments'>>

/** Returns the context of the running command, so that users need not pass it. */
const momentOf = command({}, {}, (_tx, _input, at): Moment => at)

export function recordsOf(fleet: FleetTx): Records {
  if ((fleet as Partial<Records> | undefined)?.isPlacementDue !== undefined) return fleet as Records
  throw new TypeError("the first argument must be a fleet in a command's transaction, such as tx.workers")
}

/**
 * Adds a unit of work without a member, and lets the placement run. It does nothing if the unit exists.
 *
 * @throws COORDINATION_NAME_INVALID: the id is empty or longer than 255 bytes
 */
export function addUnit(fleet: FleetTx, id: string): void {
  const tx = recordsOf(fleet)
  checkId(id)
  const unit = tx.units.get(id)
  if (unit?.isRemoved === false) return
  tx.units.set({ ...unit, id, isRemoved: false })
  requestPlacement(tx)
}

/**
 * Assigns or moves a unit to an online member, and adds the unit if it does not exist. With `undefined` it stops and has no
 * member. It starts on the new member when the `work` of its present owner has returned, or that owner's session has ended.
 *
 * @returns a refusal if the member is not online. The command must then return it
 * @throws COORDINATION_NAME_INVALID
 */
export function assignUnit(
  fleet: FleetTx,
  id: string,
  member: string | undefined,
): Refusal<'member-not-online', { member: string }> | undefined {
  const tx = recordsOf(fleet)
  const at = momentOf(tx, {})
  checkId(id)
  const known = tx.units.get(id)
  if (member !== undefined && known?.target !== member && !isOnline(tx.members.get(member), at))
    return refuse('member-not-online', { member })
  const unit = { ...known, id, isRemoved: false }
  if (member === undefined) addUnit(fleet, id)
  retarget(tx, unit, member, at)
  return undefined
}

/** Stops a unit, and deletes its row when its `work` has returned. It does nothing if there is no such unit. */
export function removeUnit(fleet: FleetTx, id: string): void {
  const tx = recordsOf(fleet)
  const at = momentOf(tx, {})
  const unit = tx.units.get(id)
  if (unit?.isRemoved !== false) return
  retarget(tx, unit, undefined, at)
  if (unit.owner === undefined) tx.units.delete(id)
  else tx.units.patch(id, { isRemoved: true })
  requestPlacement(tx)
}

/**
 * Gives every online member the same number of units, within one, and moves as few as it can. It takes the units of stopping
 * members, which stop if no member is online. It ignores `failures`. A member gets its share as soon as it joins, and the
 * units with the lowest ids move first, so prefer `placeStably` in production.
 *
 * One call moves at most 1,000 units, and then lets the placement of `onChange` run again. Its cost grows with the members and the
 * moves, not with the units.
 */
export function placeEvenly(fleet: FleetTx): void {
  const tx = recordsOf(fleet)
  const at = momentOf(tx, {})
  const members = Array.from(tx.members)
  const loads = members
    .filter((member) => isOnline(member, at))
    .map(({ id }) => ({ id, units: tx.loads.get(id)?.units ?? 0 }))
  const due: UnitRow[] = []
  const most = limits.unitsPerStep
  for (const { id, state } of members)
    if (state === 'stopping') due.push(...first(tx.units.where({ target: id }), most - due.length))
  if (loads.length > 0) due.push(...first(unplacedUnits(tx), most - due.length))
  const leastLoaded = () => loads.reduce((least, load) => (load.units < least.units ? load : least))
  const move = (unit: UnitRow): void => {
    const to = loads.length === 0 ? undefined : leastLoaded()
    retarget(tx, unit, to?.id, at)
    if (to !== undefined) to.units += 1
  }
  due.forEach(move)
  for (let moves = due.length; moves < most; moves++) {
    if (loads.length < 2) return
    const from = loads.reduce((top, load) => (load.units > top.units ? load : top))
    if (from.units - leastLoaded().units <= 1) return
    const [unit] = tx.units.where({ target: from.id })
    move(unit as UnitRow)
    from.units -= 1
  }
  requestPlacement(tx)
}

/** The units that are assigned to no member, by id. */
export function* unplacedUnits(tx: Records): Generator<UnitRow, void, undefined> {
  for (const unit of tx.units.by('target').prefix([null])) if (!unit.isRemoved) yield unit
}
