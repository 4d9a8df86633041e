import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { silentLogger } from '@quorate/base'
import { controller, type ControllerImage } from '@quorate/controller'
import { openStore } from '@quorate/store'
import { eventually, outputOf, terminate, until } from '@quorate/testkit'
import { Partitioners } from 'kafkajs'
import t from 'tap'
import { clientOf, clusterId, ProcessCluster, quorate } from '../../kafka/cluster.ts'

const rounds = Number(process.env['ROUNDS'] ?? 1)
const timeout = 400_000
t.setTimeout((rounds + 1) * timeout)

const program = fileURLToPath(import.meta.resolve('@quorate/server/bin'))
const topic = 'orders'
const partitions = 11
const properties = {
  'broker.session.timeout.ms': 4_000,
  'broker.heartbeat.interval.ms': 500,
  'quorate.balancer.enable': 'true',
  'quorate.balancer.replace.after.ms': 12_000,
  'quorate.balancer.throttle.bytes.per.second': 1_000_000,
}

for (let round = 1; round <= rounds; round++)
  t.test(
    `the balancer fills, drains and replaces brokers under writes, round ${round}`,
    { timeout },
    async (t) => {
      await using cluster = await ProcessCluster.format({
        server: quorate(),
        directory: t.testdir(),
        nodes: 5,
        properties,
      })
      const admin = (line: string) =>
        outputOf([process.execPath, program, ...line.split(' '), '--bootstrap', cluster.controllers.join()])
      cluster.start([1, 2, 3])
      await cluster.settled([1, 2, 3])
      const peers = Object.fromEntries(cluster.controllers.map((address, index) => [index + 1, address]))
      await using store = await openStore(controller, { peers, clusterId, logger: silentLogger })
      const configs = [{ name: 'min.insync.replicas', value: '2' }]
      await store.execute.createTopics({
        topics: [{ name: topic, numPartitions: partitions, replicationFactor: 3, configs }],
      })
      await using writer = startWriter(cluster.brokers)
      await until(() => writer.acknowledged.length > 2 * partitions)
      t.strictSame(await missing(cluster.brokers, [...writer.acknowledged]), [], "the groups' topic exists")
      const evenOn = (ids: readonly number[]) =>
        t.resolves(
          eventually('an even cluster', () => isEvenOn(store.image, ids), { timeoutMs: 120_000 }),
          `even on ${ids.join(', ')}`,
        )

      cluster.start([4, 5])
      await evenOn(cluster.ids)

      const draining = admin('brokers drain 4 --wait')
      for await (const { image } of store.changes())
        if ([...image.partitions].some(({ removingReplicas }) => removingReplicas.includes(4))) break
      const active = store.members.view().leaderId!
      await terminate(cluster.process(active))
      cluster.start([active])
      t.match(await draining, 'broker 4 is drained')
      await evenOn([1, 2, 3, 5])
      await admin('brokers can-stop 4')
      await terminate(cluster.process(4), 'SIGTERM')
      await admin('brokers unregister 4')

      const lost = [1, 2, 3, 5][round % 4]!
      await terminate(cluster.process(lost))
      await evenOn([1, 2, 3, 5].filter((id) => id !== lost))
      await writer[Symbol.asyncDispose]()
      t.strictSame(
        await missing(cluster.brokers, writer.acknowledged),
        [],
        `none of ${writer.acknowledged.length} records is lost`,
      )
    },
  )

/** Whether replicas and preferred leaders are within one of even, all are in sync, and no throttle is left. */
function isEvenOn(image: ControllerImage, ids: readonly number[]): boolean {
  const isEven = (held: readonly number[]): boolean => {
    const counts = ids.map((id) => held.filter((other) => other === id).length)
    return held.every((id) => ids.includes(id)) && Math.max(...counts) - Math.min(...counts) <= 1
  }
  const all = [...image.partitions]
  return (
    all.every(({ replicas, isr }) => replicas.length === 3 && isr.length === 3) &&
    isEven(all.flatMap(({ replicas }) => replicas)) &&
    isEven(all.map(({ replicas }) => replicas[0]!)) &&
    ![...image.configs].some(({ name }) => name.includes('throttled'))
  )
}

function startWriter(brokers: readonly string[]) {
  const producer = clientOf(brokers).producer({ createPartitioner: Partitioners.DefaultPartitioner })
  const acknowledged: string[] = []
  const stopping = new AbortController()
  const running = (async () => {
    for (let count = 0; !stopping.signal.aborted; count++) {
      const messages = [{ partition: count % partitions, key: String(count), value: Buffer.alloc(2_000) }]
      // A write that fails may be lost.
      await producer
        .connect()
        .then(() => producer.send({ topic, acks: -1, messages }))
        .then(
          () => acknowledged.push(String(count)),
          () => producer.disconnect(),
        )
      await sleep(30)
    }
    await producer.disconnect()
  })()
  return {
    acknowledged,
    [Symbol.asyncDispose](): Promise<void> {
      stopping.abort()
      return running
    },
  }
}

/** The keys that a new consumer group does not receive. */
async function missing(brokers: readonly string[], keys: readonly string[]): Promise<string[]> {
  const left = new Set(keys)
  const consumer = clientOf(brokers).consumer({
    groupId: `reader-${keys.length}`,
    maxWaitTimeInMs: 100,
    retry: { retries: 10 },
  })
  try {
    await eventually('a subscription', () =>
      consumer.subscribe({ topic, fromBeginning: true }).then(() => true),
    )
    await consumer.run({ eachMessage: async ({ message }) => void left.delete(String(message.key)) })
    for (let waits = 0; waits < 600 && left.size > 0; waits++) await sleep(100)
  } finally {
    await consumer.disconnect()
  }
  return [...left]
}
