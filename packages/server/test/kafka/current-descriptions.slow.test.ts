// Virtual time.
import { setTimeout as sleep } from 'node:timers/promises'
import { KafkaCode } from '@quorate/kafka-protocol'
import * as api from '@quorate/kafka-protocol/messages'
import t, { type Test } from 'tap'
import { startQuorumAndBroker } from './support/quorum-and-broker.ts'
import { type WireClient, wireClient } from './support/wire-client.ts'

interface Status {
  readonly errorCode: number
  readonly errorMessage: string | null
}

const topic = { resourceType: 2, resourceName: 't' }
const anyAcl = {
  resourceTypeFilter: 1,
  resourceNameFilter: null,
  patternTypeFilter: 1,
  principalFilter: null,
  hostFilter: null,
  operation: 1,
  permissionType: 1,
}
const resources = [{ ...topic, configurationKeys: ['retention.ms'] }]
const describing = {
  configs: async (client) => (await client.request(api.DescribeConfigs, { resources })).results[0]!,
  acls: (client) => client.request(api.DescribeAcls, anyAcl),
  quotas: (client) => client.request(api.DescribeClientQuotas, { components: [] }),
  users: (client) => client.request(api.DescribeUserScramCredentials, { users: null }),
  reassignments: (client) => client.request(api.ListPartitionReassignments, { topics: null }),
  quorum: (client) =>
    client.request(api.DescribeQuorum, {
      topics: [{ topicName: '__cluster_metadata', partitions: [{ partitionIndex: 0 }] }],
    }),
} satisfies Record<string, (client: WireClient) => Promise<Status>>

async function start(t: Test) {
  const cluster = await startQuorumAndBroker(t)
  const connected = async <Result>(use: (client: WireClient) => Promise<Result>): Promise<Result> => {
    using client = await wireClient(cluster.address)
    return await use(client)
  }
  const describeAll = () => Promise.all(Object.values(describing).map((each) => connected<Status>(each)))
  return { ...cluster, connected, describeAll }
}

async function msOf(work: Promise<unknown>): Promise<number> {
  const startMs = performance.now()
  await work
  return performance.now() - startMs
}

t.test('a lagging broker describes what was changed through another node', async (t) => {
  const { controller, transport, connected, describeAll } = await start(t)
  transport.lag()
  const { execute } = controller
  await execute.legacyAlterConfigs({
    resources: [{ ...topic, configs: [{ name: 'retention.ms', value: '7' }] }],
  })
  const acl = { ...topic, patternType: 3, principal: 'User:a', host: '*', operation: 3, permissionType: 3 }
  await execute.createAcls({ creations: [acl] })
  const entity = [{ entityType: 'user', entityName: 'a' }]
  await execute.alterClientQuotas({ entries: [{ entity, ops: [{ key: 'producer_byte_rate', value: 8 }] }] })
  const secret = { salt: new Uint8Array(16), saltedPassword: new Uint8Array(32) }
  await execute.alterUserScramCredentials({
    deletions: [],
    upsertions: [{ name: 'a', mechanism: 1, iterations: 4_096, ...secret }],
  })
  const { offset } = controller
  const described = describeAll()
  const quorum = connected(describing.quorum)
  await sleep(1_000)
  transport.catchUp()
  t.has((await described).slice(0, 4), [
    { configs: [{ value: '7' }] },
    { resources: [{ acls: [{ principal: 'User:a' }] }] },
    { entries: [{ values: [{ value: 8 }] }] },
    { results: [{ user: 'a' }] },
  ])
  t.ok((await quorum).topics[0]!.partitions[0]!.highWatermark >= offset)
})

t.test('a description times out while the broker lags, and succeeds when it is repeated', async (t) => {
  const { controller, transport, connected, describeAll } = await start(t)
  transport.lag()
  await controller.execute.createTopics({ topics: [{ name: 'unseen' }] })
  const { configs, ...others } = describing
  const closed = t.rejects(connected(configs), /closed the connection/)
  const described = Promise.all(Object.values(others).map((each) => connected<Status>(each)))
  const metadata = connected((client) => client.request(api.Metadata, { topics: null }))
  const [describedMs, metadataMs] = await Promise.all([msOf(described), msOf(metadata)])
  for (const status of await described)
    t.match(status, { errorCode: KafkaCode.REQUEST_TIMED_OUT, errorMessage: /^repeat the request/ })
  await closed
  t.ok(describedMs < 8_500, `${describedMs} ms`)
  t.has(await metadata, { topics: [{ name: 't', errorCode: 0 }] })
  t.ok(metadataMs < 600, `${metadataMs} ms`)
  transport.catchUp()
  for (const { errorCode } of await describeAll()) t.equal(errorCode, 0)
})

t.test('descriptions outlast an election, and Metadata does not wait for it', async (t) => {
  const cluster = await start(t)
  cluster.isolateLeader()
  const { quorum: _, ...others } = describing
  const described = Promise.all(Object.values(others).map((each) => cluster.connected<Status>(each)))
  const metadataMs = await msOf(cluster.connected((client) => client.request(api.Metadata, { topics: null })))
  t.ok(metadataMs < 600, `${metadataMs} ms`)
  for (const { errorCode } of await described) t.equal(errorCode, 0)
})

t.test('waiting descriptions give their memory to the requests of other connections', async (t) => {
  const { controller, transport, connected } = await start(t)
  transport.lag()
  await controller.execute.createTopics({ topics: [{ name: 'unseen' }] })
  const described = Promise.all(Array.from({ length: 30 }, () => connected(describing.reassignments)))
  await sleep(400)
  const listedMs = await msOf(connected((client) => client.request(api.ListGroups, {})))
  t.ok(listedMs < 2_500, `${listedMs} ms`)
  for (const { errorCode } of await described) t.equal(errorCode, KafkaCode.REQUEST_TIMED_OUT)
})

t.test('a waiting description does not delay the closing of its broker', async (t) => {
  const { controller, broker, transport, connected } = await start(t)
  transport.lag()
  await controller.execute.createTopics({ topics: [{ name: 'unseen' }] })
  const rejected = t.rejects(connected(describing.acls), /closed the connection/)
  await sleep(100)
  const closedMs = await msOf(broker.close({ controlled: false }))
  t.ok(closedMs < 2_000, `${closedMs} ms`)
  await rejected
})
