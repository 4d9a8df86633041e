import { assertInvariant } from '@quorate/base'
import type { Definition } from '../../schema/definition/parts.ts'
import type { Engine } from '../../state-machine/engine.ts'
import { StoreError } from '../../errors.ts'
import type { Ordering } from '../../protocol/ordering.ts'
import type { PastRecord } from './history.ts'
import type { Milestone, Milestones } from './milestones.ts'
import { pastChanges, readFrom } from './past-changes.ts'

/** Where history is read from. */
export interface HistorySource<D extends Definition> {
  readonly engine: Engine<D>
  readonly ordering: Pick<Ordering, 'read'>
  readonly milestones: Milestones
  /** The offset of the image. */
  readonly end: number
}

/** The options of `Store.history`, with its defaults. */
export interface Wanted {
  readonly after: number
  readonly until: number
  readonly signal: AbortSignal | undefined
}

/** See `Store.history`. */
export async function* readHistory<D extends Definition>(
  { engine, ordering, milestones, end }: HistorySource<D>,
  { after, until, signal }: Wanted,
): AsyncGenerator<PastRecord<D>, void, undefined> {
  for (const offset of [after, until])
    if (!(offset >= 0)) throw new TypeError(`history: ${String(offset)} is not an offset`)
  const last = Math.min(until, end)
  if (after >= last) return
  let reached = after
  let start: Milestone | undefined
  for (;;) {
    const before = start
    start = await milestones.before(reached)
    if (start === undefined || start.offset > reached) throw gone(start?.offset ?? end)
    assertInvariant(start !== before, 'applied records are readable until they are compacted')
    let { offset } = start
    for await (const change of pastChanges(readFrom(ordering, start.position), start.previous)) {
      // Counting records costs a fraction of decoding them, and up to a milestone's interval is skipped.
      const skipped = offset < reached ? engine.countRecords(change.records) : Infinity
      if (offset + skipped <= reached) {
        offset += skipped
        continue
      }
      for (const record of engine.everyRecord(change.records)) {
        if (signal?.aborted) return
        offset += 1
        if (offset <= reached) continue
        reached = offset
        if (record !== undefined) yield { offset, timeMs: change.now, record }
        if (offset === last) return
      }
    }
    // The log was compacted at the read position. The rest may or may not remain.
  }
}

function gone(offset: number): StoreError {
  const message = `the requested records have been compacted; history is available after offset ${offset}`
  return new StoreError('STORE_HISTORY_GONE', message, { offset })
}
