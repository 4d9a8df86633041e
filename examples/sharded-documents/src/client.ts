import { crc32 } from 'node:zlib'
import { connectShards } from '@quorate/shards'
import { openStore } from '@quorate/store'
import type { Answer, Change, Query } from './documents.ts'
import { metadata, peers } from './metadata.ts'

const [verb = '', topicName = '', id = '', text = ''] = process.argv.slice(2)
const servers = (process.env['SERVERS'] ?? '127.0.0.1:8011,127.0.0.1:8012,127.0.0.1:8013').split(',')

await using store = await openStore(metadata, { peers })
await store.barrier()
const index = store.image.indexes.get(topicName)
if (index === undefined) throw new Error(`there is no index named ${topicName}`)

await using client = connectShards<Change, void, Query, Answer>({ servers })
// A topic can grow with `assignments`, which moves no data. Routing by `client.shardCount` would then miss most documents.
const shard = { topicName, partitionId: crc32(id) % index.shards }
if (verb === 'get') console.log((await client.read(shard, { id })) ?? 'no such document')
else if (verb === 'put' || verb === 'delete')
  await client.write(shard, { id, text: verb === 'put' ? text : null })
else throw new Error('expected get, put or delete')
