import { readFileSync } from 'node:fs'
import t from 'tap'
import { parseServerProperties } from '../../src/config/properties/server-properties.ts'

const sample = readFileSync(new URL('testdata/server.properties', import.meta.url), 'utf8')
const parse = (...lines: readonly string[]) => parseServerProperties(sample + lines.join('\n'), 'f')
const protocols = (controller: string, client: string): string =>
  `listener.security.protocol.map=CONTROLLER:${controller},PLAINTEXT:${client}`
const pem = ['key', 'trust'].flatMap((kind) => [
  `ssl.${kind}store.type=PEM`,
  `ssl.${kind}store.location=${kind}.pem`,
])
const scram = [protocols('SSL', 'SASL_SSL'), ...pem, 'sasl.enabled.mechanisms=SCRAM-SHA-512']
const authorizer = 'authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer'

t.test('a combined node is translated, and the ignored keys are named', async (t) => {
  const { config, notices, topicDefaults } = parse()
  t.has(config, {
    nodeId: 1,
    dataDirectory: '/var/lib/kafka',
    listener: { host: '0.0.0.0', port: 9093, advertised: 'localhost:9093' },
    controllers: [{ id: 1, address: 'localhost:9093' }],
    kafka: {
      listeners: [{ name: 'PLAINTEXT', host: '0.0.0.0', port: 9092, advertised: 'localhost:9092' }],
      autoCreateTopics: false,
      offsetsTopicReplicationFactor: 1,
    },
  })
  t.strictSame(notices, ['f: these keys are ignored: num.network.threads'])
  t.strictSame(
    topicDefaults.map(({ name, value }) => `${name}=${value}`),
    ['num.partitions=4', 'log.retention.hours=72'],
  )
  const untidy = sample.replaceAll('=', ' : ').replaceAll(',', ' , \\\n   ').replaceAll('\n', '\r\n')
  t.strictSame(parseServerProperties(untidy, 'f').config, config)
  t.match(parse('node.id=2').notices[0], 'f:19: this line overrides the value on line 3')
})

t.test('the keys of KIP-848 groups are translated, and unsupported items are named', async (t) => {
  const { config, notices } = parse(
    'group.coordinator.rebalance.protocols=classic,consumer,streams',
    'group.consumer.assignors=org.apache.kafka.coordinator.group.assignor.RangeAssignor,uniform',
    'group.consumer.session.timeout.ms=9000',
    'group.consumer.heartbeat.interval.ms=800',
    'group.consumer.max.size=7',
  )
  t.has(config.kafka, {
    groupProtocols: ['classic', 'consumer'],
    groupConsumerAssignors: ['range', 'uniform'],
    groupConsumerSessionTimeoutMs: 9_000,
    groupConsumerHeartbeatIntervalMs: 800,
    groupConsumerMaxSize: 7,
  })
  t.match(notices.at(-1), /not supported: streams$/)
})

t.test('a broker replicates over a port of its own', async (t) => {
  const broker = ['process.roles=broker', 'controller.quorum.voters=9@c:9093', 'listeners=PLAINTEXT://:9092']
  broker.push('advertised.listeners=PLAINTEXT://b:9092')
  t.strictSame(parse(...broker).config.listener, { host: 'b', port: 0 })
  const { listener } = parse(...broker, 'quorate.replication.port=9094').config
  t.strictSame(listener, { host: '0.0.0.0', port: 9094, advertised: 'b:9094' })
})

t.test('TLS, SASL and the authorizer are translated', async (t) => {
  const own = 'listener.name.plaintext.ssl.keystore.location=client.pem'
  const { config } = parse(...scram, own, authorizer, 'super.users=User:CN=a,O=b;User:admin')
  t.has(config, { tls: { key: 'key.pem', authorities: 'trust.pem' }, authorizer: 'StandardAuthorizer' })
  t.strictSame(config.superUsers, ['User:CN=a,O=b', 'User:admin'])
  const [listener] = config.kafka!.listeners
  t.has(listener, { tls: { key: 'client.pem' }, saslMechanisms: ['SCRAM-SHA-512'] })
  t.equal(listener?.tls?.authorities, undefined, 'a certificate cannot replace the login')
  const mutual = parse(protocols('SSL', 'SSL'), ...pem, 'ssl.client.auth=required').config.kafka!.listeners
  t.notMatch(parse(protocols('SSL', 'PLAINTEXT'), ...pem, 'ssl.client.auth=required').notices[0], /ssl/)
  t.has(mutual, [{ requireClientCertificate: true, tls: { authorities: 'trust.pem' } }])
})

