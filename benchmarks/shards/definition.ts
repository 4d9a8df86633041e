import { defineShards, shardCommand, shardQuery, shardTable } from '@quorate/shards'
import { z } from 'zod'

const texts = shardTable('texts', z.string())
const lists = shardTable('lists', z.string(), { scope: 'prefix' })
const text = z.string()
const commands = {
  put: shardCommand({ texts }, { text }, (tx, input, { key }) => tx.texts.set(key, input.text)),
  fill: shardCommand({ lists }, { text, rows: z.int() }, (tx, input, { key }) => {
    for (let row = 0; row < input.rows; row++) tx.lists.set(`${key}/${row}`, input.text)
  }),
}
const queries = {
  get: shardQuery({ texts }, {}, (tx, _, { key }) => tx.texts.get(key)),
  list: shardQuery({ lists }, { limit: z.int() }, (tx, { limit }, { key }) =>
    tx.lists.range({ gte: `${key}/`, lt: `${key}0`, limit }),
  ),
}

/** The same work as etcd's `Put`, and its `Range` of one key or of a prefix. */
export const valuesIn = (shards: number) => defineShards({ name: 'values', shards, commands, queries })
