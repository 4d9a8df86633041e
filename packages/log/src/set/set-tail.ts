import type { Offset } from '@quorate/base'
import { z } from 'zod'
import { LogError } from '../errors.ts'
import type { Engine } from '../engine.ts'
import { parse } from '../options.ts'
import type { Extent } from '../storage/extent.ts'
import { extentsOf } from '../storage/log-state.ts'
import { ExtentReader } from '../volume/extent-reader.ts'
import type { StoredLog } from '../volume/stored-log.ts'
import type { SetBatch, SetTailOptions } from './log-set.ts'

const parallelReads = 16

const schema = z.strictObject({
  after: z.int().min(0).default(0),
  until: z.int().min(0).default(Infinity),
  signal: z.instanceof(AbortSignal).optional(),
})

/** `LogSet.tail`. It ends when `closed` aborts. @throws TypeError */
export function tailOfSet(
  engine: Engine,
  closed: AbortSignal,
  options: SetTailOptions = {},
): AsyncIterable<SetBatch> {
  const { after, until, signal } = parse(schema, options)
  return follow(engine, after, until, signal === undefined ? closed : AbortSignal.any([closed, signal]))
}

async function* follow(
  engine: Engine,
  after: number,
  until: number,
  signal: AbortSignal,
): AsyncGenerator<SetBatch> {
  if (after > engine.position) {
    const message = `cannot tail after position ${after}: the set ends at position ${engine.position}`
    throw new LogError('LOG_OFFSET_OUT_OF_RANGE', message, { after, position: engine.position })
  }
  const cursor = new Cursor(engine, after, until)
  let wake: (() => void) | undefined
  const notify = (): void => wake?.()
  const watcher = {
    written({ logs }: { readonly logs: Iterable<StoredLog> }): void {
      for (const log of logs) cursor.candidates.add(log)
      notify()
    },
    failed: notify,
  }
  engine.watchers.add(watcher)
  signal.addEventListener('abort', notify)
  const isOver = (): boolean => signal.aborted
  try {
    while (!isOver() && cursor.position < until) {
      if (cursor.candidates.size === 0) {
        if (engine.position >= until) return
        if (engine.writer.failure !== undefined) throw engine.writer.failure
        await new Promise<void>((resolve) => {
          wake = resolve
        })
        continue
      }
      const batches = await cursor.next().catch((error: unknown) => {
        if (isOver()) return []
        throw error
      })
      for (const batch of batches) {
        if (isOver() || batch.position > until) return
        yield batch
      }
    }
  } finally {
    engine.watchers.delete(watcher)
    signal.removeEventListener('abort', notify)
  }
}

/** An extent with batches after the cursor. */
interface Unread {
  readonly log: StoredLog
  readonly extent: Extent
}

/**
 * Restores write order one storage segment at a time. Keys are ordered by log within a segment, but every batch of a
 * segment was written before every batch of the next.
 */
class Cursor {
  /** The logs that may have batches after the position. */
  readonly candidates: Set<StoredLog>
  readonly #engine: Engine
  readonly #until: number
  #position: number
  /** How far the extents of the current segment were read, so that an extent that grows is not read from its start again. */
  readonly #readTo = new Map<StoredLog, { readonly run: number; readonly offset: Offset }>()
  #origin = -1
  /** The segment of the batch at the position, once a read has shown it. Later segments are wholly unread. */
  #readOrigin = Infinity

  constructor(engine: Engine, position: number, until: number) {
    this.#engine = engine
    this.#until = until
    this.#position = position
    this.candidates = new Set(engine.volume.logs.values())
  }

  /** Every batch up to here was read, no longer exists, or comes after `until`. */
  get position(): number {
    return this.#position
  }

  /** The unread batches of the oldest segment that has any, in write order. */
  async next(): Promise<SetBatch[]> {
    const unread = this.#oldestUnread()
    const revisions = new Map(unread.map(({ log }) => [log, log.revision]))
    const found: SetBatch[][] = []
    try {
      for (let index = 0; index < unread.length; index += parallelReads)
        found.push(
          ...(await Promise.all(unread.slice(index, index + parallelReads).map((one) => this.#read(one)))),
        )
    } catch (error) {
      if (error instanceof LogError && error.code === 'LOG_CORRUPT') await this.#engine.catchUp()
      // Space reclamation may have deleted chunks that were moved or dropped meanwhile.
      if (unread.some(({ log }) => log.revision !== revisions.get(log))) return []
      throw error
    }
    for (const { log, extent } of unread) this.#readTo.set(log, { run: extent.run, offset: extent.to })
    if (unread.length > 0) this.#readOrigin = this.#origin
    const batches = found.flat().toSorted((a, b) => a.position - b.position)
    // The last stored batch of an extent may no longer be part of its log.
    this.#position = unread.reduce((max, { extent }) => Math.max(max, extent.lastSequence), this.#position)
    return batches
  }

  #oldestUnread(): Unread[] {
    let unread: Unread[] = []
    let origin = Infinity
    for (const log of this.candidates) {
      const exists = this.#engine.volume.logs.get(log.name) === log
      const extents = exists
        ? extentsOf(log.state).filter((extent) => extent.lastSequence > this.#position)
        : []
      if (extents.length === 0) this.candidates.delete(log)
      for (const extent of extents) {
        if (extent.origin < origin) [unread, origin] = [[], extent.origin]
        if (extent.origin === origin) unread.push({ log, extent })
      }
    }
    if (unread.length > 0 && origin !== this.#origin) {
      this.#readTo.clear()
      this.#origin = origin
    }
    return unread
  }

  async #read({ log, extent }: Unread): Promise<SetBatch[]> {
    const known = this.#readTo.get(log)
    const continues = known?.run === extent.run
    const from = continues ? Math.max(known.offset, extent.from) : extent.from
    const after = continues || extent.origin > this.#readOrigin ? 0 : this.#position
    const reader = new ExtentReader(this.#engine.volume, log.id)
    const found: SetBatch[] = []
    for (const { batches, sequence } of await reader.between(extent, from, after, this.#until))
      for (const [index, batch] of batches.entries())
        if (sequence + index > this.#position)
          found.push({ name: log.name, batch, position: sequence + index })
    return found
  }
}
