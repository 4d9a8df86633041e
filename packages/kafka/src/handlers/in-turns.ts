import { afterOthers } from '@quorate/base/internal'

const itemsPerTurn = 1_000

/** Like `Promise.all` over `map`, but other connections get a turn in between. A request can have 100,000 items. */
export async function mapInTurns<Item, Result>(
  items: Iterable<Item>,
  map: (item: Item) => Promise<Result>,
): Promise<Result[]> {
  const all = [...items]
  const results: Result[] = []
  for (let from = 0; from < all.length; from += itemsPerTurn) {
    if (from > 0) await afterOthers()
    results.push(...(await Promise.all(all.slice(from, from + itemsPerTurn).map((item) => map(item)))))
  }
  return results
}
