/** The limit for one request to the controller. */
export const maxPartitionsInRequest = 1_000

/** Splits partitions into requests. */
export function* inRequests<Item>(items: readonly Item[]): Generator<Item[], void, undefined> {
  for (let from = 0; from < items.length; from += maxPartitionsInRequest)
    yield items.slice(from, from + maxPartitionsInRequest)
}
