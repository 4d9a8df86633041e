import { errorCode } from '@quorate/base'
import type { Any } from '../schema/definition/any.ts'
import type { EventHistory } from '../node/event-history.ts'
import type { StoreNodeOptions } from '../node/node-options.ts'
import type { Replicated } from '../node/replica/snapshot.ts'

/** The node whose store is backed up or moved. */
export interface HistorySource {
  readonly parts: Pick<StoreNodeOptions<Any>, 'logger' | 'ordering' | 'wantsHistory'>
  readonly eventHistory: EventHistory
  replicated(): Replicated
}

const lacksEvents = 'has the rows but no events, because the permanent history is not on yet'

/** Waiting does not end these, and such a store must still be backed up and moved. */
const lasting: ReadonlySet<string | undefined> = new Set([
  'STORE_DISK_FULL',
  'STORE_HISTORY_UNSUPPORTED',
  'STORE_MOVED',
])

/** With these, the request has got no response from a leader. */
const unanswered: ReadonlySet<string | undefined> = new Set([
  'STORE_NO_LEADER',
  'STORE_OVERLOADED',
  'STORE_UPGRADE_PENDING',
])

/**
 * Waits for a permanent history that is requested and has not begun. The leader acknowledges events meanwhile, and a copy without the
 * history would lack them. It warns instead if the history cannot begin, or if no leader says whether it is requested.
 *
 * @throws STORE_NO_LEADER, STORE_UPGRADE_PENDING, STORE_CLOSED, STORE_FAILED, the signal's reason
 */
export async function awaitRequestedHistory(
  node: HistorySource,
  copy: 'the backup' | 'the moved store',
  signal?: AbortSignal,
): Promise<void> {
  const { wantsHistory = false, ordering } = node.parts
  // In a quorum, another member may have the option. On a shared log, asking could take the leadership from a process.
  if (node.replicated().history !== undefined || (!wantsHistory && ordering.members === undefined)) return
  try {
    await node.eventHistory.untilOn(signal)
  } catch (error) {
    signal?.throwIfAborted()
    const code = errorCode(error)
    // Without the option, the usual response is that no member has it.
    if (!wantsHistory) {
      const message = `${copy} has the rows but no events, and no leader has said whether another member has requested a permanent history`
      if (unanswered.has(code)) node.parts.logger.warn({ code }, message)
      return
    }
    if (!lasting.has(code)) throw error
    node.parts.logger.warn({ code }, `${copy} ${lacksEvents}: ${(error as Error).message}`)
  }
}

/** For a backup that must not contact the leader. */
export function warnOfRequestedHistory(node: HistorySource): void {
  if (node.parts.wantsHistory === true && node.replicated().history === undefined)
    node.parts.logger.warn(
      { code: 'STORE_HISTORY_DISABLED' },
      `the backup ${lacksEvents}, and allowStale does not wait for it`,
    )
}
