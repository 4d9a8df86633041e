import { assertInvariant } from '@quorate/base/internal'
import { StoreError } from '../../errors.ts'
import type { Ordering } from '../../protocol/ordering.ts'
import { splitRecords } from '../../schema/record.ts'
import type { Engine } from '../../state-machine/engine.ts'
import type { Milestone, Milestones } from './milestones.ts'
import { pastChanges, readFrom } from './past-changes.ts'

/** Where past records are read from. */
export interface RecordSource {
  readonly engine: Pick<Engine, 'countRecords'>
  readonly ordering: Pick<Ordering, 'read'>
  readonly milestones: Milestones
}

/** Encoded records that were committed together. */
export interface PastRecords {
  /** The offset before the first of them. */
  readonly after: number
  /** The offset after the last. */
  readonly until: number
  readonly now: number
  readonly records: Uint8Array
}

/**
 * Reads the records after offset `after` up to offset `until`, which is applied.
 *
 * @throws STORE_HISTORY_GONE, whose `details.offset` is `end` if the log has no records at all
 */
export async function* readRecords(
  { engine, ordering, milestones }: RecordSource,
  { after, until, end }: { readonly after: number; readonly until: number; readonly end: number },
): AsyncGenerator<PastRecords, void, undefined> {
  let reached = after
  let start = milestones.known(reached)
  let verified: Milestone | undefined
  while (reached < until) {
    let offset = start?.offset ?? 0
    for await (const change of start ? pastChanges(readFrom(ordering, start.position), start.previous) : []) {
      if (change.replaces) break
      const first = offset
      // Counting records costs a fraction of decoding them, and up to a milestone's interval is skipped.
      offset += engine.countRecords(change.records)
      if (offset <= reached) continue
      const [wanted] = offset > until ? splitRecords(change.records, until - first) : [change.records]
      yield {
        after: reached,
        until: Math.min(offset, until),
        now: change.now,
        records: splitRecords(wanted, reached - first)[1],
      }
      reached = offset
      if (reached >= until) return
    }
    // The log was compacted at the read position. The rest may or may not remain.
    start = await milestones.before(reached)
    if (start === undefined || start.offset > reached) throw gone(start?.offset ?? end)
    assertInvariant(start !== verified, 'applied records are readable until they are compacted')
    verified = start
  }
}

/** STORE_HISTORY_GONE */
export function gone(offset: number): StoreError {
  const message = `the requested records have been compacted; history is available after offset ${offset}`
  return new StoreError('STORE_HISTORY_GONE', message, { offset })
}
