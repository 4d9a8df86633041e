import { hash } from 'node:crypto'
import { assertInvariant } from '@quorate/base/internal'

/*
 * The choices of `placeStably`. They are planned before anything is written, so a unit moves at most once in a step.
 *
 * A group is spread if its counts on any two members differ by at most one. The moves end: spreading lowers the sum of the squares of
 * those counts, and balancing lowers that of the loads without raising the first.
 */

export type Group = string | number | undefined

/** A unit, and its group if it has one. */
export interface Unit {
  readonly id: string
  readonly group: Group
  /** Of its present start; 0 if it has no owner. It is hashed too, so that no unit makes the same poor draw at every move. */
  readonly token: number
}

/** An eligible member. The plan changes its load, its groups and its units. */
export interface Candidate {
  readonly id: string
  readonly session: number
  readonly isSilent: boolean
  /** The offset at which it had lasted, if it has. */
  readonly lastedAt: number | undefined
  load: number
  /** How many units of each group it has. */
  readonly groups: Map<Group, number>
  /** The units that it had before the plan, and still has. Always the same array, which the first call reads. */
  readonly kept: () => Unit[]
  /** The units that the plan gives it. */
  readonly added: Unit[]
}

/** The units that are compared for one move, once a suitable one is found. */
const sampleSize = 32
/** The members that are drawn in a tie. Always taking the newest would fail in a deployment that stops the newest first. */
const draws = 4

/** One step of a stable placement. */
export class StablePlan {
  /** The new member of each unit. */
  readonly targets: Map<string, string | undefined> = new Map()
  /** The oldest session first. A deployment stops the old members anyway, so among equals they give units, and the new ones take them. */
  readonly #members: readonly Candidate[]
  /** The members to which a running unit may move. */
  readonly #receivers: readonly Candidate[]
  /** Twice the even share. */
  readonly #maxLoad: number
  /** The load up to which a receiver is filled. */
  readonly #share: number
  #movesLeft: number

