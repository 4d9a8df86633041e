// A process that only seemed dead took the leaderships of its successor, which has the same id, for its own.
import { silentLogger } from '@quorate/base'
import { rpcClient } from '@quorate/transport'
import t, { type Test } from 'tap'
import { type BrokerOptions, type LocalChanges, memoryPartitionStorage, openBroker } from '../../src/index.ts'
import { Counters } from '../shards/counters.ts'
import { openOwnData } from '../shards/own-data.ts'
import { ok, RecordCluster } from '../support/record-cluster.ts'

/** The successor runs on the host of process 21. */
const as11 = { open: (options: BrokerOptions) => openBroker({ ...options, id: 11 }) }

/** Server 11 is cut off after the write `a`. Its successor leads, and all others have `abc`. */
async function replaced(t: Test, isClone: boolean) {
  const system = await Counters.open([11, 12, 13], [[11, 12, 13]])
  const { cluster, disks, servers } = system
  const { clock } = cluster
  t.teardown(() => cluster.close())
  await clock.settle(system.increment(11, 'a'))
  const old = { server: servers.get(11)!, disk: disks.get(11)! }
  cluster.cutOff(11)
  await clock.advance(3_000)
  await clock.settle(system.increment(12, 'b'))
  if (isClone) disks.set(21, structuredClone(old.disk))
  servers.set(11, await system.start(21, { id: 11 }))
  disks.set(11, disks.get(21)!)
  await cluster.until(() => system.isHealed)
  await clock.settle(system.execute.electLeaders({ election: 'preferred', topicPartitions: null }))
  await clock.advance(300)
  await clock.settle(system.increment(11, 'c'))
  return { system, cluster, clock, old }
}

for (const isClone of [false, true]) {
  const disk = isClone ? 'a cloned disk' : 'an empty disk'
  t.test(`a shard server that wakes sends nothing beside its successor on ${disk}`, async (t) => {
    const { system, cluster, clock, old } = await replaced(t, isClone)
    const before = system.partitions
    cluster.network.heal()
    await clock.advance(10_000)
    t.same([system.valueOn(12), system.valueOn(13)], ['abc', 'abc'])
    t.same(system.partitions, before)
    t.equal(old.server.broker.state, 'starting')
  })

  t.test(`a shard server does not inherit the eligibility of its successor on ${disk}`, async (t) => {
    const { system, cluster, clock, old } = await replaced(t, isClone)
    for (const id of [13, 12, 21]) await system.stop(id)
    system.servers.set(11, old.server)
    system.disks.set(11, old.disk)
    cluster.network.heal()
    await cluster.until(() => old.server.broker.serving)
    for (const id of [12, 13]) await system.start(id)
    await cluster.until(() => system.isHealed)
    await clock.advance(300)
    t.same(
      [11, 12, 13].map((id) => system.valueOn(id)),
      ['abc', 'abc', 'abc'],
    )
  })
}

t.test('a follower refuses a displaced leader whose successor has kept the leader epoch', async (t) => {
  const system = await Counters.open([11, 12], [[11, 12]], {}, 1)
  const { cluster } = system
  t.teardown(() => cluster.close())
  await system.stop(11)
  const tokens: string[] = []
  await system.stop(12)
  await system.start(12, { copy: async ({ token }) => Promise.reject(new Error(`${tokens.push(token)}`)) })
  const follower = await system.start(11)
  await cluster.until(() => tokens.length > 0)
  cluster.network.partition(['broker-11', 'broker-12'], ['controller-1'])
  const { brokerEpoch } = cluster.image.brokers.get(11)!
  const fencing = { brokerId: 11, brokerEpoch, currentMetadataOffset: 0, wantFence: true }
  await cluster.clock.settle(system.execute.heartbeat(fencing))
  const { leaderEpoch } = system.partitions[0]!
  system.disks.set(22, structuredClone(system.disks.get(12)!))
  await system.start(22, { id: 12, copy: () => new Promise(() => undefined) })
  await cluster.until(() => cluster.broker(22).serving)
  cluster.network.heal()
  await cluster.clock.advance(5_000)
  t.equal(system.partitions[0]!.leaderEpoch, leaderEpoch)
  await t.rejects(
    follower.accept(tokens[0]!, () => undefined),
    { code: 'BROKER_NOT_FOLLOWER' },
  )
})

/** Keeps the role that a publisher was last given. */
function roles() {
  const seen: string[] = []
  const publish = ({ leaders, followers, isrChanges }: LocalChanges) => {
    for (const { role, leader } of [...leaders, ...followers, ...isrChanges]) seen.push(`${role} ${leader}`)
  }
  return { seen, publishers: [{ name: 'roles', publish }] }
}

t.test('a displaced broker with isCaughtUp neither leads nor checks followers', async (t) => {
  const { seen, publishers } = roles()
  const asked: number[] = []
  const isCaughtUp = ({ brokerId }: { brokerId: number }) => asked.push(brokerId) > 0
  const { cluster, clock, start, stop, elect, partition } = await openOwnData(
    t,
    {},
    { publishers, isCaughtUp },
  )
  cluster.cutOff(11)
  await clock.advance(3_000)
  await start(21, { ...as11, isCaughtUp: () => false })
  await elect('preferred')
  await stop(13)
  await start(13)
  seen.length = 0
  cluster.network.heal()
  await clock.advance(10_000)
  t.equal(partition().leader, 11)
  // The number of deltas depends on how the fetches divide the records.
  t.same([[...new Set(seen)], asked], [['follower 12', 'follower -1'], []])
  const { partitions } = cluster.broker(11)
  t.same(
    [...partitions, partitions.get(partition().topicId, 0)!].map(({ role }) => role),
    ['follower', 'follower'],
  )
})

t.test('the only live broker stops leading as soon as a clone has inherited its leaderships', async (t) => {
  const { seen, publishers } = roles()
  const { cluster, start, stop, partition } = await openOwnData(
    t,
    { 'min.insync.replicas': '1' },
    { publishers },
  )
  await stop(12, 13)
  const before = partition()
  await start(21, { ...as11, logDirs: ['directory-11'] })
  t.same(partition(), before)
  t.same([seen.at(-1), cluster.broker(11).serving], ['follower -1', false])
  await stop(21)
  await cluster.until(() => cluster.broker(11).serving && seen.at(-1) === 'leader 11')
})

t.test('a displaced broker with replication gives its old log to no follower', async (t) => {
  const cluster = await RecordCluster.create(t, [11, 12], { 'min.insync.replicas': 1 }, {}, 2_000)
  const { clock } = cluster
  ok(await cluster.append(['a']))
  cluster.cutOff(11)
  await cluster.untilLeader(12)
  ok(await cluster.append(['b']))
  // The successor advertises the same name, which still leads the follower to the old process.
  const endPoints = [{ name: 'PLAINTEXT', host: 'broker-11', port: 9092 }]
  const transport = cluster.network.transport('broker-21')
  await cluster.start(21, {
    logger: silentLogger,
    open: (options) => as11.open({ ...options, endPoints }),
    replication: {
      storage: memoryPartitionStorage(),
      replicaLagTimeMaxMs: 60_000,
      connect: ({ host, port }) =>
        rpcClient({ transport, address: `${host}:${port}`, clock, random: cluster.random }),
    },
  })
  await cluster.untilIsr(11, 12)
  await clock.settle(cluster.execute.electLeaders({ election: 'preferred', topicPartitions: null }))
  cluster.network.heal()
  await clock.advance(15_000)
  t.equal(cluster.partition.leader, 11)
  t.same(await cluster.stored(12), ['0:a', '1:b'])
})
