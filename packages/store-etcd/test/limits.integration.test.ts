import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { connect, createServer } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pipeline } from 'node:stream'
import { openStore, type Store } from '@quorate/store'
import { startProxy, until } from '@quorate/testkit'
import { type EtcdServers, findEtcd, notInstalled, startEtcd } from '@quorate/testkit/etcd'
import t from 'tap'
import { definition, recordingLogger, textOf } from '../../store-postgresql/test/support/counters.ts'
import { etcd, type EtcdOptions } from '../src/index.ts'
import { addUsers } from './support/users.ts'

const skip = findEtcd() === undefined && notInstalled
const a = { name: 'a' }
const user = { name: 'service', password: 'secret' }
const base64 = (text: string): string => Buffer.from(text).toString('base64')
const startWith = (...settings: string[]): Promise<EtcdServers> =>
  startEtcd(1, undefined, undefined, settings)
const open = (
  { endpoints }: Pick<EtcdServers, 'endpoints'>,
  options: Partial<EtcdOptions> = {},
  commandTimeoutMs = 15_000,
): Promise<Store<typeof definition>> =>
  openStore(definition, { log: etcd({ endpoints, name: 'mine', ...options }), commandTimeoutMs })
// Much of each test is the wait for etcd's first election.
t.jobs = 3

t.test('a store opens while its first endpoint is down or silent', { skip }, async (t) => {
  await using servers = await startEtcd(3)
  await servers.kill(0)
  const [down = '', ...running] = servers.endpoints
  await using proxy = await startProxy({ host: '127.0.0.1', port: Number(running[0]?.split(':')[1]) })
  proxy.silenceAt = 'HTTP/2'
  await using store = await open({ endpoints: [down, `127.0.0.1:${proxy.port}`, ...running] })
  t.equal(await store.execute.add(a), 1)
})

t.test('an endpoint can be a socket with @ in its path', { skip }, async (t) => {
  await using servers = await startWith()
  // The test's own directory is too long for a socket.
  const directory = mkdtempSync(join(tmpdir(), 'etcd@'))
  const port = Number(servers.endpoints[0]?.split(':')[1])
  const relay = createServer((socket) => pipeline(socket, connect(port, '127.0.0.1'), socket, () => {}))
  t.teardown(() => {
    relay.close()
    rmSync(directory, { recursive: true })
  })
  await once(relay.listen(`${directory}/socket`), 'listening')
  await using store = await open({ endpoints: [`unix:${directory}/socket`] })
  t.equal(await store.execute.add(a), 1)
})

t.test('commands and reads resume after the open connection has fallen silent', { skip }, async (t) => {
  await using servers = await startWith()
  await using proxy = await startProxy({
    host: '127.0.0.1',
    port: Number(servers.endpoints[0]?.split(':')[1]),
  })
  await using store = await open({ endpoints: [`127.0.0.1:${proxy.port}`] }, {}, 60_000)
  await store.execute.add(a)
  proxy.silence()
  t.equal(await store.execute.add(a), 2)
  await using other = await open(servers)
  await other.execute.add(a)
  await until(() => store.image.counters.get('a')?.count === 3)
})

for (const limit of [1_572_864, 1_048_576, 262_144]) {
  t.test(
    `a row of 3 MB is written and snapshotted with --max-request-bytes=${limit}`,
    { skip },
    async (t) => {
      await using servers = await startWith(`--max-request-bytes=${limit}`)
      const text = textOf(3_000_000)
      {
        await using store = await open(servers)
        const [, count] = await Promise.all([
          store.execute.write({ name: 'large', text }),
          store.execute.add(a),
        ])
        t.equal(count, 1)
      }
      {
        // This node has not learned the limit from an append.
        await using store = await open(servers)
        await store.snapshot()
      }
      await using store = await open(servers)
      t.ok(store.image.texts.get('large')?.text === text)
      t.equal(await store.execute.add(a), 2)
    },
  )
}

t.test('a log and a snapshot of 19 MB are read at 5 MB/s', { skip }, async (t) => {
  await using servers = await startEtcd()
  await using store = await open(servers)
  for (let row = 0; row < 19; row++) await store.execute.write({ name: `${row}`, text: textOf(1_000_000) })
  await using proxy = await startProxy({
    host: '127.0.0.1',
    port: Number(servers.endpoints[0]?.split(':')[1]),
  })
  proxy.bytesPerSecond = 5_000_000
  for (const source of ['log', 'snapshot']) {
    if (source === 'snapshot') await store.snapshot()
    await using remote = await open({ endpoints: [`127.0.0.1:${proxy.port}`] })
    t.equal(remote.image.texts.size, 19, source)
  }
})

t.test('no range of a read extends to the end of the log', { skip }, async (t) => {
  await using servers = await startEtcd()
  await using store = await open(servers)
  for (let count = 0; count < 100; count++) await store.execute.add(a)
  await using proxy = await startProxy({
    host: '127.0.0.1',
    port: Number(servers.endpoints[0]?.split(':')[1]),
  })
  // etcd visits every key of a range, so such ranges would make opening quadratic.
  proxy.silenceAt = 'quorate/mine/log0'
  await using remote = await open({ endpoints: [`127.0.0.1:${proxy.port}`] })
  t.equal(remote.image.counters.get('a')?.count, 100)
  t.not(proxy.silenceAt, undefined)
})

t.test('compaction continues when the store is reopened between snapshots', { skip }, async (t) => {
  await using servers = await startEtcd()
  await servers.ask('kv/put', { key: base64('old') })
  for (let round = 0; round < 2; round++) {
    await using store = await open(servers, { compaction: true })
    await store.execute.add(a)
    await store.snapshot()
  }
  await t.rejects(servers.ask('kv/range', { key: base64('old'), revision: 2 }), /compacted/)
})

t.test('a failed compaction is logged', { skip }, async (t) => {
  await using servers = await startEtcd()
  await using proxy = await startProxy({
    host: '127.0.0.1',
    port: Number(servers.endpoints[0]?.split(':')[1]),
  })
  const logger = recordingLogger()
  await using store = await open({ endpoints: [`127.0.0.1:${proxy.port}`] }, { compaction: true, logger })
  // Only newer versions of etcd deny a user the compaction, so this test drops the request: a gRPC message of
  // two bytes that starts with field 1, the revision.
  proxy.silenceAt = '\0\0\0\0\x02\x08'
  for (let round = 0; round < 2; round++) {
    await store.execute.add(a)
    await store.snapshot()
  }
  t.match(logger.lines.join(), /cannot compact etcd/)
})

t.test('under NOSPACE a store opens for reading, and commands report the reason', { skip }, async (t) => {
  await using servers = await startWith('--quota-backend-bytes=2000000')
  {
    await using store = await open(servers)
    await store.execute.add(a)
  }
  const filler = { key: base64('filler'), value: base64(textOf(100_000)) }
  await until(() =>
    servers.ask('kv/put', filler).then(
      () => false,
      (error: Error) => /space exceeded/.test(error.message),
    ),
  )
  await using store = await open(servers, {}, 2_000)
  await store.barrier()
  t.equal(store.image.counters.get('a')?.count, 1)
  await t.rejects(store.execute.add(a), { message: /database space exceeded/ })
})

t.test('a user may be configured before authentication is enabled', { skip }, async (t) => {
  await using servers = await startEtcd()
  await using store = await open(servers, { user })
  t.equal(await store.execute.add(a), 1)
  await addUsers(servers)
  t.equal(await store.execute.add(a), 2)
})
