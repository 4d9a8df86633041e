/**
 * Yields, longest first, every prefix of `name` that is in a sorted set, and a few that are not. The number of lookups does not
 * depend on the size of the set.
 *
 * @param lastBelow - returns the greatest member of the set that is less than a name
 */
export function* prefixes(
  name: string,
  lastBelow: (name: string) => string | undefined,
): Generator<string, void, undefined> {
  let prefix = name
  for (;;) {
    yield prefix
    const below = lastBelow(prefix)
    if (below === undefined) return
    // No longer prefix than the one they share can be in the set.
    let shared = 0
    while (shared < below.length && below[shared] === prefix[shared]) shared += 1
    prefix = prefix.slice(0, shared)
  }
}
