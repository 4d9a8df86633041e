// Own process: it changes the environment.
import { existsSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { silentLogger } from '@quorate/base'
import { freeAddress, freePort } from '@quorate/base/testing'
import { memoryPartitionStorage } from '@quorate/broker'
import { controller } from '@quorate/controller'
import { openNode } from '@quorate/server'
import { defineShards, serveDefinition } from '@quorate/shards'
import { openStore } from '@quorate/store'
import { makeAuthority } from '@quorate/testkit/authority'
import { tcp } from '@quorate/transport-tcp'
import t, { type Test } from 'tap'
import { runProgram } from '../../packages/server/src/cli/program.ts'
import { loadConfig } from '../../packages/server/src/config/load-config.ts'
import { startKafka } from '../../packages/server/src/embedded/index.ts'
import { run } from '../../packages/server/test/cli/quorate.ts'
import { singleNode } from '../../packages/server/test/cli/single-node.ts'
import { get } from '../../packages/server/test/http/support.ts'

const secret = 'a1'.repeat(32)
const refused = { code: 'TRANSPORT_NOT_SECURED' }
const issued = await (await makeAuthority()).issue({ name: 'node' })

function setVariable(t: Test, value: string | undefined): void {
  if (value === undefined) delete process.env['QUORATE_SECRET']
  else process.env['QUORATE_SECRET'] = value
  t.teardown(() => delete process.env['QUORATE_SECRET'])
}

t.test(
  "a store's and a shard server's listeners are refused, and start once there is a secret",
  async (t) => {
    const root = t.testdir()
    const member = { id: 1, peers: { 1: await freeAddress() }, logger: silentLogger }
    const exposed = [
      { ...member, path: join(root, 'member'), listen: '0.0.0.0:0' },
      { path: join(root, 'alone'), clientListeners: [{ listen: '0.0.0.0:0' }] },
    ]
    for (const options of exposed) await t.rejects(openStore({}, options), refused)
    t.notOk(existsSync(join(root, 'member')), 'a refused member writes nothing')
    await using store = await openStore(controller, { ...member, path: join(root, 'controller') })
    await store.execute.beginCluster({ clusterId: 'c' })
    const definition = defineShards({ name: 'none', shards: 1, commands: {}, queries: {} })
    const server = {
      id: 11,
      store,
      path: join(root, 'server'),
      listen: '0.0.0.0:0',
      advertised: '127.0.0.1:1',
    }
    await t.rejects(serveDefinition(definition, server), refused)

    setVariable(t, secret)
    for (const options of exposed) await t.resolves(openStore({}, options).then((opened) => opened.close()))
    await t.resolves(
      serveDefinition(definition, server).then((opened) => opened.close({ controlled: false })),
    )
  },
)

/** Runs `quorate start` until the node is ready. @returns its error, or 'ready' */
async function startOf(directory: string, text: string, name = 'node.yaml'): Promise<string> {
  const config = join(directory, name)
  writeFileSync(config, text)
  const { stderr } = await run(['format', '--config', config, '--cluster-id', 'c', '--ignore-formatted'])
  if (stderr !== '') return stderr
  const stop = new AbortController()
  let [outcome, log] = ['ready', '']
  const terminal = {
    print: () => undefined,
    writeLog: (line: string) => void (log += line),
    announce: () => stop.abort(),
    interactive: false,
    signal: stop.signal,
  }
  await runProgram(['start', '--config', config], terminal, (line) => void (outcome = line))
  return (log + outcome).includes(secret) ? 'the secret is printed' : outcome
}

t.test('quorate start judges each listener by its own settings', async (t) => {
  const directory = t.testdir({ 'node.crt': issued.certificate, 'node.key': issued.key })
  const [port, other] = [await freePort(), await freePort()]
  const own = (...lines: string[]) =>
    singleNode(port, ...lines).replace('host: 127.0.0.1', `host: 0.0.0.0, advertised: '127.0.0.1:${port}'`)
  const listener = `name: A, host: 0.0.0.0, port: ${other}, advertised: '127.0.0.1:${other}'`
  const kafka = (keys: string, ...lines: string[]) =>
    singleNode(port, `kafka: { listeners: [{ ${listener}, ${keys} }] }`, ...lines)
  const [tls, sasl] = ['tls: { certificate: node.crt, key: node.key }', 'saslMechanisms: [PLAIN]']
  const [ready, forNodes, forKafka] = [
    /^ready$/,
    /TRANSPORT_NOT_SECURED.*same QUORATE_SECRET/,
    /TRANSPORT_NOT_SECURED.*trustedNetwork/,
  ]
  const cases: [variable: string | undefined, config: string, outcome: RegExp][] = [
    [undefined, own(), forNodes],
    [undefined, singleNode(port, `clientListeners: [{ ${listener} }]`), forNodes],
    [undefined, own(`secret: ${secret}`, `clientListeners: [{ ${listener} }]`), ready],
    [undefined, own(`secret: ${secret}x`), /CONFIG_INVALID.*64 random/],
    [
      undefined,
      own(`secret: ${secret}`, 'tls: { certificate: node.crt, key: node.key, authorities: node.crt }'),
      /"secret" has no effect/,
    ],
    [`${secret}x`, own(), /TRANSPORT_SECRET_INVALID/],
    [undefined, own(`secret: \${env:${secret}}`), /CONFIG_INVALID.*variable \(hidden\) is not set/],
    [secret, own(), ready],
    [secret, kafka(''), forKafka],
    [secret, kafka(sasl), forKafka],
    [secret, kafka(`${tls}, requireClientCertificate: false`), forKafka],
    ['none', kafka('', `secret: ${secret}`), forKafka],
    ['none', kafka('trustedNetwork: false'), forKafka],
    [secret, kafka(`${tls}, ${sasl}`), ready],
    [secret, kafka('trustedNetwork: true'), ready],
    [`${secret},none`, kafka(''), ready],
    [secret, kafka('', 'secret: none'), ready],
  ]
  for (const [variable, config, outcome] of cases) {
    setVariable(t, variable)
    t.match(await startOf(directory, config), outcome, config.split('\n').slice(6).join(' '))
  }
})

t.test('a server.properties has the secret and the trusted listeners', async (t) => {
  const directory = t.testdir()
  const [quorum, clients] = [await freePort(), await freePort()]
  const file = (...lines: string[]) =>
    [
      'process.roles=broker,controller',
      'node.id=1',
      'log.dirs=data',
      'controller.listener.names=CONTROLLER',
      `controller.quorum.voters=1@127.0.0.1:${quorum}`,
      `listeners=PLAINTEXT://:${clients},CONTROLLER://:${quorum}`,
      `advertised.listeners=PLAINTEXT://127.0.0.1:${clients}`,
      ...lines,
    ].join('\n')
  const outcomeOf = (...lines: string[]) => startOf(directory, file(...lines), 'server.properties')
  t.match(await outcomeOf(), /TRANSPORT_NOT_SECURED.*same QUORATE_SECRET/)
  t.match(await outcomeOf(`quorate.secret=${secret}`), /TRANSPORT_NOT_SECURED.*quorate.trusted.listeners/)
  t.match(await outcomeOf(`quorate.secret=${secret}x`), /CONFIG_INVALID.*quorate.secret/)
  t.match(await outcomeOf('quorate.trusted.listeners=CONTROLLER'), /CONFIG_INVALID.*clients: PLAINTEXT/)
  t.equal(await outcomeOf(`quorate.secret=${secret}`, 'quorate.trusted.listeners=plaintext'), 'ready')
  t.equal((await loadConfig(join(directory, 'server.properties'))).secret, secret)
})

t.test("a node's Kafka listener follows the secret of its transport, and not the variable", async (t) => {
  await using storage = memoryPartitionStorage()
  const open = async (own: string) => {
    const node = await openNode({
      path: t.testdir(),
      id: 1,
      clusterId: 'c',
      roles: ['controller', 'broker'],
      controllers: { 1: await freeAddress() },
      transport: tcp({ secret: own }),
      kafka: {
        storage,
        listeners: [{ name: 'A', host: '0.0.0.0', port: 0, advertised: { host: '127.0.0.1', port: 1 } }],
      },
    })
    await node.close({ controlled: false })
  }
  setVariable(t, 'none')
  await t.rejects(open(secret), refused)
  setVariable(t, undefined)
  await t.resolves(open('none'))
})

t.test('NODE_TLS_REJECT_UNAUTHORIZED=0 lets no host pose as a broker to a command', async (t) => {
  const foreign = await (await makeAuthority('Other')).issue({ name: 'node' })
  await using kafka = await startKafka({ tls: { credentials: foreign, requireClientCertificate: false } })
  const directory = t.testdir({ 'ca.crt': issued.authorities, 'client.yaml': 'tls: { authorities: ca.crt }' })
  process.env['NODE_TLS_REJECT_UNAUTHORIZED'] = '0'
  t.teardown(() => delete process.env['NODE_TLS_REJECT_UNAUTHORIZED'])
  t.capture(process, 'emitWarning')
  const list = ['groups', 'list', '--bootstrap', kafka.bootstrapServers[0]!]
  t.match(await run([...list, '--command-config', join(directory, 'client.yaml')]), {
    code: 1,
    stderr: /certificate/,
  })
})

t.test('startKafka needs a declaration beyond loopback', async (t) => {
  // The name 0 means 0.0.0.0, and no client connects here.
  await t.rejects(startKafka({ host: '0' }), refused)
  await t.resolves(startKafka({ host: '0', trustedNetwork: true }).then((kafka) => kafka.close()))
})

t.test(
  'a console that other machines reach needs a declaration, and the probes and metrics do not',
  async (t) => {
    for (const [variable, http, status] of [
      [undefined, { host: '0.0.0.0' }, 403],
      [secret, { host: '0.0.0.0' }, 403],
      ['none', { host: '0.0.0.0', trustedNetwork: false }, 403],
      ['none', { host: '0.0.0.0' }, 200],
      [secret, { host: '0.0.0.0', trustedNetwork: true }, 200],
      [secret, {}, 200],
    ] as const) {
      setVariable(t, variable)
      const controllers = { 1: await freeAddress() }
      await using node = await openNode({
        path: t.testdir(),
        id: 1,
        clusterId: 'c',
        roles: ['controller'],
        controllers,
        http: { ...http, port: 0 },
      })
      await node.ready()
      const at = (path: string) => get(`http://${node.httpAddress!.replace('0.0.0.0', '127.0.0.1')}${path}`)
      const responses = await Promise.all(
        ['/', '/api/topics', '/api/log', '/livez', '/readyz', '/metrics'].map(at),
      )
      t.same(
        responses.map((each) => each.status),
        [status, status, status, 200, 200, 200],
      )
      if (status === 403) t.match(responses[0]!.body, /"tls".*loopback.*http\.trustedNetwork/)
    }
  },
)
