import t from 'tap'
import { openCluster } from './support/open-cluster.ts'

t.test('a broker registers, is unfenced, holds its partitions and reports metrics', async (t) => {
  const { cluster, clock, ready } = await openCluster(t)
  const metrics = new Map<string, number>()
  const broker = await ready({ rack: 'r1', metrics: { set: (name, value) => void metrics.set(name, value) } })
  t.match(cluster.store.image.brokers.get(1), {
    brokerEpoch: broker.brokerEpoch,
    endPoints: [{ name: 'PLAINTEXT', host: 'b1', port: 9092, securityProtocol: 0 }],
    rack: 'r1',
    logDirs: ['directory-1'],
    fenced: false,
  })
  await cluster.join(2)
  await cluster.create('orders', [1, 2], [2, 1])
  await cluster.create('carts', [2])
  await clock.advance(10)
  t.match(
    [...broker.partitions].map(({ topicName, partitionId, role }) => [topicName, partitionId, role]),
    [
      ['orders', 0, 'leader'],
      ['orders', 1, 'follower'],
    ],
  )
  t.doesNotThrow(() => broker.throwIfNotServing())
  t.match(Object.fromEntries(metrics), {
    broker_serving: 1,
    broker_metadata_offset: cluster.store.offset,
    broker_led_partitions: 1,
    broker_followed_partitions: 1,
    broker_under_replicated_partitions: 0,
  })
})

t.test(
  'a broker that no controller answers fences itself within its session and logs a warning',
  async (t) => {
    const { cluster, clock, ready } = await openCluster(t)
    const metrics = new Map<string, number>()
    const warnings: string[] = []
    const logger = {
      debug: () => undefined,
      info: () => undefined,
      error: () => undefined,
      warn: (_: object, message: string) => void warnings.push(message),
    }
    const broker = await ready({ logger, metrics: { set: (name, value) => void metrics.set(name, value) } })
    cluster.way = 'silent'
    await clock.advance(6_900)
    t.ok(broker.serving, 'the last heartbeat was answered two seconds before at most')
    await clock.advance(2_100)
    t.notOk(broker.serving)
    t.equal(broker.state, 'fenced')
    t.throws(() => broker.throwIfNotServing(), { code: 'BROKER_NOT_SERVING', details: { state: 'fenced' } })
    t.equal(metrics.get('broker_serving'), 0)
    t.match(warnings.at(-1), /fenced until a controller responds/)
    cluster.way = 'fine'
    await clock.advance(5_100)
    t.ok(broker.serving)
    t.equal(metrics.get('broker_serving'), 1)
  },
)

t.test('an idle broker outlasts a channel that has no image while it reconnects', async (t) => {
  const { cluster, clock, ready } = await openCluster(t)
  let isReconnecting = false
  const store = new Proxy(cluster.seen, {
    get(seen, name) {
      if (isReconnecting && (name === 'image' || name === 'restoredAt')) throw new Error('reconnecting')
      return Reflect.get(seen, name)
    },
  })
  const broker = await ready({ store })
  await clock.advance(10)
  isReconnecting = true
  await clock.advance(2_500)
  isReconnecting = false
  await clock.advance(5_000)
  t.same([broker.state, broker.serving], ['running', true])
})

t.test('a process that was paused for longer than its session does not serve when it resumes', async (t) => {
  const { cluster, ready } = await openCluster(t)
  let sleptMs = 0
  const clock = { ...cluster.clock, now: () => cluster.clock.now() + sleptMs }
  const broker = await ready({ clock })
  sleptMs = 10_000
  t.notOk(broker.serving, 'though no timer has fired')
  await cluster.clock.advance(3_000)
  t.ok(broker.serving)
})

t.test(
  'readers are given the metadata after the broker itself, and it serves when all have dealt with it',
  async (t) => {
    const { cluster, clock, open } = await openCluster(t)
    const calls: string[] = []
    let isBroken = true
    const broker = await open({
      readers: [
        {
          name: 'first',
          read: () => {
            calls.push('first')
            if (isBroken) throw new Error('not yet')
          },
        },
        { name: 'second', read: () => void calls.push('second') },
      ],
    })
    await clock.advance(1_000)
    t.same(calls.slice(0, 2), ['first', 'second'], 'one that fails holds up nobody')
    t.equal(broker.state, 'starting')
    isBroken = false
    await clock.settle(broker.ready())
    isBroken = true
    await cluster.create('orders', [1])
    await clock.advance(10_000)
    t.ok(broker.serving, 'a later failure is no reason to stop')
  },
)

for (const [way, atMostMs] of [
  ['gone', 700],
  ['silent', 9_000],
] as const)
  t.test(`with controllers that are ${way}, closing ends within ${atMostMs} ms`, async (t) => {
    const { cluster, clock, ready } = await openCluster(t)
    const broker = await ready()
    cluster.way = way
    const startMs = clock.now()
    await clock.settle(broker.close())
    t.ok(clock.now() - startMs <= atMostMs, `${clock.now() - startMs} ms`)
    t.equal(broker.state, 'not-running')
  })

