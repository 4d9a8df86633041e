import { errorCode } from '@quorate/base'
import { openBroker, openPartitionStorage } from '@quorate/broker'
import { controller } from '@quorate/controller'
import { createLog, openLog, openSnapshots } from '@quorate/log'
import { formatDirectory, openDirectory } from '@quorate/server'
import { defineShards, serveDefinition, shardCommand, shardTable } from '@quorate/shards'
import { command, event, openStore, table } from '@quorate/store'
import { memoryNetwork } from '@quorate/transport-memory'
import { z } from 'zod'
import { writeDestination } from '../../packages/store/src/api/backup/backup-io.ts'
import { scratchPlace } from '../../packages/store/src/api/open/scratch-file.ts'

const fields = { name: z.string() }
const clusterId = 'dropped'

async function openController(path: string) {
  const store = await openStore(controller, { path: `${path}-controller` })
  await store.execute.beginCluster({ clusterId })
  return store
}

async function storeWith(storage: 'memory' | 'disk', path: string): Promise<object> {
  const names = table(1, fields, { key: 'name', storage })
  const put = command({ names }, fields, (tx, row) => tx.names.set(row))
  const store = await openStore({ names, put }, { path })
  await store.execute.put({ name: 'ann' })
  return store
}

/** V8 keeps the getters of the first object of a shape, and through them the first store of a process. */
export async function warmUp(path: string): Promise<void> {
  await (await openController(path)).close()
}

/** Each opens files below `path`, and returns an object that holds them. */
export const owners: Readonly<Record<string, (path: string) => Promise<object>>> = {
  async log(path) {
    await createLog({ path })
    const log = await openLog({ path })
    await log.append([{ payload: Buffer.from('a') }])
    return log
  },
  async 'snapshot-writer'(directory) {
    return (await openSnapshots({ directory })).create({ endOffset: 1, epoch: 1, timestampMs: 0 })
  },
  store: (path) => storeWith('memory', path),
  'disk-tables': (path) => storeWith('disk', path),
  async 'event-index'(path) {
    const Named = event(1, fields, { tags: ({ name }) => [name], tagsVersion: 1 })
    const add = command({ Named }, fields, (tx, input) => tx.Named(input))
    const store = await openStore({ Named, add }, { path, history: 'permanent' })
    await store.execute.add({ name: 'ann' })
    await Array.fromAsync(store.events({ tags: ['ann'] }))
    return store
  },
  async 'shard-server'(path) {
    const names = shardTable('names', z.object(fields))
    const put = shardCommand({ names }, fields, (tx, row, { key }) => tx.names.set(key, row))
    const definition = defineShards({ name: 'names', shards: 1, commands: { put }, queries: {} })
    const transport = memoryNetwork().transport('one')
    const store = await openController(path)
    const server = await serveDefinition(definition, { id: 1, store, path, transport, listen: 'one:1' })
    await server.broker.ready()
    return server
  },
  async broker(path) {
    const store = await openController(path)
    const storage = await openPartitionStorage({ path })
    const broker = await openBroker({
      store,
      id: 1,
      endPoints: [{ name: 'REPLICATION', host: '127.0.0.1', port: 1 }],
      logDirs: ['directory-1'],
      replication: {
        storage,
        connect: () => {
          throw new Error('the broker has no peers')
        },
      },
    })
    await broker.ready()
    await store.execute.createTopics({ topics: [{ name: 'a', numPartitions: 1, replicationFactor: 1 }] })
    return broker
  },
  async 'node-directory'(directory) {
    await formatDirectory({ directory, clusterId, nodeId: 1 })
    return openDirectory(directory, { nodeId: 1 })
  },
  async 'scratch-file'() {
    const file = await scratchPlace().open()
    await file.append(Buffer.from('a'))
    return file
  },
  async 'stalled-backup'(path) {
    const stalled = Promise.withResolvers<void>()
    async function* pieces(): AsyncGenerator<Uint8Array> {
      yield Buffer.from('a')
      stalled.resolve()
      await new Promise(() => undefined)
    }
    const writing = writeDestination(path, pieces(), undefined)
    await stalled.promise
    return { writing }
  },
}

/** @returns the code of the error, if the log cannot be opened */
export function reopenLog(path: string): Promise<string | undefined> {
  return openLog({ path }).then((log) => log.close().then(() => undefined), errorCode)
}
