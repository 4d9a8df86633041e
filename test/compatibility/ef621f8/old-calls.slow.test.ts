// Virtual time.
import { join } from 'node:path'
import { systemClock, systemRandom } from '@quorate/base'
import {
  createPartitionsApi,
  deleteTopicsApi,
  imageHash,
  imageHashApi,
  topicByName,
} from '@quorate/controller'
import { openLog } from '@quorate/log'
import * as server from '@quorate/server'
import { defineStore, openStore, table } from '@quorate/store'
import {
  type BodyCodec,
  defineApi,
  handle,
  type LegacyRequestHandler,
  rpcClient,
  serveRpc,
} from '@quorate/transport'
import { memoryNetwork } from '@quorate/transport-memory'
import { tcp } from '@quorate/transport-tcp'
import t from 'tap'
import { z } from 'zod'
import { copyFixture, startCluster } from './cluster.ts'
import { migratedMetadata } from './metadata.ts'

const ports = { clock: systemClock, random: systemRandom }

const counters = defineStore({
  records: { Add: { id: 1, versions: [z.object({ name: z.string(), amount: z.int() })] } },
  empty: (): Record<string, number> => ({}),
  fold: (image, { name, amount }) => ({ ...image, [name]: (image[name] ?? 0) + amount }),
  snapshot: (image) =>
    Object.entries(image).map(([name, amount]) => ({ type: 'Add' as const, name, amount })),
})
const rows = table(1, { key: z.string(), value: z.int() }, { key: 'key' })

async function addApple(path: string): Promise<Record<string, number>> {
  await using log = await openLog({ path })
  const transport = { request: () => Promise.reject(new Error('no peers')), serve: () => () => undefined }
  const raft = { id: 1, directoryId: 'fixture', clusterId: 'fixture', voters: [1], log, transport }
  await using store = openStore(counters, { raft })
  for await (const { leading } of store.leaderships()) if (leading) break
  await store.write(() => ({ records: [{ type: 'Add', name: 'apples', amount: 1 }], response: undefined }))
  return store.image
}

t.test('a store opens whole through defineStore, and the refusal of the new call says so', async (t) => {
  const path = copyFixture('defined-store', t.testdir())
  await t.rejects(openStore({ rows }, { path }), { code: 'STORE_DIRECTORY_INVALID', message: /defineStore/ })
  t.same(await addApple(path), { apples: 8, pears: 5 })
  t.same(await addApple(path), { apples: 9, pears: 5 })
})

t.test('both stores open where release 0.2 wrote a new one beside the old', async (t) => {
  const path = copyFixture('two-stores', t.testdir())
  t.same(await addApple(path), { apples: 8, pears: 5 })
  await using store = await openStore(
    { rows },
    { path, logger: { ...console, warn() {}, info() {}, debug() {} } },
  )
  t.same([...store.image.rows], [{ key: 'new', value: 1 }])
})

/** Runs a node as programs of release 0.1 did, and creates a topic. */
async function runOldNode(directory: string, topic: string): Promise<void> {
  await using opened = await server.openDirectory(directory, { nodeId: 1 })
  const network = memoryNetwork()
  await using node = await server.openNode({
    identity: opened.identity,
    roles: ['controller', 'broker'],
    controllers: [{ id: 1, address: 'one' }],
    transport: network.transport('one'),
    address: 'one',
    endpoints: () => [{ name: 'PLAINTEXT', host: 'one', port: 1 }],
    openLog: () => openLog({ path: opened.logPath }),
    heartbeatIntervalMs: 20,
    sessionTimeoutMs: 1_000,
  })
  await node.ready()
  const outside = { ...ports, transport: network.transport('client') }
  await using client = await server.openClusterClient({ ...outside, bootstrap: ['one'] })
  await using observer = await server.openObserver({ ...outside, ...client.node })
  await server.createTopics(client, [{ name: topic, partitions: 1, replicationFactor: 1, configs: {} }])
  for await (const { image } of observer.store.changes()) if (topicByName(image, topic)) break
}

