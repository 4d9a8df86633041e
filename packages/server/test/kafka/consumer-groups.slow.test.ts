// Virtual time.
import { readFileSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { AclOperation, ConfigResource, ResourceType } from '@quorate/controller'
import { KafkaCode } from '@quorate/kafka-protocol'
import type { Encodable } from '@quorate/kafka-protocol/codec'
import * as api from '@quorate/kafka-protocol/messages'
import t from 'tap'
import { startKafka } from '../../src/embedded/index.ts'
import { consumerGroupScenario } from './support/consumer-group-scenario.ts'
import { errorsOf } from './support/requests.ts'
import { type WireClient, wireClient } from './support/wire-client.ts'

const settings = { offsetsTopicPartitions: 1 }

async function join(client: WireClient, fields: Encodable<typeof api.ConsumerGroupHeartbeat.request>) {
  await client.request(api.FindCoordinator, { coordinatorKeys: ['g'] })
  const request = { groupId: 'g', memberId: 'm', rebalanceTimeoutMs: 1_000, topicPartitions: [], ...fields }
  return client.request(api.ConsumerGroupHeartbeat, request)
}

// Apache Kafka 4.1.1 differs in three lines: it lacks KIP-1251, lets a classic member join a live group, and responds to the commit
// to an unknown group with GROUP_ID_NOT_FOUND.
t.test('a group gives the recorded responses throughout its life', async (t) => {
  await using kafka = await startKafka({ settings })
  const recorded = readFileSync(new URL('testdata/consumer-groups.txt', import.meta.url), 'utf8')
  t.strictSame(await consumerGroupScenario(kafka.bootstrapServers[0]!), recorded.trim().split('\n'))
})

t.test(
  'a heartbeat that has waited is dropped if its connection has closed, but a leave is not',
  async (t) => {
    await using kafka = await startKafka({ settings, topics: ['t'] })
    using client = await wireClient(kafka.bootstrapServers[0]!)
    await client.request(api.FindCoordinator, { coordinatorKeys: ['g'] })
    const members = async () => {
      await delay(500)
      const { groups } = await client.request(api.ConsumerGroupDescribe, { groupIds: ['g'] })
      return groups[0]!.members.map(({ memberId }) => memberId)
    }
    const abandon = async (memberId: string, memberEpoch: number) => {
      using other = await wireClient(kafka.bootstrapServers[0]!)
      const fields = { memberId, memberEpoch, subscribedTopicNames: ['t'], topicPartitions: [] }
      other
        .request(api.ConsumerGroupHeartbeat, { groupId: 'g', rebalanceTimeoutMs: 1_000, ...fields })
        .catch(() => undefined)
    }
    // The first heartbeat of a cluster waits until the controller has finalized a feature.
    await abandon('late', 0)
    await delay(500)
    await join(client, { subscribedTopicNames: ['t'] })
    t.same(await members(), ['m'])
    await abandon('m', -1)
    t.same(await members(), [])
  },
)

t.test('subscriptions and descriptions follow the ACLs on topics', async (t) => {
  await using kafka = await startKafka({
    settings,
    users: { admin: 'pw', alice: 'pw' },
    superUsers: ['User:admin'],
    topics: ['mine', 'secret'],
  })
  const logIn = async (user: string) => {
    const client = await wireClient(kafka.bootstrapServers[0]!)
    await client.request(api.SaslHandshake, { mechanism: 'PLAIN' })
    await client.request(api.SaslAuthenticate, { authBytes: Buffer.from(`\0${user}\0pw`) })
    return client
  }
  using admin = await logIn('admin')
  using alice = await logIn('alice')
  const acl = {
    resourcePatternType: 3,
    principal: 'User:alice',
    host: '*',
    operation: AclOperation.read,
    permissionType: 3,
  }
  const allow = (resourceType: number, resourceName: string) =>
    admin.request(api.CreateAcls, { creations: [{ ...acl, resourceType, resourceName }] })
  const described = async () =>
    errorsOf((await alice.request(api.ConsumerGroupDescribe, { groupIds: ['g'] })).groups).join()
  const matchedTopics = async () =>
    (await join(alice, { subscribedTopicRegex: '[a-z]+' })).assignment?.topicPartitions.length
  await allow(ResourceType.group, 'g')
  await allow(ResourceType.topic, 'mine')

  t.same(errorsOf([await join(alice, { subscribedTopicNames: ['mine', 'secret'] })]), [
    'TOPIC_AUTHORIZATION_FAILED',
  ])
  t.equal(await matchedTopics(), 1)
  t.equal(await described(), 'NONE')
  await join(admin, { memberId: 'other', subscribedTopicNames: ['secret'] })
  t.equal(await described(), 'TOPIC_AUTHORIZATION_FAILED')
  await join(admin, { memberId: 'other', memberEpoch: -1 })
  await allow(ResourceType.topic, 'secret')
  while ((await matchedTopics()) !== 2) await delay(20)
  t.equal(await described(), 'NONE')
})

t.test('settings and group configs have their effect, and are described', async (t) => {
  await using kafka = await startKafka({
    topics: ['t'],
    settings: { ...settings, groupConsumerAssignors: ['range'], groupConsumerHeartbeatIntervalMs: 70 },
  })
  using client = await wireClient(kafka.bootstrapServers[0]!)
  const subscribedTopicNames = ['t']
  const group = { resourceType: ConfigResource.group, resourceName: 'g' }
  const name = 'consumer.heartbeat.interval.ms'
  const interval = async () => {
    const { results } = await client.request(api.DescribeConfigs, {
      resources: [{ ...group, configurationKeys: [name] }],
    })
    return [results[0]!.configs[0]!.value, (await join(client, { subscribedTopicNames })).heartbeatIntervalMs]
  }
  t.same(await interval(), ['70', 70])
  await client.request(api.IncrementalAlterConfigs, {
    resources: [{ ...group, configs: [{ name, value: '6000' }] }],
  })
  t.same(await interval(), ['6000', 6_000])
  await client.request(api.CreatePartitions, { topics: [{ name: 't', count: 2, assignments: null }] })
  t.same((await join(client, { subscribedTopicNames })).assignment?.topicPartitions[0]?.partitions, [0, 1])
  const refused = [
    await join(client, { subscribedTopicNames, serverAssignor: 'uniform' }),
    await join(client, { subscribedTopicNames, memberId: 'm'.repeat(256) }),
    await join(client, { subscribedTopicNames: Array.from({ length: 20_001 }, String) }),
  ]
  t.same(errorsOf(refused), ['UNSUPPORTED_ASSIGNOR', 'INVALID_REQUEST', 'INVALID_REQUEST'])
})

t.test('the consumer protocol can be disabled', async (t) => {
  await using kafka = await startKafka({ settings: { ...settings, groupProtocols: ['classic'] } })
  using client = await wireClient(kafka.bootstrapServers[0]!)
  t.equal((await join(client, { subscribedTopicNames: ['t'] })).errorCode, KafkaCode.UNSUPPORTED_VERSION)
})
