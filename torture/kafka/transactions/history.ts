/** A transaction as its producer saw it. The values of its records are `WRITER.NUMBER.INDEX`. */
export interface Transaction {
  readonly writer: string
  /** Increases for each writer. It is also the offset that the transaction commits for the writer's group. */
  readonly number: number
  readonly size: number
  /**
   * `aborted`: no commit was requested while the producer was the current one. `unknown`: a commit was requested and not
   * acknowledged, whatever the error; the transaction may then be visible or not, but only as a whole.
   */
  outcome: 'committed' | 'aborted' | 'unknown'
}

/** The committed offset of a writer's group, read when all of its transactions below `before` had ended. */
export interface OffsetRead {
  readonly writer: string
  readonly before: number
  readonly offset: number
}

interface PartitionEnd {
  readonly partition: string
  readonly lastStableOffset: number
  readonly highWatermark: number
}

/** What the clients were told. Every read is `read_committed`. */
export interface History {
  readonly transactions: readonly Transaction[]
  readonly offsetReads: readonly OffsetRead[]
  /** What the group's members received during the faults, with repeats. */
  readonly consumed: readonly string[]
  /** The writers' topics after the last fault. */
  readonly log: readonly string[]
  /** The topic to which the members copy `log` in transactions. */
  readonly copies: readonly string[]
  /** Read when every transaction should have ended or timed out. */
  readonly ends: readonly PartitionEnd[]
}

export function valuesOf({ writer, number, size }: Transaction): string[] {
  return Array.from({ length: size }, (_, index) => `${writer}.${number}.${index}`)
}

/** @returns the violations */
export function checkTransactions(history: History): string[] {
  const stuck = history.ends.filter((end) => end.lastStableOffset < end.highWatermark)
  // The reads stop at a stuck offset, so everything after it would count as lost.
  if (stuck.length > 0)
    return stuck.map(
      (end) =>
        `stuck last stable offset: ${end.partition} is at ${end.lastStableOffset} of ${end.highWatermark}`,
    )
  return [...checkAtomicity(history), ...checkOffsets(history), ...checkCopies(history)]
}

function* checkAtomicity({ transactions, consumed, log }: History): Generator<string> {
  const [stored, received] = [new Set(log), new Set(consumed)]
  for (const transaction of transactions) {
    const { writer, number, size, outcome } = transaction
    const values = valuesOf(transaction)
    const visible = values.filter((value) => stored.has(value)).length
    const wasRead = visible > 0 || values.some((value) => received.has(value))
    const name = `${writer}.${number} (${outcome}) has ${visible} of ${size} records in the log`
    if (outcome === 'aborted' && wasRead) yield `aborted read: ${name}`
    else if (visible > 0 && visible < size) yield `torn transaction: ${name}`
    else if (visible === 0 && outcome === 'committed') yield `lost write: ${name}`
    else if (visible === 0 && wasRead) yield `aborted read: ${name}, but was consumed`
  }
  const sent = new Set(transactions.flatMap(valuesOf))
  for (const value of new Set([...log, ...consumed])) if (!sent.has(value)) yield `unknown record: ${value}`
  for (const value of repeatsOf(log)) yield `duplicate: ${value} in the log`
}

/** The offset is part of the transaction, so it is that of the last visible one. */
function* checkOffsets({ transactions, offsetReads, log }: History): Generator<string> {
  const stored = new Set(log)
  const visible = transactions.filter((transaction) => valuesOf(transaction).some((one) => stored.has(one)))
  for (const { writer, before, offset } of offsetReads) {
    const expected = visible.findLast((one) => one.writer === writer && one.number < before)?.number ?? -1
    if (offset !== expected)
      yield `torn transaction: the offset of ${writer} was ${offset} before ${before}, but ${expected} was committed last`
  }
}

function* checkCopies({ log, copies }: History): Generator<string> {
  const [stored, copied] = [new Set(log), new Set(copies)]
  for (const value of stored) if (!copied.has(value)) yield `lost write: ${value} was not copied`
  for (const value of copied) if (!stored.has(value)) yield `aborted read: ${value} was copied`
  for (const value of repeatsOf(copies)) yield `duplicate: ${value} in the copies`
}

function repeatsOf(values: readonly string[]): string[] {
  const seen = new Set<string>()
  return values.filter((value) => seen.size === seen.add(value).size)
}
