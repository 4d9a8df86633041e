import type { Definition } from '../../schema/definition/parts.ts'
import type { Engine } from '../../state-machine/engine.ts'
import type { PastRecord } from './history.ts'
import { gone, readRecords, type RecordSource } from './read-records.ts'

/** See `Store.history`. @param end - the offset of the image */
export async function* readHistory<D extends Definition>(
  source: RecordSource & { readonly engine: Engine<D>; readonly newestErased: () => number },
  end: number,
  {
    after,
    until,
    signal,
  }: { readonly after: number; readonly until: number; readonly signal: AbortSignal | undefined },
): AsyncGenerator<PastRecord<D>, void, undefined> {
  for (const offset of [after, until])
    if (!(offset >= 0)) throw new TypeError(`history: ${String(offset)} is not an offset`)
  const range = { after: Math.floor(after), until: Math.floor(Math.min(until, end)), end }
  for await (const past of readRecords(source, range)) {
    let offset = past.after
    for (const record of source.engine.everyRecord(past.records)) {
      if (signal?.aborted) return
      // The log has the erased events until a purge, so the records up to them count as compacted.
      if (offset < source.newestErased()) throw gone(source.newestErased())
      offset += 1
      if (record !== undefined) yield { offset, timeMs: past.now, record }
    }
  }
}
