import t from 'tap'
import { Servers, sessionMs, shard } from './servers.ts'

t.test('a live leader that is fenced early acknowledges no write that is lost, and returns', async (t) => {
  const servers = await Servers.open(t)
  const stop = servers.load()
  await servers.feignDeath(11, 3_000)
  await servers.untilHealed()
  t.same([(await stop()).lost, servers.fencedEarly], [[], [11]])
})

t.test('a second process does not take the id of a live server that was fenced early', async (t) => {
  const servers = await Servers.open(t, { replicas: [11], configs: { 'min.insync.replicas': '1' } })
  const { cluster } = servers
  servers.firewall.refuse((_, to) => to === 11)
  cluster.cutOff(11)
  await servers.until(() => servers.fencedEarly.length > 0)
  await servers.start(21, { id: 11 })
  const tookMs = await servers.until(() => cluster.broker(21).brokerEpoch !== undefined)
  t.same([cluster.broker(11).serving, tookMs < sessionMs + 1_000], [false, true])
})

t.test('with unclean elections, a cut of 2.5 s loses no write', async (t) => {
  const configs = { 'min.insync.replicas': '1', 'unclean.leader.election.enable': 'true' }
  const servers = await Servers.open(t, { replicas: [11, 12], configs })
  await servers.cluster.clock.settle(servers.cluster.broker(12).suspend(servers.partition))
  await servers.write('only on the leader')
  servers.firewall.refuse((from, to) => from === 11 && to === 12)
  servers.cluster.broker(12).resume(servers.partition)
  await servers.pass(100)
  await servers.feignDeath(11, 2_500)
  servers.firewall.clear()
  await servers.untilHealed()
  t.same(await servers.cluster.clock.settle(servers.client.read(shard, null)), [
    'first',
    'only on the leader',
  ])
  t.same([servers.reports.length > 0, servers.fencedEarly], [true, []])
})
