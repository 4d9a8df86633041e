import { once } from 'node:events'
import { silentLogger } from '@quorate/base'
import t, { type Test } from 'tap'
import {
  type ControllerChannel,
  type IsrCandidate,
  type LocalChanges,
  memoryPartitionStorage,
} from '../../src/index.ts'
import type { LocalCluster } from '../support/local-cluster.ts'
import { openCluster } from '../support/open-cluster.ts'

type Call = IsrCandidate & PromiseWithResolvers<boolean> & { signal: AbortSignal }

/** Broker 1 leads `orders` with broker 2 in sync, and has asked about broker 3, to which a move adds a replica. */
async function openMove(t: Test, storeOf = ({ seen }: LocalCluster): ControllerChannel => seen) {
  const { cluster, clock, ready } = await openCluster(t)
  const calls: Call[] = []
  const warnings: string[] = []
  const broker = await ready({
    store: storeOf(cluster) as never,
    logger: { ...silentLogger, warn: (_, message) => warnings.push(message) },
    isCaughtUp(candidate, { signal }) {
      calls.push({ ...candidate, ...Promise.withResolvers<boolean>(), signal })
      return calls.at(-1)!.promise
    },
  })
  const { execute } = cluster.store
  const run = async (call: Promise<unknown>) => {
    await clock.settle(call)
    await clock.advance(10)
  }
  const move = (replicas: number[] | null, name = 'orders') =>
    run(
      execute.alterPartitionReassignments({
        topics: [{ name, partitions: [{ partitionIndex: 0, replicas }] }],
      }),
    )
  const orders = () => cluster.partition('orders')
  const setIsr = (isr: number[]) => {
    const { topicId, leader, leaderEpoch, partitionEpoch } = orders()
    const newIsrWithEpochs = isr.map((brokerId) => ({ brokerId }))
    const topics = [
      { topicId, partitions: [{ partitionIndex: 0, leaderEpoch, partitionEpoch, newIsrWithEpochs }] },
    ]
    const { brokerEpoch } = cluster.store.image.brokers.get(leader)!
    return run(execute.alterPartition({ brokerId: leader, brokerEpoch, topics }))
  }
  /** Lets time pass, while the unfenced followers stay so. */
  const wait = async (seconds: number) => {
    for (let second = 0; second < seconds; second++) {
      for (const id of [2, 3]) if (!cluster.store.image.brokers.get(id)!.fenced) await cluster.beat(id)
      await clock.advance(1_000)
    }
  }
  for (const id of [2, 3]) await cluster.join(id)
  await cluster.create('orders', [1, 2])
  await move([1, 2, 3])
  return { cluster, clock, broker, calls, warnings, execute, run, move, orders, setIsr, wait }
}
type Move = Awaited<ReturnType<typeof openMove>>

t.test('a move waits for a yes, and the call and the proposal carry both epochs', async (t) => {
  const { cluster, clock, calls, warnings, orders, wait } = await openMove(t)
  const { topicId, partitionEpoch, leaderEpoch } = orders()
  const follower = { brokerId: 3, brokerEpoch: cluster.store.image.brokers.get(3)!.brokerEpoch }
  t.match(calls, [{ topicId, topicName: 'orders', partitionId: 0, leaderEpoch, partitionEpoch, ...follower }])
  calls[0]!.resolve(false)
  await clock.advance(50)
  t.equal(calls.length, 1)
  await wait(1)
  t.same([calls.length, orders().isr], [2, [1, 2]])
  calls[1]!.resolve(true)
  await wait(2)
  t.same([calls.length, orders().isr, orders().addingReplicas, warnings], [2, [1, 2, 3], [], []])
  t.match(cluster.calls.find(({ name }) => name === 'alterPartition')!.input, {
    topics: [{ partitions: [{ partitionEpoch, newIsrWithEpochs: [{}, {}, follower] }] }],
  })
})

const interruptions: Record<string, (move: Move) => Promise<void>> = {
  async 'an election, after which the broker leads again'({ execute, run, move }) {
    for (const replicas of [
      [2, 1, 3],
      [1, 2, 3],
    ]) {
      await move(replicas)
      await run(
        execute.electLeaders({
          election: 'preferred',
          topicPartitions: [{ topic: 'orders', partitions: [0] }],
        }),
      )
    }
  },
  async "the follower's restart"({ cluster, execute, run }) {
    const { brokerEpoch, logDirs, features } = cluster.store.image.brokers.get(3)!
    const same = {
      brokerId: 3,
      clusterId: 'shop',
      logDirs: [...logDirs],
      features: [...features],
      listeners: [],
    }
    await run(
      execute.registerBroker({
        ...same,
        incarnationId: 'next',
        hasLockedLogDirs: true,
        previousBrokerEpoch: brokerEpoch,
      }),
    )
    await cluster.beat(3)
  },
  async "the follower's fencing and return"({ cluster, clock }) {
    await cluster.beat(3, { wantFence: true })
    await clock.advance(10)
    await cluster.beat(3)
  },
  async 'a removal from the ISR'({ setIsr }) {
    await setIsr([1, 2, 3])
    await setIsr([1, 2])
  },
  async 'a cancelled and repeated move'({ move }) {
    await move(null)
    await move([1, 2, 3])
  },
}

