import type { ReadLease } from '../config.ts'
import type { Replica } from '../state/replica.ts'
import type { Leader } from '../state/roles.ts'
import { progressOfVoter } from './progress.ts'

/** Marks per lease duration. At worst, a lease is confirmed one mark interval later than it could be. */
const marksPerLease = 8

/** The maximum number of marks that no follower has echoed. */
const maxMarks = 2 * marksPerLease

/** Called for each outgoing response. It may start a new round, whose echo extends the lease. */
export function markRound(role: Leader, { durationMs }: ReadLease, now: number): void {
  const lastMs = role.marks.at(-1)?.sentMs ?? -Infinity
  if (now - lastMs < durationMs / marksPerLease) return
  if (role.roundSent) role.round += 1
  role.marks.push({ round: role.round, sentMs: now })
  if (role.marks.length > maxMarks) role.marks.shift()
}

/** When the promise of a replica that echoed `readRound` expires, on the leader's clock; `-Infinity` for none. */
export function leaseEnd(replica: Replica, role: Leader, readRound: number, leaseMs: number): number {
  const { readLease } = replica.config
  if (readLease === undefined) return -Infinity
  const mark = role.marks.findLast(({ round }) => round <= readRound)
  return mark === undefined ? -Infinity : mark.sentMs + leaseMs / (1 + readLease.maxClockDriftRatio)
}

/** Whether a majority of voters, including this one, is currently bound not to elect another node. */
export function hasLease(replica: Replica, role: Leader): boolean {
  if (replica.config.readLease === undefined) return false
  const { voters, now } = replica
  let bound = 0
  for (const voter of voters) {
    if (replica.isSelf(voter) || (progressOfVoter(role, voter)?.leaseEndMs ?? -Infinity) > now) bound += 1
  }
  return bound * 2 > voters.length
}
