/** The simulation's lists of marks, as a definition. */
import { randomId } from '@quorate/base'
import type { SeededRandom } from '@quorate/base/testing'
import { refuse } from '@quorate/store'
import { packValue, unpackValue } from '@quorate/store/internal'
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

export const shardCount = 4
const marks = shardTable('marks', z.string(), { scope: 'shard' })
const lengths = shardTable('lengths', z.int(), { scope: 'shard' })
const keyAt = (index: number): string => String(index).padStart(6, '0')
const listOf = async (tx: { marks: ShardTableReader<z.ZodString> }) =>
  (await tx.marks.range()).map(([, mark]) => mark)

export const lists = defineShards({
  name: 'lists',
  shards: shardCount,
  commands: {
    /** Whether it refuses depends on the state, so two attempts can differ. */
    append: shardCommand(
      { marks, lengths },
      { mark: z.string(), parity: z.int().optional() },
      (tx, input) => {
        const length = tx.lengths.get('') ?? 0
        if (length % 2 === input.parity) return refuse('parity')
        tx.marks.set(keyAt(length), input.mark)
        tx.lengths.set('', length + 1)
        return length + 1
      },
    ),
    list: shardCommand({ marks }, {}, listOf),
  },
  queries: { list: shardQuery({ marks }, {}, listOf) },
})

const candidates = Array.from({ length: 50 }, (_, index) => `${index}`)
const keys = candidates.map((_, shard) => candidates.find((key) => shardOf(key, shardCount) === shard)!)

/** @param refusalShare - of the writes that may be refused */
export function connectLists(
  options: ConnectShardsOptions,
  random: SeededRandom,
  refusalShare: () => number,
): Omit<ShardClient<string, number, null, string[]>, 'shardCount'> {
  const client = connectAs(randomId(random), lists, options)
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
export function chunksOf(shard: number, list: readonly string[]): Uint8Array[] {
  const rows: Effect[] = [
    [headRow, encodeHead({ name: 'lists', shard, shards: shardCount, floorMs: 0 })],
    ['lengths/', packValue(list.length)],
    ...list.map((mark, index): Effect => [`marks/${keyAt(index)}`, packValue(mark)]),
  ]
  return rows.map((row) => new Uint8Array(encodeEffects([row])))
}
