import type { Voter } from '../../messages.ts'
import type { Leader, ReplicaProgress } from '../state/roles.ts'
import { isDiskOf } from '../voters/quorum.ts'

/** The progress of `voter`, if its node fetched from the voter's directory. */
export function progressOfVoter(role: Leader, voter: Voter): ReplicaProgress | undefined {
  const progress = role.progress.get(voter.id)
  return progress !== undefined && isDiskOf(voter, progress) ? progress : undefined
}
