import type { Clock } from '@quorate/base'
import { CopyPace, purgeLoss } from '../../event-index/copy-pace.ts'
import {
  type EventEntry,
  type ReceiptEntry,
  type HistoryEntry,
  sizeOf,
} from '../../protocol/history/history-entry.ts'
import { markOf } from '../../protocol/history/batch-history.ts'
import type { Rewrite } from '../../protocol/history/history-state.ts'
import type { PurgeStart } from '../../protocol/history/purge-state.ts'
import { afterPurge } from '../../protocol/history/purged-receipt.ts'
import type { TypeRegistry } from '../../protocol/history/type-registry.ts'
import type { EventCatalog } from '../../state-machine/events/event-catalog.ts'
import type { HistoryExport } from '../events/history-export.ts'
import type { MarkWriter } from './mark-writer.ts'
import { registryAfter, retagged, type RewritePlan } from './rewrite-plan.ts'

/** Dependencies of {@link copyHistory}. */
export interface CopyOptions {
  readonly catalog: EventCatalog
  readonly from: HistoryExport
  /** The registry of that generation. */
  readonly registry: TypeRegistry
  /** The last purge, if any. The receipts before it keep their hashes and outcomes. */
  readonly purge: PurgeStart | undefined
  /** The receipts up to this one have been copied. Terms on a shared log can be shorter than a copy of them all. */
  readonly lastReceipt: ReceiptEntry | undefined
  readonly marks: MarkWriter
  /** Called before each import. @throws to stop the rewrite */
  readonly onStep: () => Promise<void>
  /** The offset of the committed image. */
  readonly written: () => number
  readonly clock: Clock
}

/** Every node indexes an import in one turn of its event loop. */
const maxEntries = 256
const maxBytes = 131_072

/** Copies the rest of a rewrite that has begun, and switches to it. One import is in flight at a time. */
export async function copyHistory(
  rewrite: Rewrite,
  start: number,
  plan: RewritePlan,
  options: CopyOptions,
): Promise<void> {
  const { catalog, from, registry, purge, marks, onStep } = options
  const { offset } = rewrite
  // Queries wait for new tags, and none for a purge.
  const maxLoss = rewrite.plan === '' ? purgeLoss : 1
  const pace = new CopyPace({ ...options, maxLoss })
  const paced = async (entries: readonly HistoryEntry[], copied: number): Promise<void> => {
    await onStep()
    await marks.import(entries, copied)
    await pace.next(marks.signal)
  }
  for await (const page of from.events(Math.max(start, rewrite.copied), offset))
    for (const events of piecesOf(page.map((event) => retagged(event, plan, catalog))))
      await paced(events, events.at(-1)!.offset)
  for await (const receipts of receiptsAfter(
    options.lastReceipt,
    from.receipts(offset, options.lastReceipt?.offset),
  ))
    for (let first = 0; first < receipts.length; first += maxEntries)
      await paced(
        receipts.slice(first, first + maxEntries).map((receipt) => afterPurge(receipt, purge)),
        offset,
      )
  await marks.import(
    [{ offset, timeMs: 0, registry: registryAfter(registry, plan, offset).encode() }],
    offset,
  )
  await marks.append(markOf('switch'))
}

/** The receipts of one batch have the same offset and time. */
async function* receiptsAfter(
  last: ReceiptEntry | undefined,
  pages: AsyncIterable<readonly HistoryEntry[]>,
): AsyncGenerator<readonly HistoryEntry[], void, undefined> {
  let hasPassed = last === undefined
  const isNew = (receipt: HistoryEntry): boolean => {
    if (hasPassed || receipt.offset !== last!.offset || receipt.timeMs !== last!.timeMs) return true
    hasPassed = 'key' in receipt && Buffer.compare(receipt.key, last!.key) === 0
    return false
  }
  for await (const page of pages) yield page.filter(isNew)
}

function* piecesOf(events: readonly EventEntry[]): Generator<EventEntry[], void, undefined> {
  let first = 0
  let bytes = 0
  for (const [index, event] of events.entries()) {
    bytes += sizeOf(event)
    if (bytes < maxBytes && index + 1 - first < maxEntries && index + 1 < events.length) continue
    yield events.slice(first, index + 1)
    first = index + 1
    bytes = 0
  }
}
