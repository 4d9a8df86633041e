import assert from 'node:assert/strict'
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { buffer } from 'node:stream/consumers'
import { silentLogger } from '@quorate/base'
import type { Controller } from '@quorate/controller'
import type { Store } from '@quorate/store'
import { until } from '@quorate/testkit'
import { z } from 'zod'
import {
  compareVersions,
  connectShards,
  serveShards,
  type ShardClient,
  type ShardService,
  type ShardStorage,
} from '../../../packages/shards/src/index.ts'
import { clusterId } from './doubt.ts'
import type { Fixture } from './fixture.ts'
import { createTopic, openMetadata } from './shards.ts'

interface Replica {
  readonly marks: readonly string[]
  readonly version?: Uint8Array | undefined
}

const shard = { topicName: 'marks', partitionId: 0 }

function load(file: string): Replica {
  const { marks, version } = JSON.parse(readFileSync(file, 'utf8'))
  return { marks, version: version && Buffer.from(version, 'hex') }
}

function save(file: string, { marks, version }: Replica): void {
  writeFileSync(file, JSON.stringify({ marks, version: version && Buffer.from(version).toString('hex') }))
}

const keysIn = (directory: string): string[] =>
  readdirSync(directory).filter((name) => name.startsWith('shard-'))

/** A replica is a file with a list of marks. Each mark is one change, and one chunk of a snapshot. */
const storageIn = (directory: string): ShardStorage<string, unknown, null, readonly string[]> => ({
  list: () => keysIn(directory),
  remove: (key) => rmSync(join(directory, key), { force: true }),
  open(key) {
    const file = join(directory, key)
    if (!existsSync(file)) save(file, { marks: [] })
    return {
      version: () => load(file).version,
      apply: (changes, version) => save(file, { marks: [...load(file).marks, ...changes], version }),
      query: () => load(file).marks,
      snapshot() {
        const { marks, version } = load(file)
        return { version, chunks: marks.map((mark) => Buffer.from(mark)) }
      },
      install(version) {
        const marks: string[] = []
        return {
          write: (chunk) => marks.push(Buffer.from(chunk).toString()),
          commit: () => save(file, { marks, version }),
          abort: () => undefined,
        }
      },
    }
  },
})

function serve(store: Store<Controller>, path: string, id: number): Promise<ShardService> {
  const directory = join(path, `server-${id}`)
  return serveShards({
    store,
    id,
    path: directory,
    listen: '127.0.0.1:0',
    change: z.string(),
    query: z.null(),
    storage: storageIn(directory),
    heartbeatIntervalMs: 50,
    logger: silentLogger,
  })
}

const connect = ({ address }: ShardService): ShardClient<string, unknown, null, readonly string[]> =>
  connectShards({ servers: [address] })

const isInSync = ({ image }: Store<Controller>): boolean =>
  [...image.partitions].every(({ isr }) => isr.length === 2)

function replicaOf(path: string, id: number): Replica {
  const directory = join(path, `server-${id}`)
  return load(join(directory, keysIn(directory)[0]!))
}

/** The directories of two servers of `shards`, their metadata, and an export. Server 2 has missed the last write. */
export const replicatedShards: Fixture = {
  async write(path) {
    await using store = await openMetadata(path)
    await store.execute.beginCluster({ clusterId })
    await using first = await serve(store, path, 1)
    await using second = await serve(store, path, 2)
    await Promise.all([first.broker.ready(), second.broker.ready()])
    await createTopic(store, shard.topicName)
    await using client = connect(first)
    for (const mark of ['first', 'größer 😀']) await client.write(shard, mark)
    writeFileSync(join(path, 'export'), await buffer(client.export(shard)))
    await until(() => isInSync(store))
    await second.close()
    await client.write(shard, 'missed')
    // The store's id is in the snapshot here, and in the log of the fixture `shard-servers`.
    await store.snapshot()
  },
  async read(path) {
    assert.ok(compareVersions(replicaOf(path, 1).version, replicaOf(path, 2).version) > 0)
    {
      await using other = await openMetadata(join(path, 'other'))
      await other.execute.beginCluster({ clusterId })
      const serveOther = async (): Promise<void> => {
        await using server = await serve(other, path, 1)
        await server.broker.ready()
      }
      await assert.rejects(serveOther, { code: 'BROKER_STORAGE_MISMATCH', message: /another store/ })
    }
    await using store = await openMetadata(path)
    await using first = await serve(store, path, 1)
    await using second = await serve(store, path, 2)
    await Promise.all([first.broker.ready(), second.broker.ready()])
    await until(() => isInSync(store))
    await using client = connect(first)
    await client.write(shard, 'new')
    const marks = await client.read(shard, null)
    assert.deepEqual(marks, ['first', 'größer 😀', 'missed', 'new'])
    assert.deepEqual(replicaOf(path, 2), replicaOf(path, 1), 'the versions show which replica lags')
    const copy = { ...shard, topicName: 'imported' }
    await createTopic(store, copy.topicName)
    await client.import(copy, readFileSync(join(path, 'export')))
    const imported = await client.read(copy, null)
    assert.deepEqual(imported, marks.slice(0, 2))
    return { marks, imported, directories: Array.from(store.image.brokers, ({ logDirs }) => logDirs) }
  },
}
