import type { Replica } from '../state/replica.ts'
import type { Leader } from '../state/roles.ts'
import { progressOfVoter } from './progress.ts'

/**
 * Whether this leader resigns because its oldest pending write has taken `diskStallTimeoutMs`.
 *
 * It commits only what is on its own disk, so it blocks the quorum. If too few voters are fetching to form a majority without
 * it, resigning gains nothing, and it checks again later.
 */
export function givesUpForDisk(replica: Replica, role: Leader): boolean {
  if (canOthersGoOn(replica, role)) return true
  role.diskStallMs = replica.now + replica.config.fetchTimeoutMs / 2
  return false
}

function canOthersGoOn(replica: Replica, role: Leader): boolean {
  const { voters, now, config } = replica
  const fetching = voters.filter((voter) => {
    const lastFetchMs = progressOfVoter(role, voter)?.lastFetchMs ?? -Infinity
    return !replica.isSelf(voter) && now - lastFetchMs < config.fetchTimeoutMs
  })
  return fetching.length * 2 > voters.length
}
