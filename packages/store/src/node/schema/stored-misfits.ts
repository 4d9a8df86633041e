import { type Clock, sleep } from '@quorate/base'
import { StoreError } from '../../errors.ts'
import type { Machine } from '../../state-machine/machine.ts'
import { describeMisfit, type Misfit, type RecordCheck } from '../../state-machine/migrations/record-check.ts'
import { definitionChanged, type RecordedSchema } from '../../state-machine/migrations/recorded-schema.ts'
import type { HistoryExport } from '../events/history-export.ts'
import type { Replica } from '../replica/replica.ts'
import { type PastRecords, readRecords, type RecordSource } from '../watch/read-records.ts'
import { timeSlice } from '../time-slice.ts'

/** Where a node reads its stored events. */
export interface EventSource extends RecordSource {
  readonly replica: Pick<Replica, 'folded' | 'history'>
  readonly history: { readonly isOn: boolean; export(signal?: AbortSignal): Promise<HistoryExport> }
  readonly clock: Clock
}

/** A range of offsets. */
interface Range {
  readonly after: number
  readonly until: number
}

type Records = AsyncIterable<Pick<PastRecords, 'after' | 'records'>>

const recordsPerStep = 500
const backgroundPauseMs = 5

/**
 * The first misfit of each type among the events that this node still has, at the pace of background work.
 *
 * @param kind - of the parts that `check` has. A permanent history lacks the records of folds
 */
export function storedMisfits(
  source: EventSource,
  check: RecordCheck,
  range: Range,
  signal: AbortSignal,
  kind: 'event' | 'fold' = 'event',
): AsyncIterable<Misfit> {
  const records =
    source.history.isOn && kind === 'event'
      ? inHistory(source, check, range, signal)
      : retained(source, range)
  return misfitsIn(records, check, source.clock, backgroundPauseMs, signal)
}

/**
 * Lets the stored events decide about the changes of `next` that the types alone would refuse. Those are the events of the permanent
 * history, or else of a log that has every record: another node or an archive may replay what this log has compacted.
 *
 * @throws STORE_DEFINITION_CHANGED, what reading the events throws, the signal's reason
 */
export async function assertEventsFit(
  source: EventSource,
  next: Pick<Machine, 'schema' | 'outline'>,
  stored: RecordedSchema,
  signal: AbortSignal | undefined,
): Promise<void> {
  const check = next.schema.packed.changedEvents(stored)
  if (check === undefined) return
  const { replica, history, clock } = source
  const range = { after: 0, until: replica.folded.state.offset }
  const parts = Array.from(check.typeIds, (id) => next.outline[id]!)
  const assertFit = async (records: Records): Promise<void> => {
    for await (const misfit of misfitsIn(records, check, clock, 0, signal)) {
      const problems = next.schema.packed.eventProblems(stored)
      throw definitionChanged([describeMisfit(misfit), ...problems])
    }
  }
  try {
    if (!history.isOn) return await assertFit(readRecords(source, { ...range, end: range.until }))
    await assertFit(inHistory(source, check, range, signal))
    // Until a purge, a replay runs the `changes` of an erased event.
    if (
      replica.history?.erasure?.unpurgedSinceMs &&
      parts.some((part) => part.kind === 'event' && part.changes)
    )
      await assertFit(retained(source, range))
  } catch (error) {
    if (!isGone(error)) throw error
    const reason = `this node lacks the events up to offset ${String(error.details['offset'])}, so it cannot tell whether they fit`
    throw definitionChanged([...next.schema.packed.eventProblems(stored), reason])
  }
}

async function* misfitsIn(
  stored: Records,
  check: RecordCheck,
  clock: Clock,
  pauseMs: number,
  signal: AbortSignal | undefined,
): AsyncGenerator<Misfit, void, undefined> {
  let hasRoom = timeSlice(clock, recordsPerStep)
  for await (const { records, after } of stored) {
    for (const misfit of check.check(records, after)) {
      if (misfit !== undefined) {
        check.typeIds.delete(misfit.id)
        yield misfit
      }
      if (check.typeIds.size === 0) return
      if (hasRoom()) continue
      await sleep(clock, pauseMs, signal)
      hasRoom = timeSlice(clock, recordsPerStep)
    }
  }
}

async function* inHistory(
  { history, replica }: EventSource,
  check: RecordCheck,
  { after, until }: Range,
  signal: AbortSignal | undefined,
): Records {
  const query = [{ tags: [], typeIds: [...check.typeIds] }]
  const stored = await history.export(signal)
  for await (const page of stored.events(Math.max(after, replica.history!.start), until, query))
    for (const { record, offset } of page) yield { records: record, after: offset - 1 }
}

/** The records that the log still has. */
export async function* retained(source: RecordSource, { after, until }: Range): Records {
  while (after < until) {
    try {
      return yield* readRecords(source, { after, until, end: until })
    } catch (error) {
      if (!isGone(error)) throw error
      after = error.details['offset'] as number
    }
  }
}

function isGone(error: unknown): error is StoreError {
  return error instanceof StoreError && error.code === 'STORE_HISTORY_GONE'
}
