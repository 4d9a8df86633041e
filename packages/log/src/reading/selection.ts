import { inspect } from 'node:util'
import { nextOffset } from '@quorate/base'
import type { Batch, Offset } from '@quorate/base'
import { onlyOptions } from '@quorate/base/internal'
import { callOptions } from '../call-options.ts'
import { LogError } from '../errors.ts'
import type { Tail } from '../storage/tail.ts'

/** Payload bytes that a read returns at most by default. */
export const defaultMaxReadBytes = 1024 * 1024

/** The byte limit of a read. `Infinity` lifts it. @throws TypeError */
export function maxBytesOf(options: { readonly maxBytes?: number } | undefined): number {
  onlyOptions('read', options, callOptions.read)
  const maxBytes: unknown = options?.maxBytes ?? defaultMaxReadBytes
  if (typeof maxBytes === 'number' && maxBytes >= 0) return maxBytes
  throw new TypeError(`read: maxBytes must be a number of at least 0, not ${inspect(maxBytes)}`)
}

/** The batches that one read returns: whole ones, from the one that holds `from`, to the byte limit or the end. */
export class BatchSelection {
  readonly batches: Batch[] = []
  readonly #endOffset: Offset
  readonly #maxBytes: number
  #nextOffset: Offset
  #bytes = 0

  constructor(from: Offset, endOffset: Offset, maxBytes: number) {
    this.#nextOffset = from
    this.#endOffset = endOffset
    this.#maxBytes = maxBytes
  }

  /** The offset that the selection lacks next. */
  get nextOffset(): Offset {
    return this.#nextOffset
  }

  /** Payload bytes taken so far. */
  get bytes(): number {
    return this.#bytes
  }

  /** Takes what fits of `batches`, which follow those of the call before. @returns whether there is room for more */
  take(batches: readonly Batch[]): boolean {
    for (const batch of batches) {
      const next = nextOffset(batch)
      if (next <= this.#nextOffset) continue
      const bytes = this.#bytes + batch.payload.byteLength
      if (this.batches.length > 0 && bytes > this.#maxBytes) return false
      this.#bytes = bytes
      this.batches.push(batch)
      this.#nextOffset = next
      if (next >= this.#endOffset) return false
    }
    return true
  }
}

/** Makes sure that a log which ends with `tail` can be read at `from`. @throws LOG_OFFSET_OUT_OF_RANGE */
export function checkReadable(tail: Tail, from: Offset): void {
  const { startOffset, endOffset } = tail
  if (Number.isInteger(from) && from >= startOffset && from <= endOffset) return
  throw new LogError(
    'LOG_OFFSET_OUT_OF_RANGE',
    `cannot read at ${from}: the log ranges from ${startOffset} to ${endOffset}`,
    { offset: from, startOffset, endOffset },
  )
}
