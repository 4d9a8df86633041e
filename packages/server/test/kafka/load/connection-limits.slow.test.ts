// Virtual time.
import { connect } from 'node:net'
import { ConfigOperation, ConfigResource } from '@quorate/controller'
import { ApiVersions, IncrementalAlterConfigs } from '@quorate/kafka-protocol/messages'
import t, { type Test } from 'tap'
import { parseServerProperties } from '../../../src/config/properties/server-properties.ts'
import { startKafka, type StartKafkaOptions } from '../../../src/embedded/index.ts'
import { wireClient } from '../support/wire-client.ts'

async function brokerWith(t: Test, options: StartKafkaOptions = {}) {
  const kafka = await startKafka(options)
  t.teardown(() => kafka.close())
  const port = Number(kafka.bootstrapServers[0]!.split(':')[1])
  const open = async (localAddress = '127.0.0.1') => {
    const client = await wireClient(connect({ host: '127.0.0.1', port, localAddress }))
    t.teardown(() => client[Symbol.dispose]())
    const outcome = client.request(ApiVersions, {}).then(
      () => 'served',
      () => 'closed',
    )
    return { client, outcome }
  }
  const served = async (count: number, localAddress?: string) => {
    let total = 0
    for (let index = 0; index < count; index++)
      if ((await (await open(localAddress)).outcome) === 'served') total++
    return total
  }
  const { client: admin } = await open()
  /** Sets a dynamic config, and waits until the broker has it. */
  const set = async (resourceName: string, name: string, value: string) => {
    const configs = [{ name, value, configOperation: ConfigOperation.set }]
    const { responses } = await admin.request(IncrementalAlterConfigs, {
      resources: [{ resourceType: ConfigResource.broker, resourceName, configs }],
    })
    t.equal(responses[0]!.errorCode, 0)
  }
  return { open, served, set, admin }
}

t.test('connections beyond the limit of their address are closed', async (t) => {
  const { served, set } = await brokerWith(t, { settings: { maxConnectionsPerIp: 3 } })
  t.equal(await served(5), 2)
  await set('', 'max.connections.per.ip', '5')
  t.equal(await served(5), 2, "the cluster's value overrides the static one")
  await set('1', 'max.connections.per.ip', '6')
  t.equal(await served(5), 1, "the broker's own value overrides the cluster's")
  await set('', 'max.connections.per.ip.overrides', 'not an entry, [::1]:0, 127.0.0.1:8')
  t.equal(await served(5), 2)
  await set('', 'max.connections.per.ip.overrides', 'localhost:9')
  t.equal(await served(5), 1)
})

t.test('a connection beyond max.connections waits until another closes or the limit rises', async (t) => {
  const { open, set, admin } = await brokerWith(t, { settings: { maxConnections: 2 } })
  const [second, third, fourth] = [await open(), await open(), await open()]
  const isWaiting = async ({ outcome }: typeof third) => {
    for (let round = 0; round < 5; round++) await admin.request(ApiVersions, {})
    return (await Promise.race([outcome, Promise.resolve('waiting')])) === 'waiting'
  }
  t.same([await second.outcome, await isWaiting(third)], ['served', true])
  second.client[Symbol.dispose]()
  t.same([await third.outcome, await isWaiting(fourth)], ['served', true])
  await set('', 'max.connections', '3')
  t.equal(await fourth.outcome, 'served')
})

t.test('connections beyond the creation rate are delayed', async (t) => {
  const { served, set } = await brokerWith(t)
  await set('', 'max.connection.creation.rate', '20')
  const startMs = performance.now()
  t.equal(await served(30), 30)
  t.ok(performance.now() - startMs >= 490)
})

t.test('server.properties sets the limits and the memory budget', async (t) => {
  const lines = [
    'process.roles=broker',
    'node.id=1',
    'controller.quorum.voters=2@localhost:9093',
    'controller.listener.names=CONTROLLER',
    'listeners=PLAINTEXT://localhost:9092',
    'log.dirs=/data',
    'max.connections=100',
    'max.connections.per.ip=10',
    'max.connection.creation.rate=5',
    'quorate.memory.budget.bytes=67108864',
  ]
  const parse = (overrides: string) =>
    parseServerProperties(
      [...lines, `max.connections.per.ip.overrides=${overrides}`].join('\n'),
      'server.properties',
    )
  t.has(parse('gateway:50, 10.0.0.1:0').config.kafka, {
    maxConnections: 100,
    maxConnectionsPerIp: 10,
    maxConnectionsPerIpOverrides: 'gateway:50, 10.0.0.1:0',
    maxConnectionCreationRate: 5,
    memoryBudgetBytes: 2 ** 26,
  })
  t.throws(() => parse('gateway'), /max\.connections\.per\.ip\.overrides/)
})
