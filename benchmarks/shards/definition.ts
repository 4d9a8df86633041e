import { defineShards, shardCommand, shardQuery, shardTable } from '@quorate/shards'
import { z } from 'zod'

const texts = shardTable('texts', z.string())
const commands = {
  put: shardCommand({ texts }, { text: z.string() }, (tx, { text }, { key }) => tx.texts.set(key, text)),
}
const queries = { get: shardQuery({ texts }, {}, (tx, _, { key }) => tx.texts.get(key)) }

/** The same work as etcd's `Put` and `Range` of one key. */
export const valuesIn = (shards: number) => defineShards({ name: 'values', shards, commands, queries })
