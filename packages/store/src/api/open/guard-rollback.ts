import type { IndexedPoint } from '../../event-index/last-point.ts'
import { StoreCopy } from '../../node/replica/store-copy.ts'
import { SchemaGuard } from '../../node/schema/schema-guard.ts'
import type { StoreNode } from '../../assembly/store-node.ts'
import { finalBatch, readBatch } from '../../protocol/batch-codec.ts'
import type { Follower, Ordering } from '../../protocol/ordering.ts'
import { writeAdvanced } from './write-advanced.ts'

/**
 * Gives the follower of `node` a `RollbackGuard`. The evidence is an index that ends at a batch which the log lacks.
 *
 * @param indexed - reads the last point of the stored index
 * @param isTarget - the node is opened to be replaced by a copy
 */
export function guardRollback(
  follower: Follower,
  node: StoreNode<any>,
  indexed: () => Promise<IndexedPoint | undefined>,
  isTarget: boolean,
): Follower {
  const { ordering, clock, random, logger } = node.parts
  /** The last offset in the index, if the log lacks it. */
  let lostOffset = -1
  /** Follows the log for the copy in progress. */
  let copying: Follower | undefined

  const hasEvidence = (): boolean => lostOffset >= node.restoredAt

  async function inspect(): Promise<void> {
    const { history, purge, last } = node.replicated()
    const point = history && (await indexed())
    if (point === undefined || history?.phase !== 'complete' || point.historyId !== history.id) return
    if (point.position < (purge?.ready?.keptFrom ?? 0)) return
    if (last.id !== finalBatch && !(await hasBatch(ordering, point))) lostOffset = point.offset
  }

  async function advance(): Promise<void> {
    const before = node.replicated()
    // The jump would end an import of the history, and fill the target of a restore or a move.
    const isUnfinished = (before.history?.phase ?? 'complete') !== 'complete' || node.isPartlyRestored
    if (isUnfinished || (isTarget && before.state.offset === 0) || before.last.id === finalBatch) return
    // This definition writes the image again.
    new SchemaGuard(node.parts, () => before).verify()
    const target = {
      failed: ordering.failed,
      append: (bytes: Uint8Array) => ordering.append(bytes),
      follow: async (given: Follower) => void (copying = given),
      maxFrameBytes: ordering.maxFrameBytes,
      ...(ordering.maxBatchBytes !== undefined && { maxBatchBytes: ordering.maxBatchBytes }),
    }
    const copy = new StoreCopy({ ordering: target, clock, random, code: 'STORE_RESTORE_FAILED' })
    await copy.follow({ ...follower, apply: () => undefined })
    await writeAdvanced(copy, node, node.replicated(), lostOffset + 1).finally(() => (copying = undefined))
    const from = before.state.offset
    const to = node.restoredAt
    const why = lostOffset < 0 ? 'the database failed over' : `it lacks offset ${lostOffset} of the index`
    const message = `the log may have lost writes: ${why}. Offsets jump from ${from} to ${to}, so that none is used again`
    logger.warn({ code: 'STORE_LOG_ROLLED_BACK', from, to }, message)
  }

  return {
    ...follower,
    apply(batches) {
      follower.apply(batches)
      copying?.apply(batches)
    },
    leadership(leadership) {
      copying?.leadership(leadership)
      follower.leadership(leadership)
    },
    rollbackGuard: {
      inspect,
      advance,
      get hasEvidence() {
        return hasEvidence()
      },
    },
  }
}

async function hasBatch(ordering: Ordering, { position, id }: IndexedPoint): Promise<boolean> {
  for await (const [first] of ordering.read?.(position) ?? [])
    if (first !== undefined) return first.position === position && readBatch(first.bytes).id === id
  return false
}
