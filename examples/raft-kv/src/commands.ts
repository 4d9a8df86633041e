import { type Batch, isControlBatch, type Offset } from '@quorate/raft'

/** A value, and the offset of the write that set it. */
export type Entry = readonly [value: string, revision: Offset]

/** A write to one key, as stored in the log. Without `value` and `increments` it deletes the key. */
export interface Command {
  readonly key: string
  readonly value?: string
  /** Adds 1 to the value. Anything but a number counts as 0. */
  readonly increments?: true
  /** The revision that the key must have; `null` if it must be absent. */
  readonly expected?: Offset | null
}

/** What a command has done. It is empty for an ordinary write. */
export interface Result {
  /** The key's actual revision, if the condition failed. */
  readonly conflict?: Offset | null
  /** The value after an increment. */
  readonly value?: string
}

/** The state, in memory or on disk. */
export interface Entries {
  get(key: string): Entry | undefined | Promise<Entry | undefined>
}

/** The result of a command is kept for at least this many offsets. */
const resultSlots = 100_000

/** The commands in `batches`, with their offsets. */
export function commandsIn(batches: readonly Batch[]): (readonly [Command, Offset])[] {
  return batches
    .filter((batch) => !isControlBatch(batch))
    .map(({ payload, baseOffset }) => [JSON.parse(new TextDecoder().decode(payload)) as Command, baseOffset])
}

/**
 * The entries that a command sets or deletes, given the `current` one of its key.
 *
 * A repeated proposal is not applied again, and gets only the offset of the first. Results are therefore stored by offset, as
 * entries, so that every later leader has them.
 */
export function changesOf(
  { key, value, increments, expected }: Command,
  offset: Offset,
  current: Entry | undefined,
): (readonly [string, Entry | undefined])[] {
  const stored = (result: Result) => [resultKey(offset), [JSON.stringify(result), offset]] as const
  const [before, revision = null] = current ?? []
  if (expected !== undefined && expected !== revision) return [stored({ conflict: revision })]
  if (increments !== true) return [[key, value === undefined ? undefined : [value, offset]]]
  const count = String((Number(before) || 0) + 1)
  return [[key, [count, offset]], stored({ value: count })]
}

/** The result of the applied command at `offset`; `undefined` if a later one has taken its slot. */
export async function resultAt(entries: Entries, offset: Offset): Promise<Result | undefined> {
  const [result = '', storedAt = -1] = (await entries.get(resultKey(offset))) ?? []
  if (storedAt > offset) return undefined
  return storedAt === offset ? (JSON.parse(result) as Result) : {}
}

/** No key of a client has a `#`. */
function resultKey(offset: Offset): string {
  return `#${offset % resultSlots}`
}
