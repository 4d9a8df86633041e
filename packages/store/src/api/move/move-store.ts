import type { StoreCopy } from '../../node/replica/store-copy.ts'
import type { StoreNode } from '../../node/store-node.ts'
import type { Store } from '../../node/store.ts'
import type { Definition } from '../../schema/definition/parts.ts'
import { nodeOf } from '../node-of.ts'
import { openGated, parseTargetOptions, takeOverEmpty } from '../open/open-gated.ts'
import type { StoreOptions } from '../open/options.ts'

/**
 * Moves a running store to another place or backend. It copies the image and the writes that arrive meanwhile, and then ends the
 * source, whose nodes refuse every later command with STORE_MOVED. Their images stay readable. To leave the source running, use
 * `backupStore` and `restoreStore`.
 *
 *     const moved = await moveStore(store, { log: postgresql({ pool, name: 'flags' }) })
 *
 * Offsets continue, and a command that is retried at the target still runs once. A permanent history moves too,
 * with its offsets and idempotency keys; the other records of `history()` do not.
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
  return openGated(source.parts.engine, options, 'STORE_COPY_FAILED', async (copy, target) => {
    await takeOverEmpty(copy, target)
    await copyAndEnd(source, target, copy)
    if (target.stateHash !== source.stateHash || target.offset !== source.offset)
      throw copy.error('it differs from the source, which has ended. Move the store again, to another place')
  })
}

async function copyAndEnd<D extends Definition>(
  source: StoreNode<D>,
  target: StoreNode<D>,
  copy: StoreCopy,
): Promise<void> {
  const { reader } = source.eventHistory
  copy.begin(target.replicated().last)
  // A node that lags may not know of the history yet.
  await source.barrier()
  if (source.replicated().history !== undefined) await source.eventHistory.untilOn()
  const [start, copied] = [source.historyStart, source.offset]
  if (start !== undefined) {
    // Most of the history goes first, so that the source's writes need not queue up meanwhile.
    copy.beginHistory()
    copy.addHistory(reader.archive(start, copied))
    await copy.written()
  }
  const replicated = source.replicated()
  const { offset } = replicated.state
  const stop = source.copyTo(copy)
  try {
    if (start !== undefined)
      for (const rest of [reader.archive(copied, offset), reader.receipts(offset)]) copy.addHistory(rest)
    copy.addState(source.engine, replicated, replicated.last.now)
    await copy.written()
    // Conditions need the target's index as soon as the source has ended.
    await target.eventHistory.untilIndexed()
    await copy.caughtUp()
    await source.endStore()
    await copy.written()
  } finally {
    stop()
  }
}

/** The earlier name of {@link moveStore}. */
export function copyStore<D extends Definition>(from: Store<D>, to: StoreOptions): Promise<Store<D>> {
  return moveStore(from, to)
}
