/** The reads that a restore has in flight. */
export const maxReads = 64
const maxBytes = 16_777_216

/** An item, and the read that was started for it. */
export interface Ahead<Item, Value> {
  readonly item: Item
  readonly read: Promise<Value> | undefined
}

/**
 * Yields `items` in order, with the reads of the following ones in flight: up to 64, and about 16 MiB by the size of the latest results.
 * A read that the caller never awaits cannot fail it.
 *
 * @param start - returns undefined for an item that needs no read
 */
export async function* readAhead<Item, Value extends { readonly bytes: number }>(
  items: AsyncIterable<Item> | Iterable<Item>,
  start: (item: Item) => Promise<Value> | undefined,
): AsyncGenerator<Ahead<Item, Value>, void, undefined> {
  const queue: Ahead<Item, Value>[] = []
  // The estimate rises at once and falls slowly, so that one small object among large ones does not open the window.
  let objectBytes = maxBytes / 4
  const measure = ({ bytes }: Value): void => void (objectBytes = Math.max(bytes, objectBytes * 0.75))
  for await (const item of items) {
    const read = start(item)
    read?.then(measure, () => undefined)
    queue.push({ item, read })
    while (queue.length > Math.min(maxReads, maxBytes / objectBytes)) yield queue.shift()!
  }
  yield* queue
}
