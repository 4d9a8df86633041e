/** The simulation's lists of marks, as a definition. */
import assert from 'node:assert/strict'
import { randomId } from '@quorate/base/internal'
import type { SeededRandom } from '@quorate/base/testing'
import { refuse } from '@quorate/store'
import { packValue, unpackValue } from '@quorate/store/internal'
import { drawText } from '@quorate/testkit'
import { z } from 'zod'
import { shardOf } from '../../../src/built-in/definition.ts'
import { type Effect, encodeEffects, encodeHead, headRow } from '../../../src/built-in/format.ts'
import { connectAs } from '../../../src/built-in/typed-client.ts'
import {
  type ConnectShardsOptions,
  defineShards,
  type ShardClient,
  shardCommand,
  shardQuery,
  shardTable,
  type ShardTableReader,
} from '../../../src/index.ts'

const marks = shardTable('marks', z.string(), { scope: 'shard' })
const lengths = shardTable('lengths', z.int())
export const keyAt = (index: number, mark: string): string => String(index).padStart(6, '0') + mark
const listOf = async (tx: { marks: ShardTableReader<z.ZodString> }) =>
  (await tx.marks.range()).map(([row, mark], index) => {
    // The server logs it, which fails the seed.
    assert(row === keyAt(index, mark) && tx.marks.get(row) === mark, 'a row differs from what was stored')
    return mark
  })

const procedures = {
  commands: {
    /** Whether it refuses depends on the state, so two attempts can differ. */
    append: shardCommand(
      { marks, lengths },
      { mark: z.string(), parity: z.int().optional() },
      (tx, input, { key }) => {
        const length = tx.lengths.get(key) ?? 0
        if (length % 2 === input.parity) return refuse('parity')
        tx.marks.set(keyAt(length, input.mark), input.mark)
        tx.lengths.set(key, length + 1)
        return length + 1
      },
    ),
    list: shardCommand({ marks }, {}, listOf),
  },
  queries: { list: shardQuery({ marks }, {}, listOf) },
}

export const listsIn = (shards: number) => defineShards({ name: 'lists', shards, ...procedures })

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
export function connectLists(
  options: ConnectShardsOptions,
  keys: readonly string[],
  random: SeededRandom,
  refusalShare: () => number,
): Omit<ShardClient<string, number, null, string[]>, 'shardCount'> {
  const client = connectAs(randomId(random), listsIn(keys.length), options)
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

/** The chunks of an export of this shard. */
export function chunksOf(shard: number, keys: readonly string[], list: readonly string[]): Uint8Array[] {
  const rows: Effect[] = [
    [headRow, encodeHead({ name: 'lists', shard, shards: keys.length, floorMs: 0 })],
    [`lengths/${keys[shard]}`, packValue(list.length)],
    ...list.map((mark, index): Effect => [`marks/${keyAt(index, mark)}`, packValue(mark)]),
  ]
  return rows.map((row) => new Uint8Array(encodeEffects([row])))
}
