import { type Clock, type Logger, sleep } from '@quorate/base'
import { StoreError } from '../../errors.ts'
import { recordedSchemaId } from '../../protocol/announcements.ts'
import type { Machine } from '../../state-machine/machine.ts'
import type { HistoryExport } from '../events/history-export.ts'
import type { Replica } from '../replica/replica.ts'
import { type PastRecords, readRecords, type RecordSource } from '../watch/read-records.ts'

/** Dependencies of {@link checkPackedEvents}. */
export interface PackedEventsOptions extends RecordSource {
  readonly engine: RecordSource['engine'] & Pick<Machine, 'schema'>
  readonly replica: Pick<Replica, 'folded' | 'history'>
  readonly history: { readonly isOn: boolean; export(signal: AbortSignal): Promise<HistoryExport> }
  readonly clock: Clock
  readonly logger: Logger
}

const recordsPerStep = 500
const pauseMs = 5

/**
 * Warns of stored events whose packed values contradict the definition, where the recorded types cannot rule that out. The
 * leader's next write records its types, so later terms read nothing. It never rejects.
 */
export async function checkPackedEvents(options: PackedEventsOptions, signal: AbortSignal): Promise<void> {
  const { engine, replica, clock, logger } = options
  const {
    state: { offset },
    memberSchemas,
  } = replica.folded
  const code = 'STORE_RULE_VIOLATED'
  try {
    const unproven = engine.schema.packed.unprovenRecords(memberSchemas.get(recordedSchemaId))
    if (unproven === undefined || offset === 0) return
    await sleep(clock, 0, signal)
    let count = 0
    for await (const { records, after } of storedRecords(options, [...unproven.typeIds], offset, signal)) {
      for (const warning of unproven.check(records, after)) {
        if (warning !== undefined) logger.warn({ code }, warning)
        if (unproven.typeIds.size === 0 || signal.aborted) return
        if (++count % recordsPerStep === 0) await sleep(clock, pauseMs, signal)
      }
    }
  } catch (error) {
    if (!signal.aborted)
      logger.warn({ code, err: error }, 'the leader could not check the packed values of the stored events')
  }
}

/** The events of these types in the permanent history, or else every record that the log still has. */
async function* storedRecords(
  options: PackedEventsOptions,
  typeIds: readonly string[],
  until: number,
  signal: AbortSignal,
): AsyncGenerator<Omit<PastRecords, 'now'>, void, undefined> {
  const { history, replica } = options
  if (history.isOn) {
    const stored = await history.export(signal)
    for await (const page of stored.events(replica.history!.start, until, [{ tags: [], typeIds }]))
      for (const { record, offset } of page) yield { records: record, after: offset - 1 }
    return
  }
  for (let after = 0; after < until;) {
    try {
      return yield* readRecords(options, { after, until, end: until })
    } catch (error) {
      if (!(error instanceof StoreError) || error.code !== 'STORE_HISTORY_GONE') throw error
      after = error.details['offset'] as number
    }
  }
}
