/** What a voter says about itself. */
export interface VoterState {
  readonly id: number
  /** It has been ready and fit to lead for some seconds. */
  readonly isSteady: boolean
  /** The voters that it has not reached throughout those seconds. */
  readonly doubts: readonly number[]
}

/**
 * Decides how many voters may stop, whichever they are: the largest group of steady voters that all reach each other, less a majority.
 *
 * It is not enough that the leader reaches a majority, because the leader may be the one that stops. Neither is it enough that one other
 * voter does, because only a voter with a complete log can be elected.
 */
export function spareVoters(voters: readonly VoterState[]): number {
  const majority = Math.floor(voters.length / 2) + 1
  return spareIn(
    voters.filter(({ isSteady }) => isSteady),
    majority,
  )
}

/** @param found - the result of another group, which ends the search of smaller ones */
function spareIn(group: readonly VoterState[], majority: number, found: number = 0): number {
  if (group.length - majority <= found) return found
  const doubter = group.find(({ doubts }) => group.some(({ id }) => doubts.includes(id)))
  if (doubter === undefined) return group.length - majority
  const others = group.filter((voter) => voter !== doubter)
  const reached = group.filter(({ id }) => !doubter.doubts.includes(id))
  return spareIn(reached, majority, spareIn(others, majority, found))
}
