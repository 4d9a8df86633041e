import { randomBytes } from 'node:crypto'
import { z } from 'zod'
import { defineShards, shardCommand, shardQuery, shardTable } from '../../../src/index.ts'

const counts = shardTable('counts', z.int())
const blobs = shardTable('blobs', z.instanceof(Uint8Array), { scope: 'prefix' })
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
    drop: shardCommand({ blobs }, { rows: z.int() }, (tx, input, { key }) => {
      for (let row = 0; row < input.rows; row++) tx.blobs.delete(`${key}/${row}`)
    }),
    crash: shardCommand({}, {}, () => process.exit(1)),
  },
  queries: { count: shardQuery({ counts }, {}, (tx, _, { key }) => tx.counts.get(key) ?? 0) },
})
