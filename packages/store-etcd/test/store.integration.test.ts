import { generateKeyPairSync } from 'node:crypto'
import { command, copyStore, type Store, table } from '@quorate/store'
import { until } from '@quorate/testkit'
import { makeAuthority } from '@quorate/testkit/authority'
import { findEtcd, notInstalled, startEtcd } from '@quorate/testkit/etcd'
import t from 'tap'
import { z } from 'zod'
import { checkRestore } from '../../store-postgresql/test/support/restore.ts'
import { etcd, type EtcdTls } from '../src/index.ts'
import { addUsers } from './support/users.ts'
import { openStore } from '../../store/test/support/patient.ts'

const skip = findEtcd() === undefined && notInstalled

const counters = table(1, { name: z.string(), count: z.int(), text: z.string().default('') }, { key: 'name' })
const add = command({ counters }, { name: z.string() }, (tx, { name }) => {
  const count = (tx.counters.get(name)?.count ?? 0) + 1
  tx.counters.set({ name, count })
  return count
})
/** Writes rows of a kilobyte each. */
const write = command({ counters }, { to: z.int() }, (tx, { to }) => {
  for (let i = 0; i < to; i++) tx.counters.set({ name: `row ${i}`, count: i, text: 'x'.repeat(1_000) })
})
const definition = { counters, add, write }

/** Resolves when `isMet`, which is looked at whenever something may have happened. */
t.test('commands of several nodes execute once while members are killed', { skip }, async (t) => {
  await using servers = await startEtcd(3)
  const { endpoints } = servers
  const open = (): Promise<Store<typeof definition>> =>
    openStore(definition, {
      log: etcd({ endpoints, name: 'killed', listen: '127.0.0.1:0' }),
      commandTimeoutMs: 20_000,
    })
  const nodes = await Promise.all([open(), open(), open()])
  let [left, killed] = [600, 0]
  const calling = nodes.flatMap((node) =>
    Array.from({ length: 4 }, async () => {
      while (left-- > 0) await node.execute.add({ name: 'a' })
    }),
  )
  for (const member of [0, 1, 2]) {
    const before = left
    await until(() => left <= Math.max(0, before - 100))
    if (left <= 0) break
    await servers.kill(member)
    killed += 1
    await servers.start(member)
  }
  await Promise.all(calling)
  t.ok(killed > 0)
  for (const node of nodes) {
    await node.barrier()
    t.equal(node.image.counters.get('a')?.count, 600)
    await node.close()
  }
})

t.test(
  'a state that is larger than a request of etcd is written, and read from a snapshot',
  { skip },
  async (t) => {
    await using servers = await startEtcd()
    const { endpoints } = servers
    const open = (name: string): Promise<Store<typeof definition>> =>
      openStore(definition, { log: etcd({ endpoints, name }) })
    const store = await open('large')
    await store.execute.write({ to: 3_000 })
    await store.snapshot()
    await store.execute.add({ name: 'a' })
    await (await copyStore(store, { log: etcd({ endpoints, name: 'copy' }) })).close()
    await store.close()
    for (const name of ['large', 'copy']) {
      const again = await open(name)
      t.equal(again.image.counters.size, 3_001)
      t.equal(again.image.counters.get('row 2999')?.count, 2_999)
      await again.close()
    }
  },
)

t.test('a user with access to only its keys is enough', { skip }, async (t) => {
  await using servers = await startEtcd()
  const { endpoints } = servers
  await addUsers(servers)
  const user = { name: 'service', password: 'secret' }
  await using store = await openStore(definition, { log: etcd({ endpoints, name: 'mine', user }) })
  t.equal(await store.execute.add({ name: 'a' }), 1)
  await store.snapshot()
  for (const wrong of [
    { name: 'other', user },
    { name: 'mine' },
    { name: 'mine', user: { ...user, password: 'x' } },
  ])
    await t.rejects(openStore(definition, { log: etcd({ endpoints, ...wrong }) }))
  // It forgets who has logged in.
  await servers.kill(0)
  await servers.start(0)
  t.equal(await store.execute.add({ name: 'a' }), 2)
})

t.test('the client logs in again after a role change invalidates its token', { skip }, async (t) => {
  const { publicKey, privateKey } = generateKeyPairSync('rsa', {
    modulusLength: 2_048,
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs1', format: 'pem' },
  })
  const keys = t.testdir({ public: publicKey, private: privateKey })
  const tokens = `--auth-token=jwt,pub-key=${keys}/public,priv-key=${keys}/private,sign-method=RS256,ttl=10m`
  await using servers = await startEtcd(1, undefined, undefined, [tokens])
  await addUsers(servers)
  const { endpoints, ask } = servers
  const user = { name: 'service', password: 'secret' }
  await using store = await openStore(definition, { log: etcd({ endpoints, name: 'mine', user }) })
  t.equal(await store.execute.add({ name: 'a' }), 1)
  const { token } = (await ask('auth/authenticate', { name: 'root', password: 'secret' })) as {
    token: string
  }
  await ask('auth/role/add', { name: 'another' }, token)
  t.equal(await store.execute.add({ name: 'a' }), 2)
})

t.test('connections are encrypted, and a certificate may identify a user', { skip }, async (t) => {
  const authority = await makeAuthority()
  const issue = async (name: string) => {
    const { certificate, key, authorities } = await authority.issue({ name })
    return { ca: authorities, cert: certificate, key }
  }
  await using servers = await startEtcd(1, undefined, await issue('member'))
  const { endpoints } = servers
  await addUsers(servers)
  const open = (tls: EtcdTls): Promise<Store<typeof definition>> =>
    openStore(definition, { log: etcd({ endpoints, name: 'mine', tls }) })
  const service = await issue('service')
  await using store = await open(service)
  t.equal(await store.execute.add({ name: 'a' }), 1)
  const { certificate: other } = await makeAuthority('Another')
  for (const wrong of [{ ca: authority.certificate }, { ...service, ca: other }, await issue('nobody')])
    await t.rejects(open(wrong))
})

t.test('the store compacts etcd only if `compaction` is set', { skip }, async (t) => {
  await using servers = await startEtcd()
  const { endpoints } = servers
  const asBase64 = Buffer.from('shared').toString('base64')
  const past = (): Promise<unknown> => servers.ask('kv/range', { key: asBase64, revision: 2 })
  await servers.ask('kv/put', { key: asBase64, value: asBase64 })
  for (const compaction of [false, true]) {
    const log = etcd({ endpoints, name: `compaction-${compaction}`, compaction })
    await using store = await openStore(definition, { log })
    for (let snapshots = 0; snapshots < 3; snapshots++) {
      await store.execute.add({ name: 'a' })
      await store.snapshot()
    }
    if (compaction) await t.rejects(past(), /compacted/)
    else t.match(await past(), { count: '1' })
  }
})

t.test('a backup is restored and advanced', { skip }, async (t) => {
  await using servers = await startEtcd()
  await checkRestore(t, (name) => etcd({ endpoints: servers.endpoints, name }))
})

t.test('invalid options are rejected', async (t) => {
  const right = { endpoints: ['127.0.0.1:2379'], name: 'a' }
  for (const wrong of [
    { endpoints: [] },
    { name: 'a/b' },
    { tls: { ca: 5 } },
    { user: {} },
    { pollIntervalMs: 0 },
    { compaction: 'yes' },
    { maxRequestBytes: 1_000 },
  ])
    t.throws(() => etcd({ ...right, ...wrong } as Parameters<typeof etcd>[0]), TypeError)
})
