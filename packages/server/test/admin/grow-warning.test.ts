// Virtual time.
import { writeFileSync } from 'node:fs'
import { silentLogger } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { commandNeeds, type Controller, defineController, supportedFeatures } from '@quorate/controller'
import { openStore, type Store } from '@quorate/store'
import t, { type Test } from 'tap'
import { run } from '../cli/quorate.ts'

/** The topic `accounts` is on a server of `shards`, and `orders` on one of Kafka's brokers. */
async function openCluster(t: Test, isAllowed: (operation: string) => boolean = () => true) {
  const address = await freeAddress()
  // The brokers send only one heartbeat.
  const store: Store<Controller> = await openStore(defineController({ sessionTimeoutMs: 3_600_000 }), {
    path: t.testdir(),
    id: 1,
    peers: { 1: address },
    logger: silentLogger,
    authorization: {
      isAllowed: ({ operation }) => isAllowed(operation),
      commandNeeds: (call) => commandNeeds(call, store.image),
    },
  })
  t.teardown(() => store.close())
  const { execute } = store
  await execute.beginCluster({ clusterId: 'here' })
  for (const [brokerId, endPoint, name] of [
    [11, 'SHARDS', 'accounts'],
    [12, 'PLAINTEXT', 'orders'],
  ] as const) {
    const { brokerEpoch } = await execute.registerBroker({
      brokerId,
      clusterId: 'here',
      incarnationId: name,
      listeners: [{ name: endPoint, host: 'localhost', port: 1, securityProtocol: 0 }],
      features: supportedFeatures,
      logDirs: [name],
    })
    await execute.heartbeat({ brokerId, brokerEpoch, currentMetadataOffset: store.offset })
    await execute.createTopics({
      topics: [{ name, assignments: [{ partitionIndex: 0, brokerIds: [brokerId] }] }],
    })
  }
  return {
    store,
    address,
    grow: (line: string) => run(['topics', 'grow', ...line.split(' '), '--bootstrap', address]),
  }
}

const warning = /^warning: accounts has replicas on servers of shards, and growing moves no data.*\n$/

t.test('topics grow warns of a topic on servers of shards, and otherwise prints the same', async (t) => {
  const { grow } = await openCluster(t)
  t.match(await grow('accounts --partitions 2'), {
    code: 0,
    stdout: /^accounts has 2 partitions\n$/,
    stderr: warning,
  })
  const outcome = await grow('accounts --partitions 3 --json')
  t.match(outcome, { code: 0, stderr: warning })
  t.same(JSON.parse(outcome.stdout), [{ name: 'accounts', partitions: 3 }])
  t.match(await grow('accounts --partitions 1'), { code: 1, stderr: /^error INVALID_PARTITIONS.*\n$/ })
})

t.test("topics grow does not warn of a topic on Kafka's brokers", async (t) => {
  const { store, grow } = await openCluster(t)
  // Otherwise the new partition could be placed on it.
  await store.execute.alterBrokerDrain({ brokerId: 11, drained: true })
  t.same(await grow('orders --partitions 2'), { code: 0, stdout: 'orders has 2 partitions\n', stderr: '' })
})

t.test('topics grow needs no right to describe', async (t) => {
  const { grow } = await openCluster(t, (operation) => operation !== 'describe')
  t.same(await grow('accounts --partitions 2'), {
    code: 0,
    stdout: 'accounts has 2 partitions\n',
    stderr: '',
  })
})

t.test('the plan of topics apply warns before a topic on servers of shards grows', async (t) => {
  const { address } = await openCluster(t)
  const file = `${t.testdirName}/topics.yaml`
  const resource = (name: string) =>
    `apiVersion: kafka.strimzi.io/v1beta2\nkind: KafkaTopic\nmetadata: { name: ${name} }\nspec: { partitions: 2 }\n`
  writeFileSync(file, ['accounts', 'orders'].map(resource).join('---\n'))
  t.match(await run(['topics', 'apply', file, '--dry-run', '--bootstrap', address]), {
    code: 2,
    stderr: warning,
  })
})