for (const [name, interrupt] of Object.entries(interruptions))
  for (const delayed of ['a yes', 'the proposal of a yes'])
    t.test(`${delayed} that is delayed across ${name} admits no replica, and its epoch ends`, async (t) => {
      const move = await openMove(t)
      const { cluster, clock, calls, orders, wait } = move
      const first = calls[0]!
      if (delayed !== 'a yes') {
        cluster.way = 'silent'
        first.resolve(true)
        await clock.advance(10)
        cluster.way = 'fine'
      }
      await interrupt(move)
      t.equal(first.signal.aborted, delayed === 'a yes')
      first.resolve(true)
      await wait(5)
      // The lost request arrives after all.
      for (const { name, input } of cluster.calls.slice())
        if (name === 'alterPartition') await move.run(move.execute.alterPartition(input as never))
      t.same([orders().leader, orders().isr], [1, [1, 2]])
      t.ok(orders().partitionEpoch > first.partitionEpoch)
      calls.at(-1)!.resolve(true)
      await clock.advance(10)
      t.same(orders().isr, [1, 2, 3], 'a current yes admits it')
    })

t.test('the wait for a follower that dies after its yes ends with its fencing', async (t) => {
  for (const isAdmitted of [true, false]) {
    const { cluster, clock, calls, orders, execute } = await openMove(t)
    const { brokerEpoch, partitionEpoch, resolve } = calls[0]!
    const fence = () =>
      execute.heartbeat({ brokerId: 3, brokerEpoch, currentMetadataOffset: 0, wantFence: true })
    if (!isAdmitted) cluster.onCall = () => void fence()
    resolve(true)
    await clock.advance(10)
    t.equal(orders().isr.includes(3), isAdmitted)
    await clock.settle(fence())
    await clock.advance(200)
    t.same([orders().isr, orders().eligibleLeaderReplicas], [[1, 2], []])
    t.ok(orders().partitionEpoch > partitionEpoch)
  }
})

t.test('a call that hangs or fails counts as no, is reported, and delays no other partition', async (t) => {
  const { cluster, clock, calls, warnings, move, orders, wait } = await openMove(t)
  await cluster.create('carts', [1])
  await move([3], 'carts')
  calls[1]!.resolve(true)
  await clock.advance(10)
  t.equal(cluster.partition('carts').leader, 3)
  await wait(11)
  t.ok(calls[0]!.signal.aborted)
  calls[2]!.reject(new Error('no route'))
  await wait(1)
  calls[0]!.resolve(true)
  await wait(1)
  t.same([orders().isr, orders().partitionEpoch], [[1, 2], calls[0]!.partitionEpoch + 1])
  calls.at(-1)!.resolve(undefined as never)
  await wait(1)
  t.match(warnings, [/did not answer within 10000 ms/, /no route/, /must return a boolean, got undefined/])
})

t.test('a closing broker aborts a pending call, and asks no more', async (t) => {
  const { clock, broker, calls } = await openMove(t)
  await clock.settle(broker.close({ controlled: false }))
  await clock.advance(20_000)
  t.same(
    calls.map(({ signal }) => signal.aborted),
    [true],
  )
})

t.test('a controller that does not raise the epoch is reported, and asked again', async (t) => {
  const { cluster, calls, warnings, wait } = await openMove(t, ({ seen }) => {
    const registerBroker: typeof seen.execute.registerBroker = (input) =>
      seen.execute.registerBroker({
        ...input,
        features: input.features.filter(({ name }) => !name.startsWith('quorate.')),
      })
    return Object.create(seen, { execute: { value: { registerBroker } } })
  })
  await cluster.beat(3, { wantFence: true })
  calls[0]!.resolve(true)
  await wait(1)
  t.match(warnings, [/must raise the epoch/])
  t.equal(warnings.length, 1)
  t.ok(cluster.calls.filter(({ name }) => name === 'alterPartition').length > 1)
})

t.test(
  'a leader reports its recovery only after its publishers have seen the unclean election',
  async (t) => {
    const { cluster, clock, ready } = await openCluster(t)
    const states: number[] = []
    const publish = ({ leaders: [led] }: LocalChanges) => {
      if (led !== undefined && states.push(led.leaderRecoveryState) === 1) throw new Error('busy')
    }
    await cluster.join(2)
    await cluster.create('orders', [2])
    await ready({ isCaughtUp: () => false, publishers: [{ name: 'server', publish }] })
    const { execute } = cluster.store
    const topics = [{ name: 'orders', partitions: [{ partitionIndex: 0, replicas: [2, 1] }] }]
    await clock.settle(execute.alterPartitionReassignments({ topics }))
    await cluster.beat(2, { wantFence: true })
    await clock.settle(
      execute.electLeaders({ election: 'unclean', topicPartitions: [{ topic: 'orders', partitions: [0] }] }),
    )
    await clock.advance(1_000)
    t.same([states, cluster.partition('orders').leaderRecoveryState], [[1, 1], 0])
  },
)

t.test('without a logger, a failed call is a process warning', async (t) => {
  const { cluster, ready } = await openCluster(t)
  await ready({ isCaughtUp: () => Promise.reject(new Error('no route')) })
  await cluster.join(2)
  await cluster.beat(2, { wantFence: true })
  await cluster.create('orders', [1, 2])
  const warned = once(process, 'warning')
  await cluster.beat(2)
  t.match(await warned, [{ code: 'BROKER_CATCH_UP_FAILED' }])
})

t.test('isCaughtUp is refused together with replication', async (t) => {
  const { open } = await openCluster(t)
  const replication = { storage: memoryPartitionStorage(), connect: () => t.fail('no peers') as never }
  await t.rejects(open({ replication, isCaughtUp: () => true }), /cannot be combined with replication/)
})
