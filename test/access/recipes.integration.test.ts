// Own process: it changes the working directory.
import { execFile } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { get } from 'node:https'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { errorCode, silentLogger, systemClock as clock, systemRandom as random } from '@quorate/base'
import { freeAddress } from '@quorate/base/testing'
import { openMonitor } from '@quorate/monitor'
import { connectStore, openStore } from '@quorate/store'
import { etcd } from '@quorate/store-etcd'
import { postgresql } from '@quorate/store-postgresql'
import { guideProject, until } from '@quorate/testkit'
import { makeAuthority } from '@quorate/testkit/authority'
import { findEtcd, notInstalled as noEtcd, startEtcd } from '@quorate/testkit/etcd'
import { findPostgresql, notInstalled as noPostgresql, startPostgresql } from '@quorate/testkit/postgresql'
import { rpcClient, scramLogin } from '@quorate/transport'
import { tcp } from '@quorate/transport-tcp'
import { Pool } from 'pg'
import t, { type Test } from 'tap'
import { routes, sendEveryRequest } from './every-request.ts'
import type { Any } from '../../packages/store/src/schema/definition/any.ts'

const guide = readFileSync(join(import.meta.dirname, '../../docs/security-service.md'), 'utf8')
const project = guideProject(guide)
const before = process.cwd()
process.chdir(project.directory)
t.teardown(() => {
  process.chdir(before)
  project[Symbol.dispose]()
})
for (const [, file, text] of guide.matchAll(/`(\w+\.mts)`:\n\n```typescript\n(.*?)^```$/gms))
  writeFileSync(file!, text!.replaceAll(/:74\d\d/g, ':0').replace('console.warn', '() => {}'))
const authority = await makeAuthority()
const issue = (name: string) => authority.issue({ name, subject: { CN: name } })
const authorities = authority.certificate
writeFileSync('nodes.crt', authorities)
for (const name of ['service-1', 'service-2', 'service-3']) {
  const { certificate, key } = await issue(name)
  writeFileSync(`${name}.crt`, certificate)
  writeFileSync(`${name}.key`, key)
}
const { definition, authorization } = await import(join(project.directory, 'tenants.mts'))
const { securityOf } = await import(join(project.directory, 'secure.mts'))

const note = { tenant: 'acme', name: 'secret' }
const stranger = { transport: tcp({ tls: { credentials: { authorities } } }) }
const as = (user: string) => ({
  ...stranger,
  credentials: scramLogin({ user, password: `${user}-password` }),
})
const foreign = { ...(await (await makeAuthority('Other')).issue({ name: 'service-1' })), authorities }

type Backend = (nodes: Any, listen: string) => object

/** A node of the recipe, whose security `change` may reduce. */
async function open(id: number, listen: string, backend: Backend, change?: (security: Any) => unknown) {
  const security = { ...securityOf(id), store: { authorization } }
  change?.(security)
  const warnings: string[] = []
  const warn = ({ code = '' }) =>
    void (/LISTENER|IGNORED|MONITOR|TRANSPORT|PEER/.test(code) && warnings.push(code))
  const forClients = await freeAddress()
  const monitor = await openMonitor({ port: 0, ...security.monitor })
  const store: Any = await openStore<Any>(definition, {
    ...backend(security.nodes, listen),
    ...security.store,
    clientListeners: [{ listen: forClients, ...security.clients }],
    monitor,
    commandTimeoutMs: 30_000,
    logger: { ...silentLogger, warn },
  }).catch(async (error: unknown) => {
    await monitor.close()
    throw error
  })
  const close = () => store.close().then(() => monitor.close())
  return { store, listen, forClients, monitor, warnings, [Symbol.asyncDispose]: close }
}
type Node = Awaited<ReturnType<typeof open>>

async function outcomesAt(address: string, access: typeof stranger) {
  await using client = rpcClient({ ...access, address, clock, random })
  return await sendEveryRequest(client, definition, note, 'Node:CN=service-1')
}

function assertDenied(t: Test, outcomes: Record<string, string[]>): void {
  const { RPC_NOT_AUTHORIZED, STORE_NOT_AUTHORIZED, RPC_UNKNOWN_API = [], ...rest } = outcomes
  t.ok(RPC_NOT_AUTHORIZED && STORE_NOT_AUTHORIZED && RPC_UNKNOWN_API.every((name) => name === 'Raft'))
  t.same(rest, { served: ['leader'] })
}

async function assertClosed(t: Test, { listen, forClients, monitor, warnings }: Node): Promise<void> {
  t.same(
    Object.keys(await outcomesAt(listen, stranger)).filter((code) => !code.startsWith('TRANSPORT_')),
    [],
  )
  t.same(Object.keys(await outcomesAt(forClients, stranger)), ['RPC_UNKNOWN_API', 'RPC_NOT_AUTHENTICATED'])
  assertDenied(t, await outcomesAt(forClients, as('bob')))
  const statusOf = (path: string, auth?: string) =>
    new Promise((resolve, reject) => {
      get(`https://${monitor.address}${path}`, { ca: authorities, agent: false, auth }, (response) =>
        resolve(response.resume().statusCode),
      ).on('error', reject)
    })
  for (const path of routes.filter((each) => !['/livez', '/readyz', '/assets/'].includes(each)))
    t.same(
      [await statusOf(path), await statusOf(path, 'bob:bob-password')],
      [401, path === '/' ? 200 : 403],
      path,
    )
  t.equal(await statusOf('/metrics', 'prometheus:prometheus-password'), 200)
  t.same(warnings, [])
}

