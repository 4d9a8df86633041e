import { clusterAction } from '@quorate/raft-rpc'
import type { Need } from '@quorate/transport'
import { decodeMembersRequest, type MembersRequest } from './members-message.ts'
import { messageType } from './message-type.ts'

const describe: Need = { ...clusterAction, operation: 'describe' }
const alter: Need = { ...clusterAction, operation: 'alter' }

/** As in Kafka: DescribeQuorum, AddRaftVoter and RemoveRaftVoter. */
const membersNeeds: Readonly<Record<MembersRequest['do'], Need>> = {
  list: describe,
  join: clusterAction,
  add: alter,
  remove: alter,
  transfer: alter,
}

/** Beside the usual one. */
const ofCommands: ReadonlySet<number> = new Set([messageType.onBehalf, messageType.read])

/**
 * The permissions that a message between nodes or from a client needs as a whole. Commands need none here, because each is
 * authorized separately.
 *
 * @throws Error for a malformed membership request
 */
export function requiredPermissions(message: Uint8Array): readonly Need[] {
  const [kind = 0] = message
  if (kind < 0x80 || ofCommands.has(kind) || kind === messageType.leader) return []
  if (kind === messageType.view || kind === messageType.status) return [describe]
  if (kind === messageType.members) return [membersNeeds[decodeMembersRequest(message).do]]
  // What nodes compare, and what is not known here.
  return [clusterAction]
}