  constructor(members: readonly Candidate[], unitCount: number, maxMoves: number) {
    this.#members = members.toSorted((a, b) => a.session - b.session)
    const heard = this.#members.filter(({ isSilent }) => !isSilent)
    this.#receivers = heard.filter(({ lastedAt }) => lastedAt !== undefined)
    this.#maxLoad = Math.max(1, (2 * unitCount) / (heard.length || members.length))
    // Of members that join together, the first to last would otherwise take the shares of the others, only to pass them on. Later
    // sessions do not count, so a crash loop cannot hold a share back for good.
    const newest = Math.max(...this.#receivers.map(({ lastedAt = 0 }) => lastedAt))
    this.#share = Math.ceil(unitCount / heard.filter(({ session }) => session < newest).length)
    this.#movesLeft = maxMoves
  }

  get isFull(): boolean {
    return this.#movesLeft <= 0
  }

  /** Whether units may move once another member has lasted, or is heard again. */
  get awaitsMember(): boolean {
    if (this.#receivers.length === this.#members.length) return false
    const loads = this.#members.map(({ load }) => load)
    return Math.max(...loads) - Math.min(...loads) > 1 || this.#members.some(hasTwoOfGroup)
  }

  /** Places a unit that no eligible member has. */
  place(unit: Unit): void {
    const rank = ({ isSilent, load, lastedAt }: Candidate): number =>
      4 * Number(isSilent) + 2 * Number(load + 1 > this.#maxLoad) + Number(lastedAt === undefined)
    const to = least(
      this.#members,
      `${unit.id} ${unit.token}`,
      (a, b) => rank(a) - rank(b) || byGroupAndLoad(a, b, unit),
    )
    this.#give(unit, to)
  }

  /** Evens the loads and spreads the groups, as far as there are receivers. */
  rebalance(): void {
    if (this.#receivers.length === 0) return
    this.#balance()
    for (let before = Infinity; this.#movesLeft < before;) {
      before = this.#movesLeft
      for (const member of this.#members) this.#spread(member)
    }
  }

  #balance(): void {
    while (!this.isFull) {
      const to = this.#receivers.reduce((best, each) => (each.load < best.load ? each : best))
      const from = this.#members.reduce((best, each) => (each.load > best.load ? each : best))
      if (from.load - to.load <= 1 || to.load >= this.#share) return
      // The member with more units has more of some group, or more without one.
      this.#move(from, to, ({ group }) =>
        group === undefined ? 1 : countOf(from, group) - countOf(to, group),
      )
    }
  }

  #spread(from: Candidate): void {
    let open: readonly Candidate[] | undefined
    for (const [group, count] of from.groups) {
      if (this.isFull) return
      if (count < 2) continue
      // A member that has its share takes one more, and gives another back.
      open ??= this.#receivers.filter(({ load }) => load <= this.#share)
      const fewer = open.filter((member) => countOf(member, group) <= count - 2)
      const to = least(fewer, String(group), (a, b) => byGroupAndLoad(a, b, { group }))
      if (to === undefined) continue
      this.#move(from, to, (unit) => Number(unit.group === group))
      this.#balance()
      open = undefined
    }
  }

  /** Moves a unit with a positive score. One that the plan moves anyway goes first, because it costs no further restart. */
  #move(from: Candidate, to: Candidate, scoreOf: (unit: Unit) => number): void {
    const seed = `${from.session} ${to.session} ${to.load}`
    const unit = take(from.added, seed, scoreOf) ?? take(from.kept(), seed, scoreOf)
    assertInvariant(unit !== undefined, 'the load of a member counts its units')
    from.load -= 1
    addToGroup(from, unit, -1)
    this.#give(unit, to)
  }

  #give(unit: Unit, to: Candidate | undefined): void {
    this.#movesLeft -= 1
    this.targets.set(unit.id, to?.id)
    if (to === undefined) return
    to.load += 1
    to.added.push(unit)
    addToGroup(to, unit, 1)
  }
}

export function addToGroup(member: Candidate, { group }: Unit, by: number): void {
  if (group !== undefined) member.groups.set(group, countOf(member, group) + by)
}

function countOf({ groups }: Candidate, group: Group): number {
  return group === undefined ? 0 : (groups.get(group) ?? 0)
}

function hasTwoOfGroup({ groups }: Candidate): boolean {
  return [...groups.values()].some((count) => count > 1)
}

function byGroupAndLoad(a: Candidate, b: Candidate, { group }: Pick<Unit, 'group'>): number {
  return countOf(a, group) - countOf(b, group) || a.load - b.load
}

/** The first member in an order. In a tie, a hash of `seed` draws a few, and the last of them in `members` wins. */
function least(
  members: readonly Candidate[],
  seed: string,
  compare: (a: Candidate, b: Candidate) => number,
): Candidate | undefined {
  let tied: Candidate[] = []
  for (const member of members) {
    const order = tied[0] === undefined ? -1 : compare(member, tied[0])
    if (order < 0) tied = [member]
    else if (order === 0) tied.push(member)
  }
  if (tied.length < 2) return tied[0]
  return tied[Math.max(...hashesOf(seed).map((each) => each % tied.length))]
}

/** Removes the unit with the highest positive score in a sample, which begins at a hash of `seed`. */
function take(units: Unit[], seed: string, scoreOf: (unit: Unit) => number): Unit | undefined {
  const [start = 0] = hashesOf(seed)
  let best: number | undefined
  let bestScore = 0
  for (let seen = 0; seen < units.length && (best === undefined || seen < sampleSize); seen++) {
    const index = (start + seen) % units.length
    const score = scoreOf(units[index]!)
    if (score <= bestScore) continue
    best = index
    bestScore = score
  }
  return best === undefined ? undefined : units.splice(best, 1)[0]
}

function hashesOf(text: string): number[] {
  const digest = hash('sha256', text, 'buffer')
  return Array.from({ length: draws }, (_, index) => digest.readUInt32BE(4 * index))
}