t.test('TLS 1.2 and the lifetime of logins are translated', async (t) => {
  const listener = (...lines: string[]) => parse(...scram, ...lines).config.kafka!.listeners[0]!
  t.equal(listener().tls?.minVersion, undefined)
  t.equal(listener('ssl.enabled.protocols=TLSv1.3', 'ssl.protocol=TLSv1.2').tls?.minVersion, undefined)
  for (const line of [
    'ssl.protocol=TLSv1.2',
    'listener.name.plaintext.ssl.enabled.protocols=TLSv1.2, TLSv1.3',
  ])
    t.equal(listener(line).tls?.minVersion, 'TLSv1.2', line)
  const key = 'connections.max.reauth.ms'
  t.equal(listener().loginLifetimeMs, undefined)
  t.equal(listener(`${key}=60000`).loginLifetimeMs, 60_000)
  t.equal(listener(`${key}=0`).loginLifetimeMs, 0)
  t.equal(listener(`${key}=9223372036854775807`).loginLifetimeMs, 0)
  t.equal(listener(`${key}=0`, `listener.name.plaintext.scram-sha-512.${key}=5000`).loginLifetimeMs, 5_000)
  t.match(parse(`${key}=60000`).notices[0], key, 'without SASL it is named as ignored')
})

t.test('connection limits are translated, and a batch size that cannot be honoured is named', async (t) => {
  const limits = ['max.connections=100', 'max.connections.per.ip=5', 'max.connections.per.ip.overrides=a:9']
  const { config, notices } = parse(...limits, 'message.max.bytes=15728640')
  t.has(config.kafka, { maxConnections: 100, maxConnectionsPerIp: 5, maxConnectionsPerIpOverrides: 'a:9' })
  t.match(notices, [/^(?!.*max\.connections)/, 'f:22: message.max.bytes has no effect above 8388608'])
})

t.test('with three controllers, the offsets topic waits for three brokers', async (t) => {
  const replicas = (...lines: string[]) =>
    parse('offsets.topic.replication.factor=', ...lines).config.kafka!.offsetsTopicReplicationFactor
  t.equal(replicas('controller.quorum.voters=1@a:9093,2@b:9093,3@c:9093', 'default.replication.factor=1'), 3)
  t.equal(replicas(), -1)
})

t.test('invalid values, and security that cannot be honoured, are refused by key', async (t) => {
  const jaas = 'org.apache.kafka.common.security.plain.PlainLoginModule required user_a="hunter2";'
  const cases: readonly (readonly string[])[] = [
    ['node.id=one'],
    ['node.id=-1'],
    ['process.roles=brokr'],
    ['log.dirs=a,b'],
    ['log.dirs="/data"'],
    ['log.dirs=/data # fast disk'],
    ['log.dirs=~/data'],
    ['listeners=localhost:9092'],
    ['advertised.listeners=PLAINTEXT://0.0.0.0:9092,OTHER://a:1'],
    ['controller.quorum.bootstrap.servers=other:9093'],
    ['controller.quorum.voters=localhost:9093'],
    ['log.retention.hours=7d'],
    ['auto.create.topics.enable=yes'],
    ['broker.heartbeat.interval.ms=8000'],
    [protocols('SASL_SSL', 'PLAINTEXT')],
    [protocols('PLAINTEXT', 'SSL')],
    [authorizer],
    ['authorizer.class.name=com.example.Opa'],
    ['authoriser.class.name=x'],
    ['create.topic.policy.class.name=com.example.Policy'],
    ['max.connections.per.ip=0'],
    [...scram, 'ssl.keystore.type=JKS'],
    [...scram, 'ssl.enabled.protocols=TLSv1.1'],
    [...scram, 'connections.max.reauth.ms=-1'],
    [...scram, 'sasl.enabled.mechanisms=GSSAPI,PLAIN'],
    [...scram, 'ssl.cipher.suites=TLS_AES_256_GCM_SHA384'],
    [...scram, 'ssl.principal.mapping.rules=RULE:^CN=(.*)$/$1/'],
    [...scram, 'listener.name.plaintext.ssl.client.auth=required'],
    [...scram, `listener.name.plaintext.plain.sasl.jaas.config=${jaas}`],
    [protocols('SSL', 'SSL'), ...pem, 'ssl.client.auth=requested'],
  ]
  for (const lines of cases) {
    const key = lines.at(-1)!.split('=')[0]!
    const message = new RegExp(`^f:${18 + lines.length}: "${key}" (?!.*hunter2)`)
    t.throws(() => parse(...lines), { code: 'CONFIG_INVALID', message }, lines.at(-1)!)
  }
})
