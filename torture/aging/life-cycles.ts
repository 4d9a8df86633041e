import assert from 'node:assert/strict'
import { once } from 'node:events'
import { join } from 'node:path'
import { silentLogger as logger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { eventually } from '@quorate/testkit'
import { z } from 'zod'
import { importFrom } from './packages.ts'

/** Where a life cycle runs. Whatever it opens stays open until its process ends. */
export interface Place {
  /** The checkout under test. */
  readonly root: string
  readonly path: string
  /** It adds the addresses of its monitors. */
  readonly monitors: string[]
}

/** Something that an application begins and ends again and again. */
export interface LifeCycle {
  /** The nodes in its process. The figures are divided by it. @default 1 */
  readonly nodes?: number
  /** An expensive life cycle runs only this share of the repetitions. @default 1 */
  readonly share?: number
  /** Bytes of heap, and of buffers, that each repetition may leave on a node, within a limit that docs/reference/store.md states. @default 0 */
  readonly keptBytes?: number
  /** @returns one repetition */
  prepare(place: Place): Promise<(index: number) => Promise<void>>
}

const sessionBytes = 1_024
/** A small batch in the cache of the log's end and in the recent changes. */
const batchBytes = 1_024

async function shopOf({ root }: Place) {
  const { command, connectStore, event, openStore, table } = await importFrom(root, 'store')
  const rows = table(1, { key: z.string(), n: z.int() }, { key: 'key' })
  const Put = event(2, { n: z.int() })
  const put = command({ rows, Put }, { n: z.int() }, (tx, { n }) => {
    tx.rows.set({ key: 'only', n })
    tx.Put({ n })
    return n
  })
  return { definition: { rows, Put, put }, connectStore, openStore }
}

async function monitorOf({ root, monitors }: Place) {
  const { openMonitor } = await importFrom(root, 'monitor')
  const monitor = await openMonitor({ port: 0, host: '127.0.0.1' })
  monitors.push(monitor.address)
  return monitor
}

async function quorumOf(place: Place, ids: readonly number[] = [1]) {
  const { definition, connectStore, openStore } = await shopOf(place)
  const peers: Record<number, string> = {}
  for (const id of ids) peers[id] = await freeAddress()
  const common = { peers, logger, commandTimeoutMs: 60_000 }
  const open = async (id: number) =>
    openStore(definition, {
      ...common,
      id,
      path: join(place.path, String(id)),
      mergeOnOpen: true,
      history: 'permanent',
      monitor: await monitorOf(place),
    })
  return { stores: await Promise.all(ids.map(open)), connect: () => connectStore(definition, common) }
}

async function kafkaOf({ root, path }: Place) {
  const { startKafka } = await importFrom(root, 'server/kafka')
  const { Kafka, logLevel, Partitioners } = (await import('kafkajs')).default
  const cluster = await startKafka({ directory: path, topics: ['kept'] })
  const clientOf = (clientId: string) =>
    new Kafka({ brokers: cluster.bootstrapServers, clientId, logLevel: logLevel.NOTHING })
  const produce = async (topic: string, index: number): Promise<void> => {
    const producer = clientOf(`client-${index}`).producer({
      createPartitioner: Partitioners.DefaultPartitioner,
    })
    await producer.connect()
    await producer.send({ topic, messages: [{ value: String(index) }] })
    await producer.disconnect()
  }
  return { clientOf, produce }
}

export const lifeCycles: Readonly<Record<string, LifeCycle>> = {
  client: {
    nodes: 3,
    keptBytes: sessionBytes + batchBytes,
    async prepare(place) {
      const { connect } = await quorumOf(place, [1, 2, 3])
      return async (n) => {
        await using client = connect()
        assert.equal(await client.execute.put({ n }), n)
      }
    },
  },
  subscription: {
    async prepare(place) {
      const client = (await quorumOf(place)).connect()
      await client.execute.put({ n: 7 })
      return async () => {
        for await (const { data } of client.subscribe({ types: ['Put'] })) return assert.equal(data.n, 7)
      }
    },
  },
  changes: {
    async prepare(place) {
      const client = (await quorumOf(place)).connect()
      await client.execute.put({ n: 7 })
      return async () => {
        for await (const { reset } of client.changes({ tables: ['rows'] })) return assert.ok(reset)
      }
    },
  },
  consumer: {
    keptBytes: 3 * batchBytes,
    share: 0.5,
    async prepare(place) {
      const store = (await quorumOf(place)).stores[0]!
      await store.execute.put({ n: 7 })
      return async (index) => {
        const handled = Promise.withResolvers<void>()
        const consumer = await store.consume(`name-${index}`, { types: ['Put'] }, () => handled.resolve())
        await handled.promise
        await consumer.close()
        await store.consumers.remove(`name-${index}`)
      }
    },
  },
  member: {
    keptBytes: 6 * batchBytes,
    share: 0.2,
    async prepare(place) {
      const { command, connectStore, openStore } = await importFrom(place.root, 'store')
      const { addUnit, fleet, joinFleet, placeEvenly } = await importFrom(place.root, 'coordination')
      const workers = fleet(1, {})
      const add = command({ workers }, {}, (tx) => addUnit(tx.workers, 'unit'))
      const plane = { workers, add, place: workers.onChange({ workers }, (tx) => placeEvenly(tx.workers)) }
      const peers = { 1: await freeAddress() }
      await openStore(plane, { path: place.path, id: 1, peers, logger, monitor: await monitorOf(place) })
      const client = connectStore(plane, { peers, logger })
      await client.execute.add({})
      return async (index) => {
        const working = Promise.withResolvers<void>()
        await using _ = await joinFleet(client, 'workers', {
          id: `worker-${index}`,
          info: {},
          async work(_unit, { signal }) {
            working.resolve()
            if (!signal.aborted) await once(signal, 'abort')
          },
        })
        await working.promise
      }
    },
  },
  lock: {
    keptBytes: 2 * batchBytes,
    async prepare(place) {
      const { joinCluster } = await importFrom(place.root, 'coordination')
      const cluster = await joinCluster({ path: place.path, logger, monitor: await monitorOf(place) })
      return (index) => cluster.lock(`lock-${index}`, ({ token }) => assert.ok(token > 0))
    },
  },
  election: {
    keptBytes: 2 * batchBytes,
    nodes: 3,
    share: 0.2,
    async prepare(place) {
      const { stores } = await quorumOf(place, [1, 2, 3])
      return async (n) => {
        const store = stores[n % 3]!
        const id = (n % 3) + 1
        await eventually(`node ${id} leads`, async () => (await store.members.transferLeadership(id)) === id)
        await store.execute.put({ n })
      }
    },
  },
  start: {
    share: 0.2,
    async prepare(place) {
      const { definition, openStore } = await shopOf(place)
      const monitor = await monitorOf(place)
      const open = () =>
        openStore(definition, { path: place.path, mergeOnOpen: true, history: 'permanent', logger, monitor })
      let store = await open()
      return async (n) => {
        await store.execute.put({ n })
        await store.close()
        store = await open()
        assert.equal(store.image.rows.get('only')?.n, n)
      }
    },
  },
  'kafka-connection': {
    keptBytes: 2 * batchBytes,
    async prepare(place) {
      const { produce } = await kafkaOf(place)
      return (index) => produce('kept', index)
    },
  },
  topic: {
    keptBytes: 4 * batchBytes,
    share: 0.2,
    async prepare(place) {
      const { clientOf, produce } = await kafkaOf(place)
      return async (index) => {
        const topic = `topic-${index}`
        const admin = clientOf('admin').admin()
        await admin.connect()
        await admin.createTopics({ topics: [{ topic }] })
        await produce(topic, index)
        await admin.deleteTopics({ topics: [topic] })
        await admin.disconnect()
      }
    },
  },
}
