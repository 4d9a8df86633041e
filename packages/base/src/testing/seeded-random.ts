/** A deterministic random number generator. */
export interface SeededRandom {
  /** Uniform in [0, 1). */
  (): number
  /** Uniform in [from, to). */
  between(from: number, to: number): number
  /** A whole number in [0, limit). */
  upTo(limit: number): number
  /** True with probability `share`. */
  chance(share: number): boolean
  /** One of `items`, which must not be empty. */
  pick<Item>(items: readonly Item[]): Item
  /** `items` in random order. */
  shuffled<Item>(items: readonly Item[]): Item[]
}

/**
 * Returns a deterministic generator: xoroshiro128+, by David Blackman and Sebastiano Vigna. A seed gives the same numbers in
 * every release.
 *
 * Give each independent component its own generator, so that changing one does not affect the others.
 */
export function seededRandom(seed: number): SeededRandom {
  // Two numbers of 64 bits, each as its high and its low half.
  let aHigh = -1
  let aLow = ~seed
  let bHigh = seed | 0
  let bLow = 0
  const next = (): number => {
    const sum = aLow + bLow
    const high = aHigh ^ bHigh
    const low = aLow ^ bLow
    const oldHigh = aHigh
    aHigh = (aHigh << 24) ^ (aLow >>> 8) ^ high ^ ((high << 16) | (low >>> 16))
    aLow = (aLow << 24) ^ (oldHigh >>> 8) ^ low ^ (low << 16)
    bHigh = (low << 5) ^ (high >>> 27)
    bLow = (high << 5) ^ (low >>> 27)
    return (sum >>> 0) / 2 ** 32
  }
  // Neighbouring seeds start with similar output, so discard the first numbers.
  for (let skipped = 0; skipped < 32; skipped += 1) next()
  const between = (from: number, to: number): number => from + next() * (to - from)
  const upTo = (limit: number): number => Math.floor(next() * limit)
  return Object.assign(next, {
    between,
    upTo,
    chance: (share: number): boolean => next() < share,
    pick: <Item>(items: readonly Item[]): Item => {
      if (items.length === 0) throw new RangeError('cannot pick from an empty array')
      return items[upTo(items.length)] as Item
    },
    shuffled: <Item>(items: readonly Item[]): Item[] =>
      items
        .map((item) => ({ item, rank: next() }))
        .toSorted((a, b) => a.rank - b.rank)
        .map(({ item }) => item),
  })
}
