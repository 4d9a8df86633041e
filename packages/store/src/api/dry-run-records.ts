/** The part of a dry run that reads the history and the log. */
import { sleep } from '@quorate/base'
import type { StoreNode } from '../assembly/store-node.ts'
import { decodeStored, unknownEvent } from '../client/events/event-decoder.ts'
import { StoreError } from '../errors.ts'
import { offsetOfSnapshot } from '../node/replica/snapshot.ts'
import { isOnlyInLog, retained } from '../node/schema/stored-misfits.ts'
import { bytesPerTurn } from '../node/watch/earlier-state.ts'
import { isErasure } from '../protocol/history/erasure.ts'
import type { EventEntry } from '../protocol/history/history-entry.ts'
import type { Any } from '../schema/definition/any.ts'
import type { EventCatalog } from '../state-machine/events/event-catalog.ts'
import type { DryRun } from '../state-machine/migrations/dry-run.ts'
import type { Misfit } from '../state-machine/migrations/type-check.ts'
import { recordsInSnapshot } from './offline/snapshot-records.ts'

interface RejectedEvent {
  readonly offset: number
  readonly type: string
  readonly message: string
}

interface EventFindings {
  readonly checked: number
  readonly rejected: number
  readonly listed: readonly RejectedEvent[]
}

/** Checks the events of the permanent history, and those in the log that a start would check. */
export async function eventFindings(
  node: StoreNode<Any>,
  catalog: EventCatalog,
  { types }: DryRun,
  { until, maxListed, signal }: { until: number; maxListed: number; signal: AbortSignal | undefined },
): Promise<EventFindings | undefined> {
  const { historyStart, eventHistory, parts } = node
  const events = { checked: 0, rejected: 0, listed: [] as RejectedEvent[] }
  const listed = new Set<number>()
  const add = ({ offset, type, message }: RejectedEvent): void => {
    listed.add(offset)
    if (++events.rejected <= maxListed) events.listed.push({ offset, type, message })
  }
  const rejectionsIn = (
    records: Uint8Array,
    after: number,
    isWanted: (handler: Misfit['handler']) => boolean = () => true,
  ): RejectedEvent[] =>
    [...types.inRecords(records, after)].flatMap((misfit) =>
      misfit && isWanted(misfit.handler)
        ? [{ offset: misfit.offset!, type: misfit.handler.slot.name, message: misfit.message }]
        : [],
    )
  if (historyStart !== undefined) {
    for await (const page of (await eventHistory.export(signal)).events(historyStart, until)) {
      for (const event of page) {
        if (isErasure(event.record)) continue
        events.checked += 1
        const rejected =
          rejectionsIn(event.record, event.offset - 1)[0] ??
          rejectionOf(event, catalog, eventHistory.recordedNames)
        if (rejected !== undefined) add(rejected)
      }
      await sleep(parts.clock, 0, signal)
    }
  }
  const isInLog = (handler: Misfit['handler']): boolean =>
    isOnlyInLog(handler, node.replicated().history, historyStart !== undefined)
  if (types.records.some(isInLog)) {
    for await (const { records, after } of pacedLog(node, 0, until, signal)) {
      if (historyStart === undefined) catalog.scan(records, () => (events.checked += 1))
      for (const rejected of rejectionsIn(records, after, isInLog))
        if (!listed.has(rejected.offset)) add(rejected)
    }
  }
  return historyStart === undefined && events.rejected === 0 ? undefined : events
}

/** Why a start on this node's files would fail, in its latest snapshot or in the replay of the records after it. */
export async function replayProblem(
  node: StoreNode<Any>,
  run: DryRun,
  until: number,
  signal: AbortSignal | undefined,
): Promise<string | undefined> {
  for await (const records of replayed(node, until, signal)) {
    const problem = run.unreadable(records)
    if (problem !== undefined)
      return `${problem}; or take a snapshot on every node first, because only a replaced record needs that`
  }
  return undefined
}

async function* replayed(
  node: StoreNode<Any>,
  until: number,
  signal: AbortSignal | undefined,
): AsyncGenerator<Uint8Array, void, undefined> {
  let after = 0
  for await (const { contents } of node.parts.ordering.readSnapshots?.() ?? []) {
    const latest = await offsetOfSnapshot(contents)
    after = latest.offset
    try {
      for await (const records of recordsInSnapshot(latest.contents)) {
        yield records
        await sleep(node.parts.clock, 0, signal)
      }
    } finally {
      await latest.close()
    }
    break
  }
  for await (const { records } of pacedLog(node, after, until, signal)) yield records
}

async function* pacedLog(
  node: StoreNode<Any>,
  after: number,
  until: number,
  signal: AbortSignal | undefined,
): ReturnType<typeof retained> {
  let bytes = 0
  for await (const some of retained(node.records, { after, until })) {
    yield some
    if ((bytes += some.records.length) < bytesPerTurn) continue
    bytes = 0
    await sleep(node.parts.clock, 0, signal)
  }
}

function rejectionOf(
  event: EventEntry,
  catalog: EventCatalog,
  names: ReadonlyMap<string, string>,
): RejectedEvent | undefined {
  const { offset } = event
  try {
    const decoded = decodeStored(catalog, event)
    if (decoded === undefined) throw unknownEvent(catalog, event, names)
    const message = catalog.violationIn(decoded)
    return message === undefined ? undefined : { offset, type: decoded.type, message }
  } catch (error) {
    if (!(error instanceof StoreError)) throw error
    return { offset, type: error.details['type'] as string, message: error.message }
  }
}