t.test('a controlled shutdown waits for controllers that restart quickly', async (t) => {
  const { cluster, clock, ready } = await openCluster(t)
  const broker = await ready()
  await cluster.join(2)
  await cluster.create('orders', [1, 2])
  cluster.way = 'gone'
  const closed = broker.close()
  await clock.advance(300)
  cluster.way = 'fine'
  for (let beats = 0; beats < 12; beats += 1) {
    await clock.advance(500)
    await cluster.beat(2)
  }
  await clock.settle(closed)
  t.equal(cluster.partition('orders').leader, 2)
})

t.test('a process immediately replaces the registration that had its log directories', async (t) => {
  const { clock, cluster, ready } = await openCluster(t)
  const killed = await ready()
  await clock.settle(killed.close({ controlled: false }))
  const startMs = clock.now()
  const broker = await ready({ logDirs: ['directory-1', 'a new one'] })
  t.ok(clock.now() - startMs < 200, `${clock.now() - startMs} ms`)
  t.not(broker.brokerEpoch, killed.brokerEpoch)
  await clock.settle(broker.close({ controlled: false }))
  const otherMs = clock.now()
  await ready({ logDirs: ['directory of another'] })
  t.ok(clock.now() - otherMs > 8_000, 'whose directories are others may run beside it')
  t.equal(cluster.store.image.brokers.size, 1)
})

t.test(
  'a broker on another disk says where its replicas are before it is let in, and leads them again',
  async (t) => {
    const { clock, cluster, ready } = await openCluster(t)
    const lost = await ready()
    await cluster.create('orders', [1], [1])
    await clock.settle(lost.close())
    t.equal(cluster.partition('orders').leader, -1)
    await ready({ logDirs: ['new-1', 'new-2'] })
    t.match(cluster.partition('orders', 0), { leader: 1, directories: ['new-1'] })
    t.match(cluster.partition('orders', 1), { leader: 1, directories: ['new-2'] })
    await cluster.create('carts', [1])
    await clock.advance(10)
    t.match(cluster.partition('carts'), { directories: ['new-1'] })
  },
)

t.test('of two copies of a disk one runs, and the other waits for it', async (t) => {
  const { clock, ready } = await openCluster(t)
  const original = await ready()
  const copy = await ready()
  await clock.advance(30_000)
  t.notOk(original.serving)
  t.ok(copy.serving)
  await clock.settle(copy.close({ controlled: false }))
  await clock.settle(original.ready())
})

t.test('a broker of another cluster is rejected permanently', async (t) => {
  const { clock, open } = await openCluster(t)
  const broker = await open({ clusterId: 'another' })
  const error = await clock.settle(broker.failed)
  t.match(error, { code: 'BROKER_REGISTRATION_REFUSED', details: { reason: 'INCONSISTENT_CLUSTER_ID' } })
  await t.rejects(broker.ready(), { code: 'BROKER_REGISTRATION_REFUSED' })
  t.equal(broker.state, 'not-running')
})

t.test('a broker that cannot register in time stops with the cause', async (t) => {
  const { cluster, clock, open } = await openCluster(t)
  cluster.way = 'silent'
  const broker = await open({ initialRegistrationTimeoutMs: 10_000 })
  t.match(await clock.settle(broker.failed), {
    code: 'BROKER_REGISTRATION_TIMEOUT',
    message: /within 10000 ms: nobody answers/,
  })
  t.equal(clock.now() >= 10_000, true)
})

t.test('a broker that was unregistered registers again', async (t) => {
  const { cluster, clock, ready } = await openCluster(t)
  const broker = await ready()
  const before = broker.brokerEpoch
  await clock.settle(cluster.store.execute.unregisterBroker({ brokerId: 1 }))
  await clock.advance(3_000)
  t.ok(broker.serving)
  t.not(broker.brokerEpoch, before)
})

t.test('a broker whose store is closed stops', async (t) => {
  const { cluster, clock, ready } = await openCluster(t)
  const broker = await ready()
  await cluster.store.close()
  t.match(await clock.settle(broker.failed), { code: 'BROKER_STORE_FAILED' })
})

t.test('every state is shown to a reader that keeps up', async (t) => {
  const { clock, open } = await openCluster(t)
  const broker = await open()
  const seen: string[] = []
  const reading = (async () => {
    for await (const state of broker.states()) seen.push(state)
  })()
  await clock.settle(broker.ready())
  await clock.settle(broker.close())
  await reading
  t.same(seen, [
    'starting',
    'recovery',
    'running',
    'pending-controlled-shutdown',
    'shutting-down',
    'not-running',
  ])
  await t.rejects(broker.ready(), { code: 'BROKER_CLOSED' })
})

t.test('every invalid option is named', async (t) => {
  const { open } = await openCluster(t)
  await t.rejects(open({ id: -1, endPoints: [], logDirs: [] }), {
    name: 'TypeError',
    message: /id must be .*endPoints must be .*logDirs must be/,
  })
  await t.rejects(open({ heartbeatIntervalMs: 5_000 }), /half of sessionTimeoutMs/)
  const reader = { name: 'twice', read: () => undefined }
  await t.rejects(open({ readers: [reader, reader] }), /two readers are called 'twice'/)
})
