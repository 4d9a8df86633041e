// Situations that look like a death. None may move a leadership.
import { FrameKind } from '@quorate/transport'
import t from 'tap'
import { ids, Servers } from './servers.ts'

async function lasting(servers: Servers, ms: number, end: () => void) {
  await servers.pass(ms)
  end()
}

const situations: Record<string, (servers: Servers) => Promise<unknown>> = {
  'a firewall between the servers': (servers) =>
    lasting(
      servers,
      3_000,
      servers.firewall.refuse(() => true),
    ),
  'a firewall before the controllers'(servers) {
    servers.cluster.cutOff(...ids)
    return lasting(servers, 3_000, () => servers.cluster.network.heal())
  },
  // The leader's store is the last to reconnect.
  async 'a restart of all proxies'(servers) {
    servers.cluster.cutOff(11)
    await lasting(
      servers,
      100,
      servers.firewall.refuse(() => true),
    )
    await lasting(servers, 1_000, () => servers.cluster.reconnect(11))
  },
  "the active controller's death": ({ cluster }) => cluster.kill(cluster.active!),
  "the active controller's pause": (servers) =>
    lasting(servers, 3_000, servers.cluster.freeze(servers.cluster.active!)),
  async 'a new machine outside the firewall, beside delayed heartbeats'(servers) {
    servers.firewall.refuse((from) => from === 14)
    await servers.start(14)
    await servers.until(() => servers.cluster.broker(14).serving)
    servers.cluster.cutOff(...ids)
    await lasting(servers, 3_000, () => servers.cluster.network.heal())
  },
}

for (const options of [{ watchesPeers: true }, { peerTimeoutMs: 2_000 }]) {
  const pauseMs = options.peerTimeoutMs === undefined ? 3_000 : 1_990
  const pause = (servers: Servers) => lasting(servers, pauseMs, servers.freeze(11))
  for (const [name, situation] of Object.entries({ ...situations, [`a pause of ${pauseMs} ms`]: pause }))
    t.test(`${name} changes no leader with ${Object.keys(options)[0]}`, async (t) => {
      const servers = await Servers.open(t, {
        server: () => options,
        controllers: name.includes('active') ? 3 : 1,
      })
      const { leaderEpoch } = servers.partition
      await situation(servers)
      await servers.pass(3_000)
      await servers.write('last')
      t.same([servers.partition.leaderEpoch, servers.fencedEarly], [leaderEpoch, []])
    })
}

t.test('a peer that stays unreachable is reported once, until it has responded again', async (t) => {
  const servers = await Servers.open(t)
  for (const count of [2, 4]) {
    await lasting(
      servers,
      8_000,
      servers.firewall.refuse((from, to) => from === 12 && to === 13),
    )
    await servers.pass(5_000)
    t.equal(servers.reports.length, count, 'one report prompts, and one learns of the heartbeat')
  }
})

t.test('a rolling restart causes no error and no report', async (t) => {
  const servers = await Servers.open(t)
  const stop = servers.load()
  for (const id of ids) {
    await servers.stop(id)
    await servers.start(id)
    await servers.untilHealed()
  }
  const { errors, lost } = await stop()
  t.same([errors, lost, servers.reports], [[], [], []])
})

for (const [gapMs, restarted] of [
  [0, ids],
  [0, [12, 13]],
  [300, ids],
  [300, [11, 12]],
  [300, [11, 13]],
  [300, [12, 13]],
] as const)
  t.test(
    `after crashes ${gapMs} ms apart, the servers ${restarted.join()} resume no later than without the option`,
    async (t) => {
      const times = []
      for (const watchesPeers of [false, true]) {
        const servers = await Servers.open(t, { server: () => ({ watchesPeers }) })
        const { clock } = servers.cluster
        if (gapMs === 0) await servers.kill(...ids)
        else for (const id of ids) await servers.kill(id).then(() => servers.pass(gapMs))
        await servers.pass(1_000)
        if (gapMs === 0) t.same(servers.fencedEarly, [])
        const startMs = clock.now()
        for (const id of restarted) await servers.start(id)
        await servers.until(
          () =>
            restarted.some((id) => id === servers.partition.leader) &&
            servers.partition.isr.length > 1 &&
            servers.cluster.brokers.every(({ serving }) => serving),
        )
        times.push(clock.now() - startMs)
        await servers.write('last')
        t.same(await servers.read(), ['first', 'last'])
      }
      // A server that has left the ISR rejoins it after a backoff, whose jitter is up to 100 ms.
      t.ok(times[1]! <= times[0]! + 100, `${times[1]} ms against ${times[0]} ms`)
    },
  )

t.test('an idle cluster makes at most 2% more requests', async (t) => {
  const counts = []
  for (const watchesPeers of [false, true]) {
    const servers = await Servers.open(t, { server: () => ({ watchesPeers }), controllers: 3 })
    let count = 0
    servers.cluster.network.inspect({ label: ({ kind }) => void (kind === FrameKind.request && count++) })
    await servers.pass(50_000)
    counts.push(count)
  }
  t.ok(counts[1]! > counts[0]! && counts[1]! <= 1.02 * counts[0]!, `${counts[1]} against ${counts[0]}`)
})
