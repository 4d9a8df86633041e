/** An event, in terms that all versions share. */
export interface Entry {
  readonly offset: number
  readonly type: string
  readonly id: number
  readonly account: number
  readonly cents: number
}

/** A query with at most one tag. */
export interface Filter {
  readonly tags?: readonly [string]
  readonly types?: readonly string[]
}

/** What the processes reported. */
export interface Observations {
  /** `after` and `filter` are its condition. `isAfterPromotion`: the call began after it. */
  readonly writes: (Entry & { after?: number; filter?: Filter; isAfterPromotion: boolean })[]
  /** Each read began after the first `writes` writes were acknowledged. */
  readonly reads: { filter: Filter; offsets: readonly number[]; writes: number }[]
  readonly subscribers: { readonly filter: Filter; entries: Entry[] }[]
}

/** An advanced store continues far above this offset. */
const advancedOffset = 1e12

/** The sum of the entries of `account`. */
export function balanceOf(entries: readonly Entry[], account: number): number {
  return entries.reduce((sum, entry) => sum + (entry.account === account ? signed(entry) : 0), 0)
}

/** Compares what the processes saw with the final `history`. */
export function judge(
  history: readonly Entry[],
  { writes, reads, subscribers }: Observations,
  hasPromotion: boolean,
) {
  const violations: string[] = []
  const keptUntil = hasPromotion
    ? (history.findLast(({ offset }) => offset < advancedOffset)?.offset ?? 0)
    : Infinity
  const isLost = (offset: number): boolean => offset > keptUntil && offset < advancedOffset
  const streams = new Map<string, number[]>()
  const streamOf = (filter: Filter): number[] => {
    const key = JSON.stringify(filter)
    if (!streams.has(key))
      streams.set(
        key,
        history.filter((entry) => matches(entry, filter)).map(({ offset }) => offset),
      )
    return streams.get(key)!
  }

  const [balances, offsets] = [new Map<number, number>(), new Map<number, number>()]
  for (const entry of history) {
    const balance = (balances.get(entry.account) ?? 0) + signed(entry)
    if (balance < 0) violations.push(`account ${entry.account} is overdrawn at offset ${entry.offset}`)
    if (offsets.has(entry.id)) violations.push(`write ${entry.id} is stored twice`)
    balances.set(entry.account, balance)
    offsets.set(entry.id, entry.offset)
  }
  /** The place of each acknowledged write in `writes`, by offset. */
  const acknowledged = new Map<number, number>()
  for (const [index, { id, offset, after = 0, filter, isAfterPromotion }] of writes.entries()) {
    if (isAfterPromotion && offset < advancedOffset) violations.push(`write ${id} reused offset ${offset}`)
    if (isLost(offset)) continue
    acknowledged.set(offset, index)
    if (offsets.get(id) !== offset) violations.push(`write ${id} is not at offset ${offset}`)
    if (filter && (isLost(after) || streamOf(filter).some((other) => other > after && other < offset)))
      violations.push(`the condition of write ${id} at offset ${offset} passed wrongly`)
  }
  for (const { filter, offsets: seen, writes: count } of reads) {
    const [stream, kept] = [streamOf(filter), seen.filter((offset) => !isLost(offset))]
    const lacksWrite = stream.slice(kept.length).some((offset) => (acknowledged.get(offset) ?? count) < count)
    if (lacksWrite || kept.some((offset, index) => offset !== stream[index]))
      violations.push(`a read of ${JSON.stringify(filter)} gave ${seen.join()} of ${stream.join()}`)
  }
  for (const { filter, entries } of subscribers)
    if (
      entries.map(({ offset }) => offset).join() !== streamOf(filter).join() ||
      entries.some(({ id, offset }) => offsets.get(id) !== offset)
    )
      violations.push(`the subscriber of ${JSON.stringify(filter)} did not get each event once, in order`)
  return { violations, lost: writes.length - acknowledged.size }
}

function signed({ type, cents }: Entry): number {
  return type === 'Deposited' ? cents : -cents
}

function matches({ account, type }: Entry, { tags, types }: Filter): boolean {
  const own = [
    `account:${account}`,
    `branch:${account % 3}`,
    `customer:${account >> 1}`,
    `region:${account % 2}`,
  ]
  return (tags === undefined || own.includes(tags[0])) && (types?.includes(type) ?? true)
}
