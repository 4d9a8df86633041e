import { crc32 } from 'node:zlib'
import { connectShards } from '@quorate/shards'
import type { Answer, Change, Query } from './documents.ts'

const [verb = '', topicName = '', id = '', text = ''] = process.argv.slice(2)
const servers = (process.env['SERVERS'] ?? '127.0.0.1:8011,127.0.0.1:8012,127.0.0.1:8013').split(',')

await using client = connectShards<Change, void, Query, Answer>({ servers })
const shard = { topicName, partitionId: crc32(id) % (await client.shardCount(topicName)) }
if (verb === 'get') console.log((await client.read(shard, { id })) ?? 'no such document')
else if (verb === 'put' || verb === 'delete')
  await client.write(shard, { id, text: verb === 'put' ? text : null })
else throw new Error('expected get, put or delete')
