/** The simulation's lists of marks, as a definition. */
import assert from 'node:assert/strict'
import type { SeededRandom } from '@quorate/base/testing'
import { refuse } from '@quorate/store'
import { packValue, unpackValue } from '@quorate/store/internal'
import { drawText } from '@quorate/testkit'
import { z } from 'zod'
import { shardOf } from '../../../src/built-in/definition.ts'
import {
  blockRow,
  emptyBounds,
  encodeBlock,
  encodeBounds,
  labelOf,
  logRow,
} from '../../../src/built-in/event-format.ts'
import { type Effect, encodeEffects, encodeHead, headRow } from '../../../src/built-in/format.ts'
import {
  defineShards,
  type ShardClient,
  shardCommand,
  shardEvent,
  shardQuery,
  shardTable,
  type ShardTableReader,
  type TypedShardClient,
} from '../../../src/index.ts'
import { nameOf } from '../marks.ts'

const marks = shardTable('marks', z.string(), { scope: 'shard' })
/** The length of the list, and the name of its last mark. */
const ends = shardTable('ends', z.tuple([z.int(), z.string()]))
/** With the name of the mark before it, a subscriber can tell that two of its events are from different histories. */
const Appended = shardEvent('Appended', z.tuple([z.int(), z.string(), z.string()]))
export type Appended = readonly [index: number, mark: string, previous: string]
export const keyAt = (index: number, mark: string): string => String(index).padStart(6, '0') + mark
const listOf = async (tx: { marks: ShardTableReader<z.ZodString> }) =>
  (await tx.marks.range()).map(([row, mark], index) => {
    // The server logs it, which fails the seed.
    assert(row === keyAt(index, mark) && tx.marks.get(row) === mark, 'a row differs from what was stored')
    return mark
  })

export function listsIn(shards: number, keepEventsMs: number | undefined) {
  const events = (keepEventsMs === undefined ? {} : { Appended }) as { Appended: typeof Appended }
  /** Whether it refuses depends on the state, so two attempts can differ. */
  const append = shardCommand(
    { marks, ends, ...events },
    { mark: z.string(), parity: z.int().optional() },
    (tx, { mark, parity }, { key }) => {
      const [length, previous] = tx.ends.get(key) ?? [0, '']
      if (keepEventsMs !== undefined) tx.Appended([length, mark, previous])
      if (length % 2 === parity) return refuse('parity')
      tx.marks.set(keyAt(length, mark), mark)
      tx.ends.set(key, [length + 1, nameOf(mark)])
      return length + 1
    },
  )
  return defineShards({
    name: 'lists',
    shards,
    commands: { append, list: shardCommand({ marks }, {}, listOf) },
    queries: {
      list: shardQuery({ marks }, {}, listOf),
      length: shardQuery({ ends }, {}, (tx, _, { key }) => tx.ends.get(key)?.[0] ?? 0),
    },
    events,
    ...(keepEventsMs !== undefined && { keepEventsMs }),
  })
}

export type ListsClient = TypedShardClient<ReturnType<typeof listsIn>>

/** Draws a key for each shard. Every group contains it, so half are short enough for several groups to fit a seed's small limits. */
export function drawKeys(random: SeededRandom, shardCount: number): string[] {
  return Array.from({ length: shardCount }, (_, shard) => {
    const maxBytes = random.pick([12, 1_024])
    for (;;) {
      const key = drawText(random, maxBytes)
      if (shardOf(key, shardCount) === shard) return key
    }
  })
}

/**
 * @param keys - of each shard's calls
 * @param refusalShare - of the writes that may be refused
 */
export function asPlainClient(
  client: ListsClient,
  keys: readonly string[],
  random: SeededRandom,
  refusalShare: () => number,
): Omit<ShardClient<string, number, null, string[]>, 'shardCount'> {
  return {
    ...client,
    write: ({ partitionId }, mark, how) =>
      client.execute.append(
        keys[partitionId]!,
        { mark, ...(random.chance(refusalShare()) && { parity: random.upTo(2) }) },
        how,
      ),
    read: ({ partitionId }, _, how) =>
      random.pick([client.read, client.execute]).list(keys[partitionId]!, {}, how),
    export: ({ partitionId }, how) => client.export(partitionId, how),
    import: ({ partitionId }, source, how) => client.import(partitionId, source, how),
  }
}

export function marksIn(rows: readonly Effect[]): string[] {
  return rows.flatMap(([row, value]) => (row.startsWith('marks/') ? (unpackValue(value!) as string) : []))
}

/** The chunks of an export of this shard. @param blockMark - of its one block, if it has events */
export function chunksOf(
  shard: number,
  keys: readonly string[],
  list: readonly string[],
  blockMark: number | undefined,
): Uint8Array[] {
  const names = ['', ...list.map(nameOf)]
  const events = list.map((mark, index): Effect => [
    labelOf('Appended', keys[shard]!),
    packValue([index, mark, names[index]]),
  ])
  const block = encodeBlock({ ...emptyBounds.oldest, previousMark: 0, mark: blockMark ?? 0 }, events)
  const log: Effect[] = [
    [logRow, encodeBounds({ ...emptyBounds, end: 1, mark: blockMark ?? 0, offset: block.length })],
    [blockRow(0), block],
  ]
  const rows: Effect[] = [
    [headRow, encodeHead({ name: 'lists', shard, shards: keys.length, floorMs: 0 })],
    ...(blockMark === undefined ? [] : log),
    [`ends/${keys[shard]}`, packValue([list.length, names.at(-1)])],
    ...list.map((mark, index): Effect => [`marks/${keyAt(index, mark)}`, packValue(mark)]),
  ]
  return rows.map((row) => new Uint8Array(encodeEffects([row])))
}
