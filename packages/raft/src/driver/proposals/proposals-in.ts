import type { Batch } from '@quorate/base'
import { unbundle } from './bundle.ts'
import { hasHeader, withoutHeader } from '../sessions/session-header.ts'

/**
 * Splits a batch of the log into the original proposals, one batch each, as the state machine receives them.
 *
 * @throws InvariantError for a malformed batch
 */
export function proposalsIn(batch: Batch): readonly Batch[] {
  return withoutHeaders(unbundle(batch))
}

/** `proposals` without the headers of those that belong to sessions. */
export function withoutHeaders(proposals: readonly Batch[]): readonly Batch[] {
  return proposals.some(hasHeader) ? proposals.map(withoutHeader) : proposals
}
