import assert from 'node:assert/strict'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { silentLogger } from '@quorate/base'
import type { Controller } from '@quorate/controller'
import type { Store } from '@quorate/store'
import { until } from '@quorate/testkit'
import { z } from 'zod'
import {
  connectDefinition,
  defineShards,
  serveDefinition,
  shardCommand,
  shardQuery,
  type ShardService,
  shardTable,
  type TypedShardClient,
} from '../../../packages/shards/src/index.ts'
import { clusterId } from './doubt.ts'
import type { Fixture } from './fixture.ts'
import { openMetadata } from './shards.ts'

const Note = z.object({
  text: z.string(),
  at: z.date().optional(),
  bytes: z.instanceof(Uint8Array).optional(),
  sizes: z.map(z.string(), z.bigint()).optional(),
  tags: z.set(z.string()).optional(),
})
const notes = shardTable('notes', Note)
const library = defineShards({
  name: 'library',
  shards: 2,
  commands: {
    put: shardCommand({ notes }, Note, (tx, note, { key }) => tx.notes.set(key, note)),
    remove: shardCommand({ notes }, {}, (tx, _, { key }) => tx.notes.delete(key)),
  },
  queries: { all: shardQuery({ notes }, {}, (tx) => tx.notes.range()) },
})
type Client = TypedShardClient<typeof library>

const shards = [0, 1]
const keys = ['', 'ann', 'a/b\0c', 'größer 😀', `x${'é'.repeat(100)}`, '株式会社'.repeat(85)]

async function serve(store: Store<Controller>, path: string, id: number): Promise<ShardService> {
  const server = await serveDefinition(library, {
    store,
    id,
    path: join(path, `server-${id}`),
    listen: '127.0.0.1:0',
    heartbeatIntervalMs: 50,
    logger: silentLogger,
  })
  await server.broker.ready()
  return server
}

async function createTopic({ execute }: Store<Controller>, brokerIds: number[]): Promise<void> {
  const assignments = shards.map((partitionIndex) => ({ partitionIndex, brokerIds }))
  await execute.createTopics({ topics: [{ name: library.topic.name, assignments }] })
}

const connect = ({ address }: ShardService): Client => connectDefinition(library, { servers: [address] })
const rowsOf = (client: Client): Promise<unknown[][]> =>
  Promise.all(shards.map((shard) => client.read.all({ shard })))
const inSync = (store: Store<Controller>): Promise<unknown> =>
  until(() => [...store.image.partitions].every(({ isr }) => isr.length === 2))

/** The directories of two servers with a definition, their metadata, and an export of each shard. Server 2 has missed the last write. */
export const shardTables: Fixture = {
  async write(path) {
    await using store = await openMetadata(path)
    await store.execute.beginCluster({ clusterId })
    await using first = await serve(store, path, 1)
    await using second = await serve(store, path, 2)
    await createTopic(store, [1, 2])
    await using client = connect(first)
    for (const key of [...keys, 'removed']) await client.execute.put(key, { text: key })
    await client.execute.remove('removed')
    await client.execute.put('typed', {
      text: '\uFEFF',
      at: new Date(1_800_000_000_000),
      bytes: Uint8Array.of(0, 255),
      sizes: new Map([['größer', 2n ** 60n]]),
      tags: new Set(['😀']),
    })
    for (const shard of shards)
      writeFileSync(join(path, `export-${shard}`), await buffer(client.export(shard)))
    await inSync(store)
    await second.close()
    await client.execute.put('missed', { text: 'missed' })
  },
  async read(path) {
    let stored: unknown[][]
    {
      await using store = await openMetadata(path)
      await using first = await serve(store, path, 1)
      await using second = await serve(store, path, 2)
      await inSync(store)
      await using client = connect(second)
      stored = await rowsOf(client)
      await client.execute.put('new', { text: 'new' })
      await first.close()
      await client.execute.remove('new')
      assert.deepEqual(await rowsOf(client), stored, 'the other server has the same rows')
    }
    const restored = join(path, 'restored')
    await using store = await openMetadata(restored)
    await store.execute.beginCluster({ clusterId })
    await using server = await serve(store, restored, 1)
    await createTopic(store, [1])
    await using client = connect(server)
    for (const shard of shards) await client.import(shard, readFileSync(join(path, `export-${shard}`)))
    return { stored, imported: await rowsOf(client) }
  },
}
