import { silentLogger, sleep } from '@quorate/base'
import t, { type Test } from 'tap'
import { decodeToken, type Token, tokenPrefix } from '../../src/own-data/shards/token.ts'
import { Counters } from './counters.ts'

const encodeToken = (token: Token) => tokenPrefix(token) + token.sequence
const never = new Promise(() => undefined)

/** Server 11 leads a counter with the value `a`. */
async function open(t: Test, replicas = [11, 12, 13]) {
  const system = await Counters.open([11, 12, 13], [replicas])
  const { cluster } = system
  const { clock } = cluster
  t.teardown(() => cluster.close())
  await clock.settle(system.increment(11, 'a'))
  const partition = () => system.partitions[0]!
  const elect = async (order: number[]) => {
    await clock.settle(system.move(0, order))
    await clock.settle(system.execute.electLeaders({ election: 'preferred', topicPartitions: null }))
    await clock.advance(200)
  }
  const values = () => replicas.map((id) => system.valueOn(id))
  return { system, cluster, clock, partition, elect, values }
}

t.test('a rolling restart that interrupts a copy loses nothing', async (t) => {
  const { system, cluster, clock, partition, values } = await open(t, [11, 12])
  await system.stop(12)
  await t.rejects(clock.settle(system.increment(11, 'b')), { code: 'BROKER_NOT_ENOUGH_REPLICAS' })
  let isCopying = false
  system.transit = (from, _, kind) => from === 11 && kind === 'copy' && (isCopying = true) && never
  await system.start(12)
  await cluster.until(() => isCopying)
  await system.stop(11)
  await system.start(11)
  await cluster.until(() => system.isHealed)
  t.same([partition().leader, values()], [12, ['a', 'a']])
})

for (const [reached, value] of [
  [12, 'ab'],
  [13, 'a'],
] as const)
  t.test(`a new leader makes its followers equal after a write that reached only ${reached}`, async (t) => {
    const { system, cluster, clock, partition, elect } = await open(t)
    system.transit = (from, to) => from === 11 && to !== reached && never
    const interrupted = t.rejects(system.increment(11, 'b'), { code: 'BROKER_OUTCOME_UNKNOWN' })
    await clock.advance(10)
    await system.kill(11)
    await interrupted
    await cluster.until(() => partition().leader === 12)
    await clock.advance(20)
    t.equal(await clock.settle(system.read(12)), value)
    await elect([13, 12, 11])
    t.equal(await clock.settle(system.read(13)), value)
  })

t.test('a leader that has not learned of an election confirms no read and no write', async (t) => {
  const { system, cluster, clock, elect } = await open(t)
  cluster.cutOff(11)
  await elect([12, 11, 13])
  t.equal(await clock.settle(system.increment(12, 'b')), 'ab')
  t.ok(cluster.broker(11).serving)
  const read = t.rejects(system.read(11), { code: 'STORE_NO_LEADER' })
  await t.rejects(clock.settle(system.increment(11, 'c')), { code: 'BROKER_OUTCOME_UNKNOWN' })
  await clock.settle(read)
  t.equal(system.valueOn(13), 'ab')
})

t.test('a replica is not erased under a running callback', async (t) => {
  const { system, cluster, clock, partition } = await open(t)
  const slowly = () => sleep(clock, 200).then(() => system.valueOn(11))
  const read = system.servers.get(11)!.read(partition(), slowly)
  await clock.advance(50)
  await clock.settle(cluster.broker(11).suspend(partition(), { hasLostData: true }))
  system.disks.get(11)!.counters.clear()
  t.equal(await clock.settle(read), 'a')

  await clock.advance(300)
  const server = system.servers.get(12)!
  const suspend = () => server.broker.suspend(partition(), { hasLostData: true })
  const selfWaiting = t.rejects(server.read(partition(), suspend), { code: 'BROKER_SHARD_BUSY' })
  await clock.advance(100)
  const resumed = t.rejects(suspend(), { code: 'BROKER_REPLICA_RESUMED' })
  server.broker.resume(partition())
  await clock.settle(Promise.all([selfWaiting, resumed]))
})

t.test('a write waits for a follower that may have joined the ISR', async (t) => {
  const { system, cluster, clock, partition } = await open(t, [11, 12])
  await clock.settle(system.move(0, [11, 12, 13]))
  await clock.advance(30)
  cluster.network.block('controller-1', 'broker-11')
  await cluster.until(() => partition().isr.includes(13), 1_000)
  system.isolated.add(13)
  await t.rejects(clock.settle(system.increment(11, 'b')), { code: 'BROKER_OUTCOME_UNKNOWN' })
})

t.test('a laggard leaves the ISR, and its late write is not applied after the copy', async (t) => {
  const { system, cluster, clock, partition, values } = await open(t)
  system.transit = (_, to, kind) => to === 13 && sleep(clock, kind === 'write' ? 3_000 : 100)
  t.equal(await clock.settle(system.increment(11, 'b')), 'ab')
  t.same(partition().isr, [11, 12])
  await cluster.until(() => system.isHealed)
  await clock.advance(3_000)
  t.same(values(), ['ab', 'ab', 'ab'])
})

