import assert from 'node:assert/strict'
import { appendFileSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { freeAddress } from '@quorate/base/testing'
import { eventually } from '@quorate/testkit'
import kafkajs, { Partitioners, type Transaction } from 'kafkajs'
import { apacheKafka, clientOf, ProcessCluster, withAdmin } from '../cluster.ts'
import type { Target } from './checks.ts'
import { consume, patience, send, startJava } from './programs.ts'

/** Takes two offsets of partition 1: a record and the abort marker. */
async function abortTransaction(brokers: readonly string[], topic: string): Promise<void> {
  const producer = clientOf(brokers).producer({
    transactionalId: 'aborting',
    createPartitioner: Partitioners.DefaultPartitioner,
    retry: { retries: 10 },
  })
  try {
    let transaction!: Transaction
    await eventually('the transaction coordinator is loaded', async () => {
      await producer.connect()
      return (transaction = await producer.transaction())
    })
    await transaction.send({ topic, messages: [{ partition: 1, value: 'aborted' }] })
    await transaction.abort()
    await eventually('the abort marker is written', async () => {
      const ends = await withAdmin(brokers, (admin) => admin.fetchTopicOffsets(topic))
      return ends.some(({ high }) => high === '152')
    })
  } finally {
    await producer.disconnect()
  }
}

/** Checks of programs that are built on Kafka's clients. They throw if one fails. */
export const applications: Readonly<Record<string, (target: Target) => Promise<void>>> = {
  /** A distributed worker copies a file through a topic, and resumes from its config and offset topics after a restart. */
  async connect(target) {
    const [input, output, file] = ['in.txt', 'out.txt', 'connect.properties'].map((name) =>
      join(target.directory, name),
    ) as [string, string, string]
    const url = `http://${await freeAddress()}`
    const converter = 'org.apache.kafka.connect.storage.StringConverter'
    const worker = {
      'bootstrap.servers': target.bootstrap,
      'group.id': 'connect',
      listeners: url,
      'key.converter': converter,
      'value.converter': converter,
      'plugin.discovery': 'service_load',
      'config.storage.topic': 'connect-configs',
      'offset.storage.topic': 'connect-offsets',
      'status.storage.topic': 'connect-status',
      'scheduled.rebalance.max.delay.ms': 0,
    }
    writeFileSync(
      file,
      Object.entries(worker)
        .map(([key, value]) => `${key}=${value}\n`)
        .join(''),
    )
    const connectors = {
      source: { 'connector.class': 'FileStreamSource', file: input, topic: 'file' },
      sink: { 'connector.class': 'FileStreamSink', file: output, topics: 'file' },
    }
    for (const round of [1, 2]) {
      appendFileSync(
        input,
        Array.from({ length: 100 }, (_, line) => `round ${round}, line ${line}\n`).join(''),
      )
      await using _ = startJava(target, 'connect', ['org.apache.kafka.connect.cli.ConnectDistributed', file])
      for (const [name, config] of round === 1 ? Object.entries(connectors) : []) {
        const request = {
          method: 'PUT',
          headers: { 'content-type': 'application/json' },
          body: JSON.stringify(config),
        }
        await eventually(
          `the ${name} connector exists`,
          async () => (await fetch(`${url}/connectors/${name}/config`, request)).ok,
          patience,
        )
      }
      await eventually(
        'the file is copied',
        () => readFileSync(output, 'utf8').includes(`round ${round}, line 99\n`),
        patience,
      )
      assert.equal(readFileSync(output, 'utf8'), readFileSync(input, 'utf8'))
    }
  },

  /** Follows docs/kafka/moving-from-kafka.md, from an Apache Kafka broker. */
  async mirror(target) {
    const directory = join(target.directory, 'apache')
    mkdirSync(directory)
    await using old = await ProcessCluster.format({
      server: apacheKafka,
      directory,
      nodes: 1,
      properties: {
        'transaction.state.log.replication.factor': 1,
        'transaction.state.log.min.isr': 1,
        'transaction.state.log.num.partitions': 1,
      },
    })
    old.start()
    await old.settled()
    const [brokers, topic, groupId] = [target.bootstrap.split(','), 'payments', 'ledger']
    const messages = Array.from({ length: 300 }, (_, n) => ({
      partition: 1,
      key: `key-${n}`,
      value: `value-${n}`,
      headers: { n: String(n) },
      timestamp: String(Date.now() - n),
    }))
    const configEntries = [{ name: 'retention.ms', value: '123456789' }]
    await withAdmin(old.brokers, (admin) =>
      admin.createTopics({ topics: [{ topic, numPartitions: 2, configEntries }] }),
    )
    await send(old.brokers, topic, messages.slice(0, 150))
    await abortTransaction(old.brokers, topic)
    await send(old.brokers, topic, messages.slice(150))
    await eventually('the old cluster has a group', async () => {
      await withAdmin(old.brokers, async (admin) => {
        // The copy then has other offsets than the original.
        await admin.fetchTopicOffsets(topic)
        await admin.deleteTopicRecords({ topic, partitions: [{ partition: 1, offset: '100' }] })
        await admin.setOffsets({ groupId, topic, partitions: [{ partition: 1, offset: '302' }] })
      })
      return true
    })

    const guide = readFileSync(join(import.meta.dirname, '../../../docs/kafka/moving-from-kafka.md'), 'utf8')
    const properties = /```properties\n(.*?)```/s.exec(guide)![1]!
    const file = join(directory, 'mm2.properties')
    writeFileSync(
      file,
      properties.replace('kafka-1:9092', old.brokers.join()).replace('quorate-1:9092', target.bootstrap),
    )
    {
      await using _ = startJava(target, 'mirror', ['org.apache.kafka.connect.mirror.MirrorMaker', file])
      await eventually(
        'the group has no lag in the new cluster',
        async () => {
          const [offsets] = await withAdmin(brokers, (admin) =>
            admin.fetchOffsets({ groupId, topics: [topic] }),
          )
          return offsets!.partitions.some(({ partition, offset }) => partition === 1 && offset === '200')
        },
        patience,
      )
    }

    const copied = await consume(brokers, { topic, groupId: 'reader' }, ({ length }) => length >= 200)
    assert.deepEqual(
      copied.map(({ key, value, headers, timestamp }) => ({
        partition: 1,
        key: String(key),
        value: String(value),
        headers: { n: String(headers?.['n']) },
        timestamp,
      })),
      messages.slice(100),
    )
    const resources = [
      { type: kafkajs.ConfigResourceTypes.TOPIC, name: topic, configNames: ['retention.ms'] },
    ]
    const described = await withAdmin(brokers, (admin) =>
      admin.describeConfigs({ resources, includeSynonyms: false }),
    )
    assert.equal(described.resources[0]!.configEntries[0]!.configValue, '123456789')
    await send(brokers, topic, [{ partition: 1, value: 'after the switch' }])
    const resumed = await consume(brokers, { topic, groupId }, ({ length }) => length > 0)
    assert.deepEqual(
      resumed.map(({ value }) => String(value)),
      ['after the switch'],
    )
  },
}