/** The options without which a node starts, and neither warns nor refuses the recipe's client or another node. */
async function silentOmissions(backend: Backend, ofNodes: readonly string[]): Promise<string[]> {
  const silent = []
  for (const option of [
    ...ofNodes,
    'clients.transport',
    'clients.authentication',
    'monitor.tls',
    'store.authorization',
  ]) {
    const [part, name] = option.split('.') as [string, string]
    await using node = await open(
      1,
      await freeAddress(),
      backend,
      (security) => delete security[part][name],
    ).catch((error: unknown) => {
      if (errorCode(error) !== 'STORE_LISTENER_OPEN') throw error
      return undefined
    })
    if (node === undefined) continue
    await node.store.execute.write(note)
    await using client = connectStore<Any>(definition, { peers: [node.forClients], ...as('prometheus') })
    await using peer = connectStore<Any>(definition, {
      peers: [node.listen],
      transport: securityOf(2).nodes.transport,
    })
    const refusal = await Promise.all([client.status(), peer.status()]).then(() => undefined, errorCode)
    if (refusal === undefined && node.warnings.length === 0) silent.push(option)
  }
  return silent
}

t.test('on a quorum', async (t) => {
  const peers: Record<number, string> = {
    1: await freeAddress(),
    2: await freeAddress(),
    3: await freeAddress(),
  }
  const raft = { fetchTimeoutMs: 30_000 }
  const nodes = await Promise.all(
    [1, 2, 3].map((id) =>
      open(id, peers[id]!, (secured) => ({
        ...secured,
        id,
        peers,
        raft,
        path: `node-${id}`,
        history: 'permanent',
      })),
    ),
  )
  t.teardown(() => Promise.all(nodes.map((node) => node[Symbol.asyncDispose]())))
  const unknown = { transport: tcp({ tls: { credentials: await issue('unknown') } }) }
  for (const node of nodes) {
    await node.store.execute.write(note)
    await node.store.barrier()
    await assertClosed(t, node)
    assertDenied(t, await outcomesAt(node.listen, unknown))
  }
  await using ann = connectStore<Any>(definition, { peers: [nodes[0]!.forClients], ...as('ann') })
  t.equal((await Array.fromAsync(ann.events({ tags: ['tenant:acme'] }))).length, 3)
  await t.rejects(Array.fromAsync(ann.events({ tags: ['tenant:bolt'] })), { code: 'STORE_NOT_AUTHORIZED' })

  const alone: Backend = (secured, listen) => ({
    ...secured,
    id: 1,
    peers: { 1: listen },
    path: listen.replace(':', '-'),
  })
  t.same(await silentOmissions(alone, ['nodes.transport', 'nodes.authentication', 'nodes.nodeOf']), [
    'nodes.nodeOf',
    'store.authorization',
  ])
})

async function checkShared(t: Test, logOf: (options: Any) => unknown, env: object): Promise<void> {
  const backend: Backend = ({ transport }, listen) => ({ log: logOf({ name: 'notes', listen, transport }) })
  const program = await promisify(execFile)(process.execPath, ['shared.mts'], {
    env: { ...process.env, NODE_OPTIONS: '', ...env },
  })
  t.same(program, { stdout: 'acme has a database\n', stderr: '' })
  {
    await using one = await open(1, await freeAddress(), backend)
    await using two = await open(2, await freeAddress(), backend)
    for (const node of [one, two]) {
      await node.store.execute.write(note)
      await assertClosed(t, node)
    }
    await using three = await open(
      3,
      await freeAddress(),
      backend,
      ({ nodes }) =>
        (nodes.transport = tcp({ tls: { credentials: { ...foreign, authorities: foreign.certificate } } })),
    )
    await three.store.execute.write(note)
    await until(() => three.warnings.includes('STORE_PEER_UNTRUSTED'))
  }
  t.same(await silentOmissions(backend, ['nodes.transport']), ['store.authorization'])
  await t.rejects(
    open(1, await freeAddress(), backend, ({ nodes }) => delete nodes.transport),
    { code: 'STORE_LISTENER_OPEN' },
  )
  for (const change of [
    ({ nodes }: Any) => (nodes.transport = tcp({ secret: 'none' })),
    (all: Any) => Object.assign(all, { nodes: {}, clients: {}, store: {}, monitor: {} }),
  ]) {
    await using node = await open(1, await freeAddress(), backend, change)
    t.same(node.warnings, [])
  }
}

t.test('on PostgreSQL', { skip: findPostgresql() === undefined && noPostgresql }, async (t) => {
  await using server = await startPostgresql()
  const { host, user, database } = server.connection
  const pool = new Pool(server.connection).on('error', () => undefined)
  await checkShared(t, (options) => postgresql({ ...options, pool }), {
    PGHOST: host,
    PGUSER: user,
    PGDATABASE: database,
    ETCD: undefined,
  })
  await pool.end()
})

t.test('on etcd', { skip: findEtcd() === undefined && noEtcd }, async (t) => {
  await using servers = await startEtcd()
  const { endpoints } = servers
  await checkShared(t, (options) => etcd({ ...options, endpoints }), { ETCD: endpoints.join() })
  t.throws(
    () => etcd({ name: 'tls', endpoints, tls: { authorities } as object }),
    /tls.authorities is unknown/,
  )
})
