import { nextOffset } from '@quorate/base'
import type { Batch, Offset, RaftLog } from '@quorate/base'
import { z } from 'zod'
import { LogError } from '../errors.ts'
import type { TailOptions } from '../log.ts'
import { parse } from '../options.ts'
import type { LogChanges } from './log-changes.ts'
import { defaultMaxReadBytes } from './selection.ts'
import type { ReadBatches } from './shared-reads.ts'

const schema = z.strictObject({
  from: z.int().min(0).optional(),
  maxBytes: z.int().min(0).default(defaultMaxReadBytes),
  onTruncate: z
    .custom<(endOffset: Offset) => void>((value) => typeof value === 'function', 'must be a function')
    .default(() => throwTruncated),
  signal: z.instanceof(AbortSignal).optional(),
})

type ReadableLog = Pick<RaftLog, 'startOffset' | 'endOffset' | 'read'>

/** `Log.tail`, for any log that reports its `changes`. @throws TypeError for invalid options */
export function tailOf(
  log: ReadableLog,
  changes: LogChanges,
  options: TailOptions = {},
  read: ReadBatches = (from, maxBytes) => log.read(from, { maxBytes }),
): AsyncGenerator<Batch, void, undefined> {
  return follow(log, changes, read, parse(schema, options))
}

async function* follow(
  log: ReadableLog,
  changes: LogChanges,
  read: ReadBatches,
  { from, maxBytes, onTruncate, signal }: z.output<typeof schema>,
): AsyncGenerator<Batch, void, undefined> {
  const watch = changes.watch()
  const over = (): boolean => signal?.aborted === true || changes.writer === 'closed'
  const overtaken = (end: Offset): boolean => over() || watch.lowestCut < end
  try {
    let position = from ?? log.startOffset
    while (!over()) {
      const cut = watch.takeLowestCut()
      if (cut < position) {
        position = cut
        onTruncate(cut)
        continue
      }
      if (position === log.endOffset) {
        if (typeof changes.writer === 'object') throw changes.writer.failure
        await watch.changed(signal)
        continue
      }
      let batches: readonly Batch[]
      try {
        batches = await read(position, maxBytes)
      } catch (error) {
        // A log that is closed, or truncated below `position`, during the read need not have what was asked for.
        if (overtaken(position)) continue
        throw error
      }
      for (const batch of batches) {
        // While the consumer was busy the rest of what was read may have been truncated or dropped.
        if (overtaken(nextOffset(batch)) || position < log.startOffset) break
        position = nextOffset(batch)
        yield batch
      }
    }
  } finally {
    watch.unwatch()
  }
}

function throwTruncated(endOffset: Offset): never {
  const message = `the log was truncated at ${endOffset}, below what this tail has yielded: undo the effects from there on`
  throw new LogError('LOG_TRUNCATED', message, { endOffset })
}