t.test('what the old openNode writes is migrated, until the store has run in the directory', async (t) => {
  const path = t.testdir()
  const directory = join(path, 'node-1')
  const { directoryId } = await server.formatDirectory({
    directory,
    clusterId: 'c',
    nodeId: 1,
    randomId: () => 'given',
  })
  t.equal(directoryId, 'given')
  await runOldNode(directory, 'first')
  await runOldNode(directory, 'second')
  t.same(
    (await migratedMetadata(directory, 1)).topics.map(({ name }) => name),
    ['first', 'second'],
  )
  await (await startCluster(path, [1]))[Symbol.asyncDispose]()
  await t.rejects(runOldNode(directory, 'third'), { code: 'DIRECTORY_FOREIGN' })
})

t.test("an old client and an old observer work with today's program", async (t) => {
  await using cluster = await startCluster(copyFixture('single-node', t.testdir()), [1])
  const outside = { ...ports, transport: tcp() }
  const bootstrap = cluster.controllers.map(({ address }) => address)
  await using client = await server.openClusterClient({ ...outside, bootstrap })
  await using observer = await server.openObserver({ ...outside, ...client.node })
  const orders = {
    name: 'orders',
    partitions: 1,
    replicationFactor: 1,
    configs: { 'retention.ms': '86400000' },
  }
  t.match(await server.createTopics(client, [orders]), [{ error: 'TOPIC_ALREADY_EXISTS' }])
  t.equal((await server.describeTopics(client, ['orders']))[0]?.partitions.length, 4)
  // Between two reads, the topic is replaced by one with the same name and config.
  await client.controllers.request(deleteTopicsApi, { topics: [{ name: 'orders' }] })
  t.match(await server.createTopics(client, [orders]), [{ partitions: 1, topicId: String }])
  await client.controllers.request(createPartitionsApi, { topics: [{ name: 'orders', count: 2 }] })
  const [described] = await server.describeTopics(client, ['orders'])
  t.same(
    [described?.partitions.length, described?.configs],
    [2, [{ name: 'retention.ms', value: '86400000' }]],
  )
  t.match(await server.describeQuorum(client), { role: 'leader', voters: [1] })
  const { offset, hash } = await client.ask(imageHashApi, {})
  await observer.store.reached(offset)
  t.equal(imageHash(observer.store.image), hash)
})

t.test('serveRpc works on a transport without peer, drain and frames in pieces', async (t) => {
  const inner = memoryNetwork().transport('old')
  const transport = {
    async listen(address: string, handler: LegacyRequestHandler) {
      const listener = await inner.listen(address, async (frame, { signal }) => {
        const response = await handler(frame, { remoteAddress: 'somewhere', signal })
        t.type(response, Uint8Array)
        return response
      })
      const close = () => listener.close()
      return { address, close, [Symbol.asyncDispose]: close }
    },
  }
  const text: BodyCodec<string> = {
    byteLength: (body) => body.length,
    write: (body, into, at) => into.set(Buffer.from(body), at),
    pieces: (body) => [Buffer.from(body)],
    read: (bytes) => Buffer.from(bytes).toString(),
  }
  const api = defineApi({ key: 5_000, name: 'Who', versions: [{ request: z.object({}), response: text }] })
  const handlers = [handle(api, (_, { remoteAddress }) => `${remoteAddress}`)]
  await using served = await serveRpc({ transport, address: 'old', handlers })
  await using client = rpcClient({ ...ports, transport: inner, address: 'old' })
  t.equal(await client.request(api, {}), 'somewhere')
  await t.resolves(served.drain())
})

t.test('a topics file also reads as a list, and still equals its plain form', async (t) => {
  const text = 'apiVersion: kafka.strimzi.io/v1\nkind: KafkaTopic\nmetadata: { name: a }\nspec: {}\n'
  const file = server.parseTopics(text, 'topics.yaml')
  t.same([file.length, file[0]?.name, file.map(({ name }) => name), [...file].length], [1, 'a', ['a'], 1])
  t.same(Object.keys(file), ['topics', 'others'])
})
