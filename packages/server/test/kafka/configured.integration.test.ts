import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { freePort } from '@quorate/base/testing'
import { makeAuthority } from '@quorate/testkit/authority'
import t from 'tap'
import { parseConfig } from '../../src/config/load-config.ts'
import { run, start } from '../cli/quorate.ts'
import { singleNode } from '../cli/single-node.ts'
import { kafkajs } from './support/requests.ts'

t.test('the config file of the guide is valid, and a file without the section has no Kafka', async (t) => {
  const read = (page: string) => readFile(new URL(`../../../../docs/${page}.md`, import.meta.url), 'utf8')
  const guide = (await Promise.all(['kafka/clients', 'reference/kafka-settings'].map(read))).join('\n')
  const { kafka } = parseConfig(/```yaml\n(.*?)```/s.exec(guide)![1]!, 'clients.md')
  t.has(kafka, { listeners: [{ port: 9092 }], autoCreateTopics: true, groupInitialRebalanceDelayMs: 3_000 })
  for (const key of Object.keys(kafka!)) t.ok(guide.includes(`\`${key}\``), key)
  t.notOk('kafka' in parseConfig(singleNode(1), 'node.yaml'))
})

t.test('mistakes in the section are reported with their line', async (t) => {
  const listener = (rest = '', host = 'a') => `{ name: A, host: ${host}, port: 2${rest} }`
  for (const [section, message] of [
    [`{ listeners: [${listener('', '0.0.0.0')}] }`, /"advertised"/],
    [`{ listeners: [${listener(', advertised: "0.0.0.0:2"')}] }`, /"advertised"/],
    [`{ listeners: [${listener()}, ${listener()}] }`, /listed twice/],
    [`{ listeners: [${listener(', tls: { certificate: c, key: k }')}] }`, /"tls.authorities"/],
    [`{ listeners: [${listener(', requireClientCertificate: true')}] }`, /"tls.authorities"/],
    [`{ listeners: [${listener(', saslMechanisms: [GSSAPI]')}] }`, /PLAIN/],
    [`{ listeners: [${listener()}], autoCreateTopic: true }`, /autoCreateTopics/],
    [`{ listeners: [${listener()}], groupMaxSessionTimeoutMs: 1 }`, /groupMinSessionTimeoutMs/],
  ] as const) {
    const parse = () => parseConfig(singleNode(1, `kafka: ${section}`), 'node.yaml')
    t.throws(parse, { code: 'CONFIG_INVALID', message })
    t.throws(parse, { message: /node\.yaml\D+7/ })
  }
})

t.test('quorate start serves SASL over TLS, and retains records and offsets across SIGKILL', async (t) => {
  const [port, kafkaPort] = [await freePort(), await freePort()]
  const { certificate, key, authorities } = await (await makeAuthority()).issue({ name: 'broker' })
  const section = `kafka:
  offsetsTopicPartitions: 1
  groupInitialRebalanceDelayMs: 0
  listeners:
    - { name: A, host: 127.0.0.1, port: ${kafkaPort}, tls: { certificate: crt, key: key }, saslMechanisms: [PLAIN] }`
  const config = join(
    t.testdir({ 'node.yaml': singleNode(port, section), crt: certificate, key }),
    'node.yaml',
  )
  const user = 'SCRAM-SHA-256=[name=alice,password=wonderland]'
  await run(['format', '--config', config, '--cluster-id', 'c', '--add-scram', user])
  const client = kafkajs(
    { bootstrapServers: [`127.0.0.1:${kafkaPort}`] },
    { ssl: { ca: authorities }, sasl: { mechanism: 'plain', username: 'alice', password: 'wonderland' } },
  )
  const withNode = async (action: (admin: ReturnType<typeof client.admin>) => Promise<void>) => {
    const node = start(['start', '--config', config])
    const admin = client.admin()
    try {
      await node.printed('"ready"')
      await admin.connect()
      await action(admin)
    } finally {
      await admin.disconnect()
      await node.kill()
    }
  }
  await withNode(async (admin) => {
    await admin.createTopics({ topics: [{ topic: 't' }] })
    const producer = client.producer()
    await producer.connect()
    await producer.send({ topic: 't', messages: [{ value: 'a' }, { value: 'b' }] })
    await producer.disconnect()
    await admin.setOffsets({ groupId: 'g', topic: 't', partitions: [{ partition: 0, offset: '1' }] })
  })
  await withNode(async (admin) => {
    t.has(await admin.fetchTopicOffsets('t'), [{ low: '0', high: '2' }])
    t.has(await admin.fetchOffsets({ groupId: 'g' }), [{ topic: 't', partitions: [{ offset: '1' }] }])
  })

  await writeFile(config, singleNode(port))
  t.match(await run(['start', '--config', config]), {
    stderr: /holds records, but the config file has no "kafka" section/,
  })
})
