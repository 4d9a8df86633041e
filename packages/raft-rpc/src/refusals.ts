import type { RaftRefusal } from '@quorate/raft'

/** All error codes. Their positions are their numbers on the wire: append new ones, and never remove one. */
export const refusals = [
  'FENCED_LEADER_EPOCH',
  'INCONSISTENT_CLUSTER_ID',
  'INVALID_VOTER_KEY',
  'NOT_LEADER',
  'POSITION_OUT_OF_RANGE',
  'SHUTTING_DOWN',
  'SNAPSHOT_NOT_FOUND',
  'UNKNOWN_LEADER_EPOCH',
  'INVALID_REQUEST',
  'INCONSISTENT_QUORUM_ID',
  // Only in response to a Fetch.
  'DUPLICATE_PROCESS',
  'VOTER_ROLLED_BACK',
] as const satisfies readonly RaftRefusal[]
