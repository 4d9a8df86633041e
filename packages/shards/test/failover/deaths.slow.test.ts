import { sleep } from '@quorate/base'
import { raceSignal } from '@quorate/base/internal'
import t from 'tap'
import { locateApi } from '../../src/protocol/client-apis.ts'
import { Servers, sessionMs, shard } from './servers.ts'

/** A request is an array in MessagePack, which begins with the key. */
const isLocate = (frame: Uint8Array) => Buffer.from(frame).readUInt16BE(2) === locateApi.key
const newLeader = (servers: Servers) => servers.until(() => servers.partition.leader > 11)

t.test('writes resume within half a second after the leader is killed, again and again', async (t) => {
  const servers = await Servers.open(t)
  const stop = servers.load()
  const killed: number[] = []
  for (let round = 0; round < 3; round++) {
    const { leader } = servers.partition
    killed.push(leader)
    await servers.kill(leader)
    await servers.pass(600)
    await servers.start(leader)
    await servers.untilHealed()
  }
  const { longestPauseMs, lost } = await stop()
  t.ok(longestPauseMs < 500, `${longestPauseMs} ms`)
  t.same([lost, servers.fencedEarly], [[], killed])
})

t.test('a leader that is killed with the active controller is replaced within a second', async (t) => {
  const servers = await Servers.open(t, { controllers: 3 })
  const startMs = servers.cluster.clock.now()
  await servers.cluster.kill(servers.cluster.active!)
  await servers.kill(11)
  await newLeader(servers)
  t.ok(servers.cluster.clock.now() - startMs < 1_000)
})

t.test('a killed follower of two replicas leaves the ISR as soon', async (t) => {
  const servers = await Servers.open(t, { replicas: [11, 12], configs: { 'min.insync.replicas': '1' } })
  const stop = servers.load()
  await servers.kill(12)
  await servers.pass(1_000)
  t.ok((await stop()).longestPauseMs < 500)
})

t.test('a server without the option keeps its session among servers that have it', async (t) => {
  const servers = await Servers.open(t, { server: (id) => (id === 11 ? {} : { peerTimeoutMs: 2_000 }) })
  await servers.kill(11)
  t.ok((await newLeader(servers)) > sessionMs - 2_000)
  t.same([servers.reports, servers.warnings], [[], []])
})

t.test('with peerTimeoutMs, a stopped leader is replaced after that time, and returns', async (t) => {
  const servers = await Servers.open(t, { server: () => ({ peerTimeoutMs: 2_000 }) })
  const stop = servers.load()
  await servers.pass(100)
  const wake = servers.freeze(11)
  const tookMs = await newLeader(servers)
  t.ok(tookMs >= 2_000 && tookMs <= 2_300, `${tookMs} ms`)
  await servers.pass(1_000)
  wake()
  await servers.untilHealed()
  t.same([(await stop()).lost, servers.fencedEarly], [[], [11]])
})

t.test('only the silent server decides whether its silence counts', async (t) => {
  for (const [own, others, fenced] of [
    [{ watchesPeers: true }, { peerTimeoutMs: 500 }, []],
    [{ peerTimeoutMs: 5_000 }, { peerTimeoutMs: 500 }, []],
    [{ peerTimeoutMs: 2_000 }, { watchesPeers: true }, [11]],
  ] as const) {
    const servers = await Servers.open(t, { server: (id) => (id === 11 ? own : others) })
    const wake = servers.freeze(11)
    await servers.pass(4_000)
    wake()
    t.same(servers.fencedEarly, fenced)
  }
})

t.test('a client keeps the leader that it has found while it waited for a silent one', async (t) => {
  const servers = await Servers.open(t, { server: () => ({ peerTimeoutMs: 500 }) })
  const { clock, network } = servers.cluster
  const wake = servers.freeze(11)
  await newLeader(servers)
  const waiting = new AbortController()
  const abandoned = servers.client.write(shard, 'a', { signal: waiting.signal }).catch(() => undefined)
  await servers.pass(100)
  waiting.abort()
  await clock.settle(abandoned)
  await servers.pass(100)
  const asked: string[] = []
  network.inspect({
    label: ({ from, to, frame }) => void (from === 'client' && isLocate(frame) && asked.push(to)),
  })
  await servers.write('b')
  wake()
  t.same(asked, [], 'it sends no further LocateShard')
})

t.test('a server answers a prompt while its publisher hangs', async (t) => {
  let hangs = false
  const servers: Servers = await Servers.open(t, {
    server: () => ({
      watchesPeers: true,
      publishers: [
        {
          name: 'slow',
          publish: async (_, { signal }) =>
            void (hangs && (await raceSignal(sleep(servers.cluster.clock, 5_000), signal))),
        },
      ],
    }),
  })
  hangs = true
  const topics = [{ name: 'other', numPartitions: 1, replicationFactor: 3 }]
  await servers.cluster.clock.settle(servers.cluster.process(1).store.execute.createTopics({ topics }))
  await servers.pass(100)
  servers.firewall.refuse((_, to) => to === 11)
  await servers.pass(1_000)
  t.same([servers.reports.length > 0, servers.fencedEarly], [true, []])
})

t.test('a server closes without waiting for the requests that it holds, and leaves no timer', async (t) => {
  const servers = await Servers.open(t)
  const { clock } = servers.cluster
  // The others do not learn that it has left, and keep their requests open.
  servers.cluster.cutOff(11, 12)
  const startMs = clock.now()
  await servers.stop(13)
  t.ok(clock.now() - startMs < 500)
  await clock.settle(servers.client.close())
  await servers.kill(11, 12)
  await servers.cluster.close()
  await servers.pass(sessionMs)
  t.equal(clock.pendingTimers, 0)
})
