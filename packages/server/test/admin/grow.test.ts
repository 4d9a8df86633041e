// Virtual time.
import { writeFileSync } from 'node:fs'
import { silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { defineController, supportedFeatures } from '@quorate/controller'
import { isrConfirmation } from '@quorate/controller/internal'
import { openStore } from '@quorate/store'
import t, { type Test } from 'tap'
import { run } from '../cli/quorate.ts'

/** The topic `accounts` is on a shard server, and the others are on one of Kafka's brokers. */
async function openCluster(t: Test) {
  const address = await freeAddress()
  // The brokers send only one heartbeat.
  const store = await openStore(defineController({ sessionTimeoutMs: 3_600_000 }), {
    path: t.testdir(),
    id: 1,
    peers: { 1: address },
    logger: silentLogger,
  })
  t.teardown(() => store.close())
  const { execute } = store
  await execute.beginCluster({ clusterId: 'here' })
  for (const [brokerId, features, names] of [
    [11, [isrConfirmation], ['accounts']],
    [12, [], ['orders', '__consumer_offsets', '__transaction_state']],
  ] as const) {
    const { brokerEpoch } = await execute.registerBroker({
      brokerId,
      clusterId: 'here',
      incarnationId: names[0],
      listeners: [],
      features: [...supportedFeatures, ...features],
      logDirs: [names[0]],
    })
    await execute.heartbeat({ brokerId, brokerEpoch, currentMetadataOffset: store.offset })
    await execute.createTopics({
      topics: names.map((name) => ({ name, assignments: [{ partitionIndex: 0, brokerIds: [brokerId] }] })),
    })
  }
  return {
    store,
    address,
    grow: (line: string) => run(['topics', 'grow', ...line.split(' '), '--bootstrap', address]),
  }
}

const refusal = /^error INVALID_PARTITIONS: .*topic accounts has shards.*create a larger topic/

t.test('topics grow refuses a topic of shards, and the internal topics', async (t) => {
  const { store, grow } = await openCluster(t)
  t.match(await grow('accounts --partitions 2'), { code: 1, stdout: /^$/, stderr: refusal })
  const { stdout } = await grow('accounts --partitions 2 --json')
  t.match(JSON.parse(stdout), [{ name: 'accounts', error: 'INVALID_PARTITIONS' }])
  for (const name of ['__consumer_offsets', '__transaction_state'])
    t.match(await grow(`${name} --partitions 2`), {
      code: 1,
      stderr: /^error INVALID_REQUEST: .*cannot grow/,
    })
  t.equal(store.image.partitions.size, 4)
})

t.test("topics grow extends a topic on Kafka's brokers", async (t) => {
  const { grow } = await openCluster(t)
  t.same(await grow('orders --partitions 2'), { code: 0, stdout: 'orders has 2 partitions\n', stderr: '' })
})

t.test('topics apply changes nothing if a topic of shards would grow', async (t) => {
  const { store, address } = await openCluster(t)
  const file = `${t.testdirName}/topics.yaml`
  const resource = (name: string) =>
    `apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\nmetadata: { name: ${name} }\nspec: { partitions: 2 }\n`
  writeFileSync(file, ['orders', 'accounts'].map(resource).join('---\n'))
  for (const more of [['--dry-run'], []])
    t.match(await run(['topics', 'apply', file, ...more, '--bootstrap', address]), {
      code: 1,
      stderr: refusal,
    })
  t.equal(store.image.partitions.size, 4)
})
