import { type Clock, type Logger, sleep } from '@quorate/base'
import { StoreError } from '../../errors.ts'
import type { EventEntry } from '../../protocol/history/history-entry.ts'
import type { Misfit, Pass, TypeCheck } from '../../state-machine/migrations/type-check.ts'
import type { HistoryExport } from '../events/history-export.ts'
import type { Replica } from '../replica/replica.ts'
import { type PastRecords, readRecords, type RecordSource } from '../watch/read-records.ts'
import { timeSlice } from '../time-slice.ts'

/** Where a node reads its stored events. */
export interface EventSource extends RecordSource {
  readonly replica: Pick<Replica, 'folded' | 'history'>
  readonly history: { readonly isOn: boolean; export(signal?: AbortSignal): Promise<HistoryExport> }
  readonly clock: Clock
  readonly logger: Logger
}

/** A range of offsets. */
interface Range {
  readonly after: number
  readonly until: number
}

type Records = AsyncIterable<Pick<PastRecords, 'after' | 'records'>>

const valuesPerStep = 2000
const reportIntervalMs = 2000

/**
 * The first misfit among the present rows and values, and the events and folds that this node still has. It works in short steps,
 * and logs its progress.
 *
 * @throws what reading the events throws, the signal's reason
 */
export async function firstMisfit(
  source: EventSource,
  check: TypeCheck,
  signal: AbortSignal,
): Promise<Misfit | undefined> {
  const { clock, logger } = source
  const { state } = source.replica.folded
  let checked = 0
  let reportAtMs = clock.now()
  let hasRoom = timeSlice(clock, valuesPerStep)
  for await (const [pass, offset] of passesOf(source, check, signal)) {
    for (const misfit of pass) {
      if (misfit !== undefined) return misfit
      checked += 1
      if (hasRoom()) continue
      if (clock.now() >= reportAtMs) {
        reportAtMs = clock.now() + reportIntervalMs
        const where = offset === undefined ? 'in the rows' : `at offset ${offset} of ${state.offset}`
        logger.info(
          { checked, offset, until: state.offset },
          `checking the types of the stored values: ${checked} so far, ${where}`,
        )
      }
      await sleep(clock, 0, signal)
      hasRoom = timeSlice(clock, valuesPerStep)
    }
  }
  return undefined
}

/** The passes over all stored values, each with the offset that it follows if it reads records. */
async function* passesOf(
  source: EventSource,
  check: TypeCheck,
  signal: AbortSignal,
): AsyncGenerator<readonly [Pass, number?], void, undefined> {
  const { history, replica } = source
  const { state } = replica.folded
  yield [check.inState(state)]
  const events = check.records.filter(({ shape }) => shape.kind === 'event')
  if (history.isOn && events.length > 0) {
    const query = [{ tags: [], typeIds: events.map(({ slot }) => slot.ids.join('.')) }]
    for await (const page of (await history.export(signal)).events(
      replica.history!.start,
      state.offset,
      query,
    ))
      yield [inPage(check, page), page[0]!.offset - 1]
  }
  if (!check.records.some((handler) => isOnlyInLog(handler, replica.history, history.isOn))) return
  for await (const { records, after } of retained(source, { after: 0, until: state.offset }))
    yield [check.inRecords(records, after), after]
}

/** A history lacks the records of folds. Until a purge, it also lacks erased events whose `changes` a replay runs. */
export function isOnlyInLog(
  { shape }: Misfit['handler'],
  history: Replica['history'],
  isOn: boolean,
): boolean {
  return !isOn || shape.kind !== 'event' || (shape.changes && Boolean(history?.erasure?.unpurgedSinceMs))
}

function* inPage(check: TypeCheck, page: readonly EventEntry[]): Pass {
  for (const { record, offset } of page) yield* check.inRecords(record, offset - 1)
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
