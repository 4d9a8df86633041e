import { isInstance } from '@quorate/base/internal'
import type { CommandAt } from '@quorate/store'
import { z } from 'zod'
import { first, limits } from '../limits.ts'
import { isOnline, type Moment, requestPlacement, retarget } from './hand-over.ts'
import { type FleetTx, recordsOf, unplacedUnits } from './placement.ts'
import { addToGroup, type Candidate, type Group, StablePlan, type Unit } from './stable-plan.ts'
import type { MemberRow, Records, UnitRow } from './tables.ts'

/** Options of {@link placeStably}. Both functions must be synchronous, and must not write. An exception fails the command. */
export interface PlaceStablyOptions<Info = unknown> {
  /**
   * Whether an online member may have units. One that may not loses them, as a stopping one does.
   * @default every member may
   */
  readonly isEligible?: ((member: { readonly id: string; readonly info: Info }) => boolean) | undefined
  /**
   * The group of a unit, such as the shard of a replica, or `undefined` for none. The units of a group are spread over the members.
   * With this option, each call of the placement reads every assigned unit.
   * @default no unit has a group
   */
  readonly groupOf?: ((unit: string) => string | number | undefined) | undefined
}

const callback = z.custom((given) => typeof given === 'function', 'expected a function').optional()
const stableOptions = z.strictObject({ isEligible: callback, groupOf: callback })

/**
 * Places the units so that deployments and crash loops restart few of them. It ignores `failures`.
 *
 *     const place = workers.onChange({ workers }, (tx, _change, at) => placeStably(tx.workers, at))
 *
 * Units without a member, and those of members that are stopping or not eligible, go at once to an eligible member. They stop if there
 * is none. Other units move only to a member that has *lasted*: this leader has heard its heartbeats a session timeout apart. Once all
 * have lasted, their loads differ by at most one, and so do their numbers of units of each group.
 *
 * One call moves at most 1,000 units. Any command may call it, with the same options as the placement of `onChange`. That placement
 * continues the work, also when a member has lasted. Waiting for that writes nothing.
 *
 * @param at - the third argument of the command or the placement
 * @throws TypeError for invalid arguments, and for an invalid result of an option's function
 */
export function placeStably<Info>(
  fleet: FleetTx & { readonly members?: Iterable<{ readonly info: Info }> },
  at: CommandAt,
  options: PlaceStablyOptions<Info> = {},
): void {
  const tx = recordsOf(fleet)
  if (!isMoment(at))
    throw new TypeError('placeStably: the second argument must be `at`, the third argument of the command')
  const checked = stableOptions.safeParse(options)
  if (!checked.success) throw new TypeError(`placeStably: ${z.prettifyError(checked.error)}`)
  const { isEligible = () => true, groupOf } = options
  const unitOf = ({ id, token = 0 }: UnitRow): Unit => ({ id, token, group: checkedGroup(groupOf?.(id)) })
  const most = limits.unitsPerStep
  const candidates: Candidate[] = []
  const due: UnitRow[] = []
  for (const member of tx.members) {
    const { id, state, info } = member
    const isUp: boolean = isOnline(member, at)
    if (isUp && checkedVerdict(isEligible({ id, info: info as Info })))
      candidates.push(candidateOf(tx, member, unitOf))
    else if (isUp || state === 'stopping')
      due.push(...first(tx.units.where({ target: id }), most - due.length))
  }
  // The units that have moved last get the first choice, so that a deployment does not chase the same ones.
  due.sort((a, b) => (b.token ?? 0) - (a.token ?? 0))
  // These go first, because the others are still running.
  if (candidates.length > 0) due.unshift(...first(unplacedUnits(tx), most))
  if (groupOf !== undefined)
    for (const member of candidates) for (const unit of member.kept()) addToGroup(member, unit, 1)

  const plan = new StablePlan(candidates, tx.units.size, most)
  for (const unit of due.slice(0, most)) plan.place(unitOf(unit))
  plan.rebalance()
  for (const [id, target] of plan.targets) retarget(tx, tx.units.get(id)!, target, at)
  if (plan.isFull) requestPlacement(tx)
  // It is not cleared here, because a refusal of this command would undo the moves, but not the leader's memory.
  else if (plan.awaitsMember) tx.leader.awaitsMember = true
}

function candidateOf(
  tx: Records,
  { id, session, silentMs }: MemberRow,
  unitOf: (row: UnitRow) => Unit,
): Candidate {
  let kept: Unit[] | undefined
  return {
    id,
    session,
    isSilent: silentMs > 0,
    lastedAt: tx.leader.lastedAt.get(session),
    load: tx.loads.get(id)?.units ?? 0,
    groups: new Map(),
    kept: () => (kept ??= Array.from(tx.units.by('target').prefix([id]), unitOf)),
    added: [],
  }
}

function isMoment(at: CommandAt): at is CommandAt & Moment {
  return typeof (at as Partial<Moment> | undefined)?.restoredAt === 'number'
}

/** A promise would count as true. */
function checkedVerdict(verdict: unknown): boolean {
  if (isInstance(verdict, Promise)) throw new TypeError('placeStably: isEligible must be synchronous')
  return Boolean(verdict)
}

/** Each object would be a group of its own. */
function checkedGroup(group: unknown): Group {
  if (group === undefined || typeof group === 'string' || typeof group === 'number') return group
  throw new TypeError('placeStably: groupOf must return a string, a number or undefined')
}
