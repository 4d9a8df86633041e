import { errorCode, type Logger, silentLogger } from '@quorate/base'
import type { Broker, BrokerOptions, DeltaPublisher } from '@quorate/broker'
import type { Controller, ControllerImage } from '@quorate/controller'
import type { Store } from '@quorate/store'
import { check } from '../checks/violation.ts'
import type { ApplicationOptions, Host } from '../cluster/application.ts'
import { PartitionDisk } from './partition-disk.ts'
import { peerChannel } from './peer-channel.ts'
import type { Weather } from './weather.ts'

interface Member {
  readonly host: Host
  readonly store: Store<Controller>
  readonly broker: () => Broker | undefined
  readonly disk: PartitionDisk
  readonly directoryId: string
}

/** Gives the simulated brokers storage, connections to each other, and topics. */
export class BrokerDisks {
  readonly minInsyncReplicas: number
  /** The last process of each node. */
  readonly members = new Map<number, Member>()
  /** By node: another disk for its next process. */
  readonly toMount = new Map<number, PartitionDisk>()
  readonly #options: ApplicationOptions
  readonly #weather: Weather
  readonly #onImage: (image: ControllerImage) => void
  readonly #replicaLagTimeMaxMs: number
  #nextCreationMs = 0

  /** @param onImage - receives every image that a broker applies */
  constructor(options: ApplicationOptions, weather: Weather, onImage: (image: ControllerImage) => void) {
    this.#options = options
    this.#weather = weather
    this.#onImage = onImage
    this.minInsyncReplicas = options.random.pick([1, 2, 2, 2])
    this.#replicaLagTimeMaxMs =
      options.fetchTimeoutMs * (weather.hasFaults ? options.random.pick([1, 2, 6]) : 0.5)
  }

  brokerOptions(host: Host, store: Store<Controller>, broker: Member['broker']): Partial<BrokerOptions> {
    const { monitor, fetchTimeoutMs } = this.#options
    const { id, directoryId } = host.node
    const last = this.members.get(id)
    const isWiped = last !== undefined && (last.directoryId !== directoryId || this.#weather.wipesDisk())
    if (isWiped) monitor.reach.partitionDisksWiped += 1
    const disk = this.toMount.get(id) ?? (last === undefined || isWiped ? this.newDisk() : last.disk)
    this.toMount.delete(id)
    const warn: Logger['warn'] = (fields) => {
      const isWrong = (fields as { code?: string }).code === 'BROKER_DISK_OUTDATED' && !disk.isCopy
      monitor.check(() =>
        check(!isWrong, 'only a copy is taken for an old disk', () => `broker ${id} has no copy`),
      )
    }
    this.members.set(id, { host, store, broker, disk, directoryId })
    const watch: DeltaPublisher = { name: 'elections', publish: ({ image }) => this.#onImage(image) }
    return {
      publishers: [watch],
      logger: { ...silentLogger, warn },
      minRetryBackoffMs: fetchTimeoutMs / 20,
      maxRetryBackoffMs: fetchTimeoutMs / 2,
      replication: {
        storage: disk.mount(host.clock, () => broker()?.brokerEpoch !== undefined),
        connect: peerChannel(host, broker, this.#weather),
        replicaLagTimeMaxMs: this.#replicaLagTimeMaxMs,
        replicaFetchWaitMs: Math.ceil(fetchTimeoutMs / 4),
        checkpointIntervalMs: 3 * fetchTimeoutMs,
        compactionIntervalMs: 5 * fetchTimeoutMs,
      },
    }
  }

  newDisk(): PartitionDisk {
    return new PartitionDisk(this.#options, this.#weather)
  }

  /** The brokers whose processes exist. */
  running(): (Pick<Member, 'host' | 'store'> & { readonly broker: Broker })[] {
    return [...this.members.values()].flatMap(({ host, store, broker }) =>
      host.isCurrent && broker() !== undefined ? [{ host, store, broker: broker()! }] : [],
    )
  }

  /** Sends an operator's request through any running broker. It may fail. */
  send(request: (store: Store<Controller>) => Promise<unknown>): void {
    const running = this.running()
    if (running.length === 0) return
    const { host, store } = this.#options.random.pick(running)
    host.enter(() => {
      request(store).catch((error: unknown) => {
        if (errorCode(error)?.startsWith('STORE_') !== true) throw error
      })
    })
  }

  newTopic(name: string, numPartitions: number, own: Readonly<Record<string, string>> = {}) {
    const all = { 'min.insync.replicas': String(this.minInsyncReplicas), ...own }
    const configs = Object.entries(all).map(([config, value]) => ({ name: config, value }))
    return { name, numPartitions, replicationFactor: Math.min(3, this.members.size), configs }
  }

  /** Creates the topics `plain` and `compacted`, unless there are topics. */
  createTopics(image: ControllerImage, compactedConfigs: Readonly<Record<string, string>> = {}): void {
    const { monitor, random, fetchTimeoutMs } = this.#options
    const replicationFactor = Math.min(3, this.members.size)
    // With faults, three brokers may never be unfenced at the same time.
    const usable = [...image.brokers].filter(({ fenced }) => this.#weather.hasFaults || !fenced).length
    if (image.topics.size > 0 || usable < replicationFactor || monitor.nowMs < this.#nextCreationMs) return
    this.#nextCreationMs = monitor.nowMs + fetchTimeoutMs
    const { host, store } = random.pick([...this.members.values()])
    const compacted = {
      'cleanup.policy': 'compact,delete',
      'segment.ms': '1',
      'min.cleanable.dirty.ratio': '0.1',
      ...compactedConfigs,
    }
    const topics = [this.newTopic('plain', 2), this.newTopic('compacted', 1, compacted)]
    host.enter(() => {
      store.execute.createTopics({ topics }).catch((error: unknown) => {
        if (errorCode(error)?.startsWith('STORE_') !== true) throw error
      })
    })
  }
}