t.test(
  'writes keep their order, and one that is aborted or throws before it begins changes nothing',
  async (t) => {
    const { system, clock, partition, values } = await open(t)
    const refusal = { apply: () => Promise.reject(new Error('no')), send: async () => t.fail() }
    const writes = [
      system.increment(11, 'b'),
      system.increment(11, 'x', 0, AbortSignal.abort()),
      system.servers.get(11)!.write(partition(), refusal),
      system.increment(12, 'y'),
      system.increment(11, 'c'),
    ]
    t.match(await clock.settle(Promise.allSettled(writes)), [
      { value: 'ab' },
      { reason: { name: 'AbortError' } },
      { reason: { message: 'no' } },
      { reason: { code: 'BROKER_NOT_LEADER' } },
      { value: 'abc' },
    ])
    t.same(values(), ['abc', 'abc', 'abc'])
  },
)

t.test('a leader that reaches no follower hands over once', async (t) => {
  const { system, clock, partition } = await open(t)
  system.isolated.add(11)
  await t.rejects(clock.settle(system.increment(11, 'b')), { code: 'BROKER_OUTCOME_UNKNOWN' })
  await clock.advance(10_000)
  t.match(partition(), { leader: 12, leaderEpoch: 1 })
  t.equal(await clock.settle(system.increment(12, 'c')), 'ac')
})

t.test('it keeps leading if its followers are fenced, or only slow', async (t) => {
  const { system, cluster, clock, partition } = await open(t)
  for (const id of [12, 13]) await system.stop(id)
  await clock.advance(4_000)
  system.transit = (_from, _to, kind) => kind === 'probe' && sleep(clock, 5_000)
  for (const id of [12, 13]) await system.start(id)
  await cluster.until(() => system.isHealed)
  t.match(partition(), { leader: 11, leaderEpoch: 0 })
})

t.test('a pending deletion cannot erase a new copy, and a hung publisher delays no election', async (t) => {
  const { system, cluster, clock, partition, elect } = await open(t)
  const { promise, resolve } = Promise.withResolvers<void>()
  system.publishing = (id) => id !== 11 && promise
  await clock.settle(system.move(0, [11, 12]))
  await clock.advance(100)
  await clock.settle(system.move(0, [11, 12, 13]))
  await clock.advance(1_000)
  t.same(partition().isr, [11, 12])
  await elect([12, 11, 13])
  t.equal(await clock.settle(system.increment(12, 'b')), 'ab')
  resolve()
  await cluster.until(() => system.isHealed)
  t.equal(system.valueOn(13), 'ab')
})

t.test('a copy that does not pause the writes is reported, and admits no follower', async (t) => {
  const { system, cluster, clock, partition, elect } = await open(t, [11, 12])
  const warnings: string[] = []
  await system.stop(12)
  await system.start(12, {
    copy: async () => undefined,
    logger: { ...silentLogger, warn: (_, text) => warnings.push(text) },
  })
  await cluster.until(() => system.isHealed)
  await elect([12, 11])
  await clock.advance(2_000)
  t.same(partition().isr, [12])
  t.match(warnings.join(), 'copy must await pauseWrites()')
})

t.test('a disk of another server, cluster or restore is refused before any deletion', async (t) => {
  const { system, cluster, clock } = await open(t)
  const mismatch = { code: 'BROKER_STORAGE_MISMATCH' }
  await system.kill(11)
  await clock.settle(system.execute.unregisterBroker({ brokerId: 11 }))
  const disk = system.disks.get(11)!
  system.disks.set(16, disk)
  await t.rejects(system.start(16), { ...mismatch, message: /belongs to server 11/ })
  const label = { ...disk.label!, brokerId: 16 }
  for (const other of [{ clusterId: 'other' }, { restoredAt: 7 }]) {
    disk.label = { ...label, ...other }
    await t.rejects(clock.settle((await system.start(16)).broker.ready()), mismatch)
    await system.kill(16)
  }
  disk.label = {} as never
  await t.rejects(system.start(16), { ...mismatch, message: /invalid label/ })
  t.same([system.valueOn(11), cluster.image.brokers.get(16)], ['a', undefined])
})

t.test('a token of version 1 keeps its text, and only its own process accepts it', async (t) => {
  const token = {
    clusterId: 'shop',
    topicId: 'T',
    partitionId: 2,
    brokerEpoch: 3,
    leaderEpoch: 4,
    leaderBrokerEpoch: 5,
    sequence: 6,
  }
  const text = '1.c2hvcA.VA.2.3.4.5.6'
  t.same([encodeToken(token), decodeToken(text)], [text, token])
  const { system, cluster, partition } = await open(t)
  const own = {
    ...token,
    ...partition(),
    brokerEpoch: cluster.broker(12).brokerEpoch!,
    leaderBrokerEpoch: 1e6,
  }
  const accept = (given: unknown) =>
    system.servers.get(12)!.accept(given as string, ({ topicName }) => topicName)
  const others = [{ brokerEpoch: 1 }, { clusterId: 'other' }, { leaderEpoch: 1 }].map((other) =>
    encodeToken({ ...own, ...other }),
  )
  for (const given of [undefined, text, `2${encodeToken(own).slice(1)}`, ...others])
    await t.rejects(accept(given), { code: 'BROKER_NOT_FOLLOWER' })
  t.equal(await accept(encodeToken(own)), 'counters')
})
