import type { NodeId } from '../../messages.ts'
import { fetchRequest } from '../follower/fetch-request.ts'
import type { Replica } from '../state/replica.ts'
import type { Transition, Unattached } from '../state/roles.ts'

/**
 * Unattached: knows an epoch but no leader in it.
 *
 * | event                                           | becomes     |
 * |-------------------------------------------------|-------------|
 * | a leader of this or a higher epoch is heard of  | follower    |
 * | a higher epoch is heard of, or a vote is given  | unattached  |
 * | voter: the wait is over                         | prospective |
 *
 * @param delayMs - the delay before an election; the election timeout by default
 */
export function enterUnattached(replica: Replica, delayMs: number | undefined): Unattached {
  const { electionTimeoutMs } = replica.config
  const waitMs = delayMs ?? replica.randomBetween(electionTimeoutMs, 2 * electionTimeoutMs)
  const standMs = Math.max(replica.now + waitMs, replica.promisedUntilMs)
  return { name: 'unattached', deadlineMs: replica.mayStand ? standMs : replica.now, probe: undefined }
}

/** A voter starts an election. An observer probes a voter for the leader with a fetch, so it first waits for pending writes. */
export function tickUnattached(replica: Replica, role: Unattached): Transition | undefined {
  if (replica.now < role.deadlineMs) return undefined
  if (replica.mayStand) return { to: 'prospective' }
  if (!replica.log.isDurable) {
    role.deadlineMs = replica.now + replica.config.retryBackoffMs
    return undefined
  }
  const contacts = contactsOf(replica)
  const contact = contacts[Math.floor(replica.randomBetween(0, contacts.length))]
  if (contact !== undefined) role.probe = replica.outbox.send(contact, fetchRequest(replica, 0))
  role.deadlineMs = Infinity
  return undefined
}

/** The known voters and the configured contacts: after a long absence either may be outdated. */
function contactsOf(replica: Replica): readonly NodeId[] {
  const { id, contacts } = replica.config
  const voters = replica.otherVoters().map((voter) => voter.id)
  const all = [...new Set([...voters, ...contacts])].filter((contact) => contact !== id)
  const others = all.filter((contact) => !replica.isAvoided(contact))
  return others.length > 0 ? others : all
}

/**
 * An observer's probe found no leader: try another voter after a pause.
 *
 * @param silentPeer - the probed node, if it did not respond
 */
export function probeEnded(
  replica: Replica,
  role: Unattached,
  correlationId: number,
  silentPeer?: NodeId,
): void {
  if (role.probe !== correlationId) return
  if (silentPeer !== undefined) replica.avoid(silentPeer)
  role.probe = undefined
  role.deadlineMs = replica.now + replica.config.retryBackoffMs
}
