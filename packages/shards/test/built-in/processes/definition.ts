import { randomBytes } from 'node:crypto'
import { z } from 'zod'
import { defineShards, shardCommand, shardQuery, shardTable } from '../../../src/index.ts'

const counts = shardTable('counts', z.int())
const blobs = shardTable('blobs', z.instanceof(Uint8Array), { scope: 'prefix' })
const series = shardTable('series', z.array(z.int()))
const texts = shardTable('texts', z.string())
const [length, times] = [{ length: z.int() }, { times: z.int() }]
const items = z.array(z.object({ a: z.int(), b: z.int(), c: z.int() })).optional()
const words = z.array(z.string().min(1).regex(/a/).startsWith('a')).optional()
const rows = { rows: z.int(), bytes: z.int() }

export const service = defineShards({
  name: 'counts',
  shards: 3,
  commands: {
    add: shardCommand({ counts }, {}, (tx, _, { key }) => {
      tx.counts.set(key, (tx.counts.get(key) ?? 0) + 1)
      return tx.counts.get(key)!
    }),
    /** Its values cannot be compressed. */
    fill: shardCommand({ blobs }, rows, (tx, input, { key }) => {
      for (let row = 0; row < input.rows; row++) tx.blobs.set(`${key}/${row}`, randomBytes(input.bytes))
    }),
    rewrite: shardCommand({ blobs }, { row: z.int() }, (tx, { row }, { key }) =>
      tx.blobs.set(`${key}/${row}`, tx.blobs.get(`${key}/${row}`)!.toReversed()),
    ),
    drop: shardCommand({ blobs }, { rows: z.int() }, (tx, input, at) => {
      for (let row = 0; row < input.rows; row++) tx.blobs.delete(`${at.key}/${row}`)
    }),
    series: shardCommand({ series }, length, (tx, input, { key }) =>
      tx.series.set(key, Array(input.length).fill(0)),
    ),
    zeros: shardCommand({}, length, (_, input) => Array(input.length).fill(0)),
    text: shardCommand({ texts }, length, (tx, input, { key }) =>
      tx.texts.set(key, 'x'.repeat(input.length)),
    ),
    check: shardCommand({}, { items, words }, () => undefined),
    crash: shardCommand({}, {}, () => process.exit(1)),
  },
  queries: {
    count: shardQuery({ counts }, {}, (tx, _, { key }) => tx.counts.get(key) ?? 0),
    series: shardQuery({ series }, times, (tx, input, { key }) =>
      Array.from({ length: input.times }, () => tx.series.get(key)),
    ),
    texts: shardQuery({ texts }, times, (tx, input, { key }) =>
      Array.from({ length: input.times }, () => tx.texts.get(key)),
    ),
  },
})
