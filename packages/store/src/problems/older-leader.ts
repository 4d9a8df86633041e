import { unsupportedRelease } from '@quorate/transport/internal'
import type { Trouble } from './problem.ts'

/** The problem of a node whose leader runs a release before 0.13. */
export function olderLeaderTrouble(nodeId: number): Trouble {
  const { message } = unsupportedRelease(`the leader, node ${nodeId},`)
  return { code: 'STORE_UPGRADE_PENDING', message, details: { reason: 'older-release', nodeId } }
}
