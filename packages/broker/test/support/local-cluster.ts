import { manualClock, type ManualClock, seededRandom } from '@quorate/base/testing'
import { type Controller, defineController, supportedFeatures } from '@quorate/controller'
import { openMemoryLog } from '@quorate/log/memory'
import { openStore, type Store, StoreError } from '@quorate/store'
import { localOrdering } from '@quorate/store/internal'
import type { Partition } from '../../src/index.ts'

/** How the way to the controller is: fine; silent, where calls fail when their time is over; or gone, also for certain. */
export type Way = 'fine' | 'silent' | 'gone'

/** A controller on a log in memory, and other brokers that do what the test says. Time stands still until it is told to go on. */
export class LocalCluster implements AsyncDisposable {
  readonly clock: ManualClock
  /** As the controller has it. */
  readonly store: Store<Controller>
  /** The same for a broker that may be cut off. */
  readonly seen: Store<Controller>
  way: Way = 'fine'
  /** Commands that the broker called, by name, with what they were given. */
  readonly calls: { readonly name: string; readonly input: Record<string, unknown> }[] = []
  /** Told of each of them, before the controller is. */
  onCall: (name: string) => void = () => undefined
  readonly #release: () => Promise<void>

  private constructor(store: Store<Controller>, clock: ManualClock, release: () => Promise<void>) {
    this.store = store
    this.clock = clock
    this.#release = release
    const watched = (commands: object): object =>
      new Proxy(commands, {
        get: (_, name: string) => (input: Record<string, unknown>) => this.#call(commands, name, input),
      })
    const [attempt, execute] = [watched(store.attempt), watched(store.execute)]
    this.seen = new Proxy(store, {
      get: (_, name: keyof Store<Controller>) => {
        if (name === 'attempt') return attempt
        if (name === 'execute') return execute
        if (name === 'hasQuorum') return async () => this.way !== 'gone'
        const value: unknown = store[name]
        return typeof value === 'function' ? value.bind(store) : value
      },
    })
  }

  static async open(sessionTimeoutMs = 9_000): Promise<LocalCluster> {
    const clock = manualClock()
    const log = await openMemoryLog({ clock })
    const ports = { clock, random: seededRandom(1) }
    const store = await openStore(defineController({ sessionTimeoutMs }), {
      log: localOrdering({ log, clock }),
      ...ports,
    })
    const cluster = new LocalCluster(store, clock, () => log.close())
    await clock.settle(store.execute.beginCluster({ clusterId: 'shop' }))
    return cluster
  }

  /** Another broker is there, and let in. */
  async join(brokerId: number): Promise<void> {
    const { execute } = this.store
    const { brokerEpoch } = await this.clock.settle(
      execute.registerBroker({
        brokerId,
        clusterId: 'shop',
        incarnationId: `process of ${brokerId} at ${this.clock.now()}`,
        listeners: [],
        features: [...supportedFeatures],
        logDirs: [`directory-${brokerId}`],
      }),
    )
    await this.beat(brokerId, { brokerEpoch })
  }

  /** Another broker says something to the controller. */
  async beat(brokerId: number, more: object = {}): Promise<void> {
    const { brokerEpoch } = this.store.image.brokers.get(brokerId)!
    const heartbeat = { brokerId, brokerEpoch, currentMetadataOffset: this.store.offset - 1, ...more }
    await this.clock.settle(this.store.execute.heartbeat(heartbeat))
  }

  /** Creates a topic whose partitions have these replicas. */
  async create(name: string, ...assignments: readonly (readonly number[])[]): Promise<void> {
    const indexed = assignments.map((brokerIds, partitionIndex) => ({
      partitionIndex,
      brokerIds: [...brokerIds],
    }))
    const topics = [{ name, assignments: indexed }]
    const answer = await this.clock.settle(this.store.execute.createTopics({ topics }))
    const [topic] = answer.topics
    if (topic !== undefined && 'error' in topic && topic.error !== undefined) throw new Error(topic.error)
  }

  partition(name: string, partitionId = 0): Partition {
    const [topic] = this.store.image.topics.where({ name })
    return this.store.image.partitions.get([topic!.topicId, partitionId])!
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.store.close()
    await this.#release()
  }

  async #call(commands: object, name: string, input: Record<string, unknown>): Promise<unknown> {
    this.calls.push({ name, input })
    this.onCall(name)
    if (this.way !== 'fine') {
      await new Promise<void>((resolve) => {
        this.clock.setTimer(4_000, resolve)
      })
      throw new StoreError('STORE_NO_LEADER', 'nobody answers')
    }
    return (commands as Record<string, (input: object) => Promise<unknown>>)[name]!(input)
  }
}
