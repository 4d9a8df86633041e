import { errorCode, isInstance } from '@quorate/base'
import type { Definition } from '../../schema/definition/parts.ts'
import type { Engine } from '../../state-machine/engine.ts'
import { levelPlace, temporaryPlace } from '../../event-index/level-place.ts'
import type { IndexPlace } from '../../event-index/storage.ts'
import { assertRetainsHistory } from '../../protocol/history/history-state.ts'
import type { Ordering } from '../../protocol/ordering.ts'
import type { Outline } from '../../schema/codecs/shape.ts'
import { StoreNode } from '../../node/store-node.ts'
import { processHeap } from './process-heap.ts'
import { openSingleNode } from './open-single-node.ts'
import { openMember } from './open-member.ts'
import type { ValidOptions } from './options.ts'

/** How far back subscribers can resume. */
const stepLimits = { maxSteps: 1_024, maxBytes: 16_777_216, maxStateBytes: 65_536 }
const maxBatchBytes = 1_048_576

/** Opens a node on `ordering`, and closes `ordering` with it. @param follow - replaces `ordering.follow` */
export async function openNode<D extends Definition>(
  engine: Engine<D>,
  ordering: Ordering,
  options: ValidOptions,
  follow?: Ordering['follow'],
): Promise<StoreNode<D>> {
  const { clock, random, logger, metrics, commandTimeoutMs, maxPendingCommands } = options
  const limits = {
    ...stepLimits,
    maxPendingCommands,
    maxImageBytes: options.maxImageBytes,
    heap: processHeap(),
    // A shared log may lower its limit while the store runs.
    get maxBatchBytes(): number {
      return ordering.maxBatchBytes ?? maxBatchBytes
    },
  }
  const ports = { clock, random, logger, ...(metrics === undefined ? {} : { metrics }) }
  const authorization = options.kind === 'member' ? options.authorization : undefined
  const store = new StoreNode<D>({
    engine,
    ordering,
    ...ports,
    commandTimeoutMs,
    auditIntervalMs: options.auditIntervalMs,
    limits,
    indexPlace: indexPlaceOf(options),
    wantsHistory: options.history !== undefined,
    ...(authorization && { authorization }),
  })
  try {
    if (options.history !== undefined) assertRetainsHistory(ordering)
    await store.open(follow)
    return store
  } catch (error) {
    await store.close()
    // A backend takes a snapshot that it cannot load for a damaged one.
    const cause = isInstance(error, Error) ? error.cause : undefined
    throw errorCode(cause) === 'STORE_DEFINITION_CHANGED' ? cause : error
  }
}

function indexPlaceOf(options: ValidOptions): IndexPlace | undefined {
  const path = options.kind === 'ordered' ? options.indexPath : options.path
  if (path !== undefined) return levelPlace(path)
  return options.kind === 'ordered' ? temporaryPlace() : undefined
}

/**
 * Waits for the migrations that `node` runs itself, and closes it if one fails. See `MigrationRunner.completed`. If it needs no
 * other node, it also waits until a requested history is on.
 */
export async function migrated<D extends Definition>(
  node: StoreNode<D>,
  expectsLeader: boolean,
): Promise<StoreNode<D>> {
  try {
    await node.migrated(expectsLeader)
    // The node keeps asking, and a call that needs the history gets the reason.
    if (expectsLeader && node.parts.wantsHistory === true)
      await node.eventHistory.untilOn().catch(() => undefined)
    return node
  } catch (error) {
    await node.close()
    throw error
  }
}

/** Opens the log backend. @throws what `openStore` throws */
export function openOrdering(options: ValidOptions, outline: Outline): Promise<Ordering> | Ordering {
  switch (options.kind) {
    case 'alone':
      return openSingleNode(options, outline)
    case 'member':
      return openMember(options, outline)
    case 'ordered':
      return options.log
  }
}
