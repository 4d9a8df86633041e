import type { Store } from '../../assembly/store.ts'
import type { Definition } from '../../schema/definition/parts.ts'
import { nodeOf } from '../node-of.ts'
import { openGated, parseTargetOptions, takeOverEmpty } from '../open/open-gated.ts'
import type { StoreOptions } from '../open/options.ts'
import { handedOver } from '../open/monitor.ts'

/**
 * Moves a running store to another place or backend. It copies the image and the writes that arrive meanwhile, and then ends the
 * source, whose nodes refuse every later command with STORE_MOVED. So do `barrier`, and backups and exports without `allowStale`.
 * Their images and events stay readable, and end at the move. To leave the source running, use `backupStore` and `restoreStore`.
 *
 *     const moved = await moveStore(store, { log: postgresql({ pool, name: 'flags' }) })
 *
 * Offsets continue, and a command that is retried at the target still runs once. A permanent history moves too,
 * with its offsets and idempotency keys; the other records of `history()` do not. The move waits for a history that is requested
 * and not on yet.
 *
 * @param from - a node of the store. It stays open
 * @param to - the options of `openStore`, for a place without records. For a quorum, `peers` names this node alone, and the
 *   other nodes join afterwards
 * @returns the open store at the target, once everything is durable there and the source has ended
 * @throws STORE_COPY_FAILED: the target is unusable. The source keeps working unless its commands fail with STORE_MOVED; in that
 *   case move it again, to another place. STORE_HISTORY_UNSUPPORTED: the target cannot keep the history. Also what
 *   `openStore` throws
 */
export async function moveStore<D extends Definition>(from: Store<D>, to: StoreOptions): Promise<Store<D>> {
  const source = nodeOf(from, 'moveStore')
  const options = parseTargetOptions(to, 'moveStore')
  // The target builds its image during the copy. Opening it afterwards would make clients wait for a replay.
  const moved = await openGated(source.parts.engine, options, 'STORE_COPY_FAILED', async (copy, target) => {
    await takeOverEmpty(copy, target)
    const { last, history } = target.replicated()
    // Conditions need the target's index as soon as the source has ended.
    await source.moveTo(copy, last, () => target.eventHistory.untilIndexed(), history?.phase === 'copying')
    if (target.stateHash !== source.stateHash || target.offset !== source.offset)
      throw copy.error('it differs from the source, which has ended. Move the store again, to another place')
    target.types.inherit(source.types)
  })
  handedOver.add(moved)
  return moved.declared
}

/** The earlier name of {@link moveStore}. */
export function copyStore<D extends Definition>(from: Store<D>, to: StoreOptions): Promise<Store<D>> {
  return moveStore(from, to)
}
