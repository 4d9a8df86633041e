import { randomBytes } from 'node:crypto'
import { join } from 'node:path'
import { memoryPartitionStorage } from '@quorate/broker'
import { type Node, openNode } from '@quorate/server'
import { command, openStore, table } from '@quorate/store'
import { until } from '@quorate/testkit'
import { findNats, notInstalled, startNats } from '@quorate/testkit/nats'
import type { Transport } from '@quorate/transport'
import { Kafka, logLevel, Partitioners } from 'kafkajs'
import t from 'tap'
import { z } from 'zod'
import { openNatsTransport } from '../src/nats-transport.ts'

const skip = findNats() === undefined && notInstalled
const patience = { timeoutMs: 30_000 }
/** Syncing 20 MB can outlast the default on a disk that other tests share. */
const commandTimeoutMs = 60_000
const ignore = (): void => undefined

const blobs = table(1, { id: z.number(), data: z.string() }, { key: 'id' })
const put = command({ blobs }, blobs.fields, (tx, blob) => tx.blobs.set(blob))

/** Calls `onResponse` with the size of each response, and waits for it. */
function watched(transport: Transport, onResponse: (bytes: number) => Promise<void>): Transport {
  return {
    ...transport,
    async connect(address, options) {
      const connection = await transport.connect(address, options)
      const request = connection.request.bind(connection)
      connection.request = async (...given) => {
        const response = await request(...given)
        await onResponse(response.length)
        return response
      }
      return connection
    },
  }
}

t.test(
  'a store with a snapshot of 20 MB gets a new voter, although NATS restarts during the transfer',
  { skip },
  async (t) => {
    const directory = t.testdir()
    await using server = await startNats()
    await using first = await openNatsTransport({ servers: server.address, name: 'one', warn: ignore })
    await using second = await openNatsTransport({ servers: server.address, name: 'two', warn: ignore })
    const peers = { 1: 'one', 2: 'two' }
    const own = { path: join(directory, '1'), id: 1, transport: first, commandTimeoutMs }
    await using alone = await openStore({ blobs, put }, { ...own, peers: { 1: peers[1] } })
    await alone.barrier()
    await alone.close()
    await using one = await openStore({ blobs, put }, { ...own, peers })
    const rows = Array.from({ length: 200 }, (_, id) => ({
      id,
      data: randomBytes(75_000).toString('base64'),
    }))
    await Promise.all(rows.map((row) => one.execute.put(row)))
    await one.snapshot()
    await t.rejects(
      Array.fromAsync(one.history({ after: 0 })),
      { code: 'STORE_HISTORY_GONE' },
      'only the snapshot has the rows',
    )

    let receivedBytes = 0
    let restart: Promise<void> | undefined
    const transport = watched(second, async (bytes) => {
      receivedBytes += bytes
      if (receivedBytes < 5_000_000 || restart !== undefined) return
      const killed = server.kill()
      restart = killed.then(() => server.start())
      await killed
    })
    await using two = await openStore(
      { blobs, put },
      {
        path: join(directory, '2'),
        id: 2,
        peers,
        start: 'join',
        autoJoin: true,
        transport,
        commandTimeoutMs,
      },
    )
    await until(() => restart !== undefined, patience)
    await restart
    await until(
      async () => (await one.members.list()).filter(({ isVoter }) => isVoter).length === 2,
      patience,
    )

    await two.execute.put({ id: rows.length, data: 'both voters commit this' })
    await two.barrier()
    t.equal(two.image.blobs.size, rows.length + 1)
    t.ok(
      rows.every(({ id, data }) => two.image.blobs.get(id)?.data === data),
      'the new voter has every row',
    )
  },
)

t.test('a Kafka topic keeps three in-sync replicas through a restart of NATS', { skip }, async (t) => {
  const directory = t.testdir()
  await using server = await startNats()
  await using opened = new AsyncDisposableStack()
  const controllers = { 1: 'node-1', 2: 'node-2/broker', 3: 'node-3/rack:a' }
  const nodes: Node[] = []
  for (const id of [1, 2, 3]) {
    const transport = opened.use(
      await openNatsTransport({ servers: server.address, name: `node-${id}`, warn: ignore }),
    )
    const node = await openNode({
      path: join(directory, `${id}`),
      id,
      clusterId: 'nats',
      roles: ['controller', 'broker'],
      controllers,
      transport,
      heartbeatIntervalMs: 200,
      kafka: {
        listeners: [{ name: 'CLIENT', host: '127.0.0.1', port: 0 }],
        storage: opened.use(memoryPartitionStorage()),
      },
    })
    opened.defer(() => node.close({ controlled: false }))
    nodes.push(node)
  }
  await Promise.all(nodes.map((node) => node.ready()))
  const kafka = new Kafka({
    brokers: nodes.flatMap((node) => node.kafkaAddresses),
    logLevel: logLevel.NOTHING,
  })
  const admin = kafka.admin()
  const producer = kafka.producer({
    createPartitioner: Partitioners.DefaultPartitioner,
    // A retry of kafkajs can drop records of a call that spans partitions.
    retry: { retries: 0 },
  })
  for (const client of [admin, producer]) {
    opened.defer(() => client.disconnect())
    await client.connect()
  }
  // With this setting, an acknowledgement proves that all three replicas have the records.
  const configEntries = [{ name: 'min.insync.replicas', value: '3' }]
  await admin.createTopics({
    topics: [{ topic: 'orders', numPartitions: 6, replicationFactor: 3, configEntries }],
  })
  await Promise.all(nodes.map((node) => node.store.barrier()))

  // Each broker leads two partitions, whose batches do not fit one frame together.
  const messages = Array.from({ length: 6 }, (_, partition) => ({ partition, value: randomBytes(700_000) }))
  async function produce(when: string, offset: number): Promise<void> {
    const results = await producer.send({ topic: 'orders', acks: -1, timeout: 25_000, messages })
    t.same(
      results.map(({ baseOffset }) => Number(baseOffset)),
      messages.map(() => offset),
      `acks=all ${when}`,
    )
    const { topics } = await admin.fetchTopicMetadata({ topics: ['orders'] })
    t.same(
      topics[0]!.partitions.map(({ isr }) => isr.length),
      messages.map(() => 3),
      `the ISR ${when}`,
    )
  }

  await produce('before the restart', 0)
  await server.kill()
  await Promise.all([produce('during the restart', 1), server.start()])
  await produce('after the restart', 2)
})
