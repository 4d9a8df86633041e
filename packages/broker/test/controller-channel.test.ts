import { silentLogger } from '@quorate/base'
import {
  type Controller,
  type ControllerRecord,
  deltaBetween,
  emptyImage,
  foldRecords,
  imageOffset,
} from '@quorate/controller'
import type { ChangeReader } from '@quorate/store'
import t from 'tap'
import {
  type BrokerOptions,
  type ControllerChannel,
  memoryPartitionStorage,
  openBroker,
} from '../src/index.ts'
import { batchOf, ok, textsOf } from './support/record-cluster.ts'

/** A controller for one broker, without a store, a log or a network. */
class SingleBrokerController implements ControllerChannel {
  image = foldRecords(emptyImage(), [{ type: 'ClusterIdRecord', value: 'shop' }]).image
  readonly failed = new Promise<Error>(() => undefined)
  readonly requests = new Set<string>()
  #readers: readonly ChangeReader<Controller>[] = []
  #delivered = emptyImage()
  #delivery = Promise.resolve()

  readonly execute: ControllerChannel['execute'] = {
    registerBroker: async ({ brokerId, incarnationId, listeners, logDirs }) => {
      this.requests.add('registerBroker')
      const brokerEpoch = this.offset
      const state = { brokerEpoch, registeredAt: brokerEpoch, fenced: false, inControlledShutdown: false }
      const identity = { brokerId, incarnationId, endPoints: [...listeners], logDirs: [...logDirs] }
      void this.commit({ type: 'BrokerRecord', ...identity, ...state, features: [], rack: null })
      return { brokerEpoch }
    },
    assignReplicasToDirectories: async () => {
      this.requests.add('assignReplicasToDirectories')
      return { directories: [] }
    },
  }

  readonly attempt: ControllerChannel['attempt'] = {
    heartbeat: async ({ currentMetadataOffset, wantShutDown = false }) => {
      this.requests.add('heartbeat')
      const isCaughtUp = currentMetadataOffset >= 0
      return { isCaughtUp, isFenced: !isCaughtUp, shouldShutDown: wantShutDown }
    },
    alterPartition: () => Promise.reject(new Error('the ISR of a single replica never changes')),
  }

  get offset() {
    return imageOffset(this.image)
  }

  hasQuorum = async () => true
  barrier = async () => this.offset

  async *changes() {
    yield { image: this.image }
  }

  follow(readers: readonly ChangeReader<Controller>[], { signal }: { signal?: AbortSignal } = {}) {
    this.#readers = signal?.aborted ? [] : readers
    if (!signal?.aborted) void this.commit()
    return { reached: () => this.#delivery, close: () => this.#delivery }
  }

  /** Resolves when the broker has applied the records. */
  commit(...records: ControllerRecord[]): Promise<void> {
    const { image } = foldRecords(this.image, records)
    this.image = image
    if (this.#readers.length === 0) return this.#delivery
    const rows = deltaBetween(this.#delivered, image)
    const change = { image, offset: rows.offset, rows, records: undefined, reset: rows.fromOffset === 0 }
    this.#delivered = image
    return (this.#delivery = this.#delivery.then(async () => {
      for (const reader of this.#readers) await reader.read(change, { signal: new AbortController().signal })
    }))
  }
}

t.test('a broker runs against a hand-written controller', async (t) => {
  const controller = new SingleBrokerController()
  await using broker = await openBroker({
    store: controller,
    id: 1,
    endPoints: [{ name: 'PLAINTEXT', host: 'localhost', port: 9092 }],
    logDirs: ['directory-1'],
    replication: { storage: memoryPartitionStorage(), connect: () => t.fail('there are no peers') as never },
  })
  await broker.ready()
  const id = { topicId: 'orders-id', partitionId: 0 }
  await controller.commit(
    { type: 'TopicRecord', topicId: id.topicId, name: 'orders' },
    { type: 'PartitionRecord', ...id, replicas: [1], isr: [1], leader: 1, leaderEpoch: 0, partitionEpoch: 0 },
  )

  const replicas = broker.replicas!
  ok(await replicas.append({ ...id, batch: batchOf(['a']), acks: -1 }))
  const [fetched] = await replicas.fetch({
    partitions: [{ ...id, fetchOffset: 0, maxBytes: 100 }],
    maxBytes: 100,
  })
  t.same(textsOf(ok(fetched).batches), ['0:a'])
  t.same([...controller.requests], ['registerBroker', 'heartbeat', 'assignReplicasToDirectories'])

  await controller.commit({ type: 'RemoveTopic', topicId: id.topicId })
  t.match(await replicas.append({ ...id, batch: batchOf(['b']), acks: 1 }), {
    error: 'UNKNOWN_TOPIC_OR_PARTITION',
  })
})

t.test('a channel needs no image before its first change', async (t) => {
  const open = <Channel extends ControllerChannel>(options: BrokerOptions<Channel>) => openBroker(options)
  const store = new SingleBrokerController()
  const { image } = store
  store.image = null as never
  store.changes = async function* () {
    yield { image: (store.image = image) }
  }
  const endPoints = [{ name: 'PLAINTEXT', host: 'localhost', port: 9092 }]
  await using broker = await open({ store, id: 1, endPoints, logDirs: ['directory-1'] })
  await t.resolves(broker.ready())
})

const cause = new Error('the feed is broken')
const storeFailed = { code: 'BROKER_STORE_FAILED', cause }

function openOn(store: ControllerChannel) {
  const endPoints = [{ name: 'PLAINTEXT', host: 'localhost', port: 9092 }]
  return openBroker({ store, id: 1, endPoints, logDirs: ['directory-1'], logger: silentLogger })
}

/** A channel whose `follow` returns a `close` that rejects, either with an aborted signal or without one. */
function failingToClose(isAborted: boolean): ControllerChannel {
  const store = new SingleBrokerController()
  const follow = store.follow.bind(store)
  store.follow = (readers, options) => ({
    ...follow(readers, options),
    ...((options?.signal?.aborted === true) === isAborted && { close: () => Promise.reject(cause) }),
  })
  return store
}

t.test('a channel whose `failed` rejects stops the broker', async (t) => {
  const { promise: failed, reject } = Promise.withResolvers<Error>()
  await using broker = await openOn(Object.assign(new SingleBrokerController(), { failed }))
  await broker.ready()
  reject(cause)
  t.match(await broker.failed, storeFailed)
})

t.test('a feed that fails to close at the start stops the broker', async (t) => {
  await using broker = await openOn(failingToClose(true))
  t.match(await broker.failed, storeFailed)
})

t.test('a feed that fails to close at the end is reported, and the broker still closes', async (t) => {
  const broker = await openOn(failingToClose(false))
  await broker.ready()
  await broker.close()
  t.match(await broker.failed, storeFailed)
})
