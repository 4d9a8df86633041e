import { StoreError } from '@quorate/store'
import t from 'tap'
import { ids, Servers, sessionMs, withReport } from './servers.ts'

const warned = (servers: Servers) =>
  servers.warnings
    .filter(({ code }) => code === 'SHARD_PEER_WATCH_REFUSED')
    .map(({ broker }) => broker!)
    .toSorted((a, b) => a - b)

const credentials = {
  mechanism: 'ANY',
  begin: () => async (message?: Uint8Array) => (message === undefined ? new Uint8Array() : undefined),
}
const authentication = {
  mechanisms: [
    { name: 'ANY', begin: () => async () => ({ message: new Uint8Array(), principal: 'User:any' }) },
  ],
}

for (const code of ['STORE_NOT_AUTHORIZED', undefined] as const)
  t.test(
    `after ${code ?? 'a store without the command'}, the session applies, and each server warns once`,
    async (t) => {
      const refuse = code && (() => Promise.reject(new StoreError(code, 'no')))
      const servers = await Servers.open(t, {
        server: (_, store) => ({ watchesPeers: true, store: withReport(store, refuse) }),
      })
      for (const deaths of [1, 2]) {
        await servers.kill(11)
        t.ok((await servers.until(() => servers.cluster.image.brokers.get(11)!.fenced)) > sessionMs - 2_000)
        t.same([warned(servers), servers.reports.length], [[12, 13], code === undefined ? 0 : 2 * deaths])
        await servers.start(11)
        await servers.untilHealed()
      }
    },
  )

t.test('a server whose request is denied warns once, and asks no peer twice', async (t) => {
  const asked: unknown[] = []
  const isAllowed = ({ api, operation }: { api: string; operation: string }) =>
    api !== 'WatchServer' || !asked.push(operation)
  const secured = { watchesPeers: true, authentication, credentials, authorization: { isAllowed } }
  const servers = await Servers.open(t, { server: () => secured, credentials })
  await servers.pass(30_000)
  await servers.kill(11)
  t.ok((await servers.until(() => servers.partition.leader !== 11)) > sessionMs - 2_000)
  t.same([warned(servers), asked], [ids, Array(6).fill('clusterAction')])
})

t.test('a server without credentials for its peers warns once, and asks no peer twice', async (t) => {
  // Shards with one replica need no login between the servers.
  const secured = { watchesPeers: true, authentication, authorization: { isAllowed: () => true } }
  const servers = await Servers.open(t, {
    server: () => secured,
    credentials,
    replicas: [11],
    configs: { 'min.insync.replicas': '1' },
  })
  let frames = 0
  servers.cluster.network.inspect({ label: ({ from }) => void (from.startsWith('server-') && frames++) })
  await servers.pass(30_000)
  t.same([warned(servers), frames], [ids, 0])
})

t.test('options that could have no effect are refused', async (t) => {
  const servers = await Servers.open(t)
  for (const [options, message] of [
    [{ watchesPeers: 'yes' as never }, /watchesPeers/],
    [{ peerTimeoutMs: 2 }, /peerTimeoutMs/],
    [{ peerTimeoutMs: 2_000, watchesPeers: false }, /peerTimeoutMs needs watchesPeers/],
    [{ peerTimeoutMs: 9_000 }, /below sessionTimeoutMs, which is 9000/],
  ] as const)
    await t.rejects(servers.start(14, options), { name: 'TypeError', message })
})
