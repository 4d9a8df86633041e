// Virtual time.
import { join } from 'node:path'
import { silentLogger } from '@quorate/base'
import { freeAddress, freePort } from '@quorate/base/testing'
import { eventually } from '@quorate/testkit'
import { makeAuthority } from '@quorate/testkit/authority'
import t from 'tap'
import { addAcls } from '../../src/admin/acls.ts'
import type { Controllers } from '../../src/admin/controllers.ts'
import { readScramOption } from '../../src/cli/scram-option.ts'
import { loadConfig, parseConfig } from '../../src/config/load-config.ts'
import { listenersOf } from '../../src/node/listeners.ts'
import { openNode } from '../../src/node/open-node.ts'
import type { NodeOptions } from '../../src/node/options.ts'
import { singleNode } from '../cli/single-node.ts'
import { get } from './support.ts'

async function open(path: string, options: Partial<NodeOptions>) {
  return openNode({
    path,
    id: 1,
    clusterId: 'shop',
    roles: ['controller', 'broker'],
    controllers: { 1: await freeAddress() },
    http: { port: 0 },
    ...options,
  })
}

const valueOf = (body: string, name: string): number =>
  Number(new RegExp(`^${name} (.*)$`, 'm').exec(body)?.[1])

t.test('a node serves probes and metrics on loopback, and refuses foreign sites', async (t) => {
  const root = t.testdir()
  await using node = await open(join(root, 'a'), { http: { port: 0, allowedHosts: ['Node.example'] } })
  await node.ready()
  await node.store.execute.createTopics({ topics: [{ name: 'orders', numPartitions: 3 }] })
  const url = `http://${node.httpAddress}`
  t.match(url, /^http:\/\/127\.0\.0\.1:/)
  t.same(await get(`${url}/livez`), { status: 200, body: 'ok\n' })
  t.same(await get(`${url}/readyz?verbose`, { headers: { host: 'other' } }), { status: 200, body: 'ok\n' })
  const { body } = await get(`${url}/metrics`)
  t.equal(valueOf(body, 'kafka_controller_kafkacontroller_activecontrollercount'), 1)
  t.equal(valueOf(body, 'kafka_controller_kafkacontroller_globalpartitioncount'), 3)
  t.equal(valueOf(body, 'kafka_controller_kafkacontroller_offlinepartitionscount'), 0)
  t.equal(valueOf(body, 'kafka_server_raft_metrics_current_leader'), 1)
  t.ok(valueOf(body, 'quorate_store_command_latency_ms_count') > 0)

  const status = async (headers: Record<string, string>) => (await get(`${url}/metrics`, { headers })).status
  for (const host of ['localhost:1', 'node.EXAMPLE', '[::1]:80']) t.equal(await status({ host }), 200, host)
  for (const host of ['other.example', 'localhost.example', 'a@127.0.0.1'])
    t.equal(await status({ host }), 421, host)
  t.equal(await status({ origin: url }), 200)
  for (const origin of ['null', 'http://localhost:1']) t.equal(await status({ origin }), 403, origin)
  t.equal(await status({ cookie: 'x'.repeat(9_000) }), 431)
  t.equal((await get(`${url}/metrics`, { method: 'POST' })).status, 405)
  t.equal((await get(`${url}/other`)).status, 404)

  const taken = { http: { port: Number(new URL(url).port) } }
  await t.rejects(open(join(root, 'b'), taken), { code: 'TRANSPORT_ADDRESS_IN_USE' })
  await node.close()
  t.equal((await get(`${url}/livez`)).status, 0)
})

t.test('a node that loses its controller stays live, becomes unready, and reports growing lag', async (t) => {
  const root = t.testdir()
  const common = {
    controllers: { 1: await freeAddress() },
  }
  await using broker = await open(join(root, 'b'), {
    ...common,
    id: 2,
    roles: ['broker'],
    listen: '127.0.0.1:0',
  })
  const ask = (path: string) => get(`http://${broker.httpAddress}${path}`)
  const lag = async () => valueOf((await ask('/metrics')).body, 'quorate_metadata_lag_ms')
  t.same(await ask('/readyz'), { status: 503, body: 'unavailable\n' })
  await eventually('the lag grows', async () => (await lag()) > 1_500)
  await using controller = await open(join(root, 'a'), { ...common, roles: ['controller'] })
  await eventually('it is ready', async () => (await ask('/readyz')).status === 200)
  await eventually('the lag falls', async () => (await lag()) < 1_500)
  t.match(
    (await get(`http://${controller.httpAddress}/metrics`)).body,
    /^quorate_metadata_lag_offsets{node_id="2"} \d/m,
  )
  await controller.close()
  await eventually('it is not ready', async () => (await ask('/readyz')).status === 503)
  t.equal((await ask('/livez')).status, 200)
  await broker.close({ controlled: false })
})

t.test("metrics use the node's TLS, users and ACLs; probes need no login", async (t) => {
  const authority = await makeAuthority()
  const [own, other] = [await authority.issue({ name: 'node' }), await authority.issue({ name: 'other' })]
  const untrusted = await (await makeAuthority('Other')).issue({ name: 'node' })
  const port = await freePort()
  const root = t.testdir({
    'node.crt': own.certificate,
    'node.key': own.key,
    'ca.crt': authority.certificate,
    'node.yaml': singleNode(
      port,
      'tls: { certificate: node.crt, key: node.key, authorities: ca.crt }',
      'saslMechanisms: [SCRAM-SHA-512]',
      'http: { port: 0 }',
    ),
  })
  await using node = await open(join(root, 'data'), {
    ...listenersOf(await loadConfig(join(root, 'node.yaml')), silentLogger),
    controllers: { 1: `127.0.0.1:${port}` },
    firstUsers: [await readScramOption('SCRAM-SHA-512=[name=alice,password="a:é"]')],
    authorizer: { superUsers: ['User:CN=node,O=Example'] },
  })
  await node.ready()
  const ca = authority.certificate
  const status = async (options: object, path = '/metrics') =>
    (await get(`https://${node.httpAddress}${path}`, { ca, ...options })).status
  const holding = ({ certificate, key }: typeof own) => ({ cert: certificate, key })
  t.equal(await status({}, '/readyz'), 200)
  t.equal(await status({}), 401)
  t.equal(await status(holding(own)), 200)
  t.equal(await status(holding(other)), 403)
  t.not(await status(holding(untrusted)), 200)
  for (const auth of ['alice:wrong', 'bob:a:é', 'alice', ':']) t.equal(await status({ auth }), 401, auth)
  t.equal(await status({ auth: 'alice:a:é' }), 403)
  await addAcls(node.store as unknown as Controllers, {
    allowPrincipal: ['User:alice'],
    cluster: true,
    operation: ['Describe'],
  })
  t.equal(await status({ auth: 'alice:a:é' }), 200)
})

t.test('a secured node does not serve metrics without TLS', async (t) => {
  await using node = await open(t.testdir(), { authorizer: { allowEveryoneIfNoAclFound: true } })
  await node.ready()
  t.equal((await get(`http://${node.httpAddress}/metrics`)).status, 401)
})

t.test('the config file rejects an allowed host that could never match', async (t) => {
  const text = singleNode(9093, 'http: { port: 9404, allowedHosts: ["node:9404"] }')
  t.throws(() => parseConfig(text, 'node.yaml'), { code: 'CONFIG_INVALID', message: /without a scheme/ })
})
