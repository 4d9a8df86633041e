import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join, resolve } from 'node:path'
import { sleep, systemClock } from '@quorate/base'
import { closers } from '@quorate/base/internal'
import type { Controller } from '@quorate/controller'
import { topicNamed } from '@quorate/controller/internal'
import type { Store } from '@quorate/store'
import { readIdentity } from '../directory/identity.ts'
import { ServerError } from '../errors.ts'
import { randomId } from '../random-id.ts'
import { ClusterNetwork, hostOf } from './cluster-network.ts'
import { type ClusterContext, controllerId, EmbeddedNode } from './embedded-node.ts'
import { type FaultOptions, Faults, type InjectedFault } from './faults.ts'
import type { KafkaBroker, KafkaCluster } from './kafka-cluster.ts'
import { parseOptions, type StartKafkaOptions } from './options.ts'
import { compactTopic, moveLeader, type RunningCluster } from './partitions.ts'
import { seedCluster, seedConfigs } from './seed-cluster.ts'

const pollMs = 10

/**
 * Starts a controller and brokers in this process, and resolves when every broker serves Kafka clients.
 *
 * @throws TypeError for invalid options; TRANSPORT_ADDRESS_IN_USE; DIRECTORY_IN_USE and the other DIRECTORY codes; a RefusedError with
 *   Kafka's code for an invalid topic or config. Nothing is left running then
 */
export function startKafka(options: StartKafkaOptions = {}): Promise<KafkaCluster> {
  return startEmbedded(options, false)
}

/** {@link startKafka}. See `ClusterContext.servesCommands`. */
export async function startEmbedded(
  options: StartKafkaOptions,
  servesCommands: boolean,
): Promise<KafkaCluster> {
  const parsed = parseOptions(options)
  // Raft needs a directory even when the records are in memory.
  const root =
    parsed.directory === undefined ? await mkdtemp(join(tmpdir(), 'quorate-')) : resolve(parsed.directory)
  const stored =
    parsed.directory === undefined ? undefined : await readIdentity(join(root, hostOf(controllerId)))
  const clusterId = stored?.clusterId ?? randomId()
  const cluster = new EmbeddedCluster({
    options: parsed,
    root,
    clusterId,
    network: new ClusterNetwork(),
    faults: new Faults(),
    servesCommands,
  })
  try {
    await cluster.start()
    return cluster
  } catch (error) {
    await cluster.close()
    throw error
  }
}

class EmbeddedCluster implements KafkaCluster {
  readonly #context: ClusterContext
  readonly #controller: EmbeddedNode
  readonly #brokers: EmbeddedNode[] = []
  readonly #closing = new AbortController()
  #lastChange: Promise<unknown> = Promise.resolve()
  #closed: Promise<void> | undefined

  constructor(context: ClusterContext) {
    this.#context = context
    this.#controller = new EmbeddedNode(controllerId, context)
  }

  async start(): Promise<void> {
    const { options, root } = this.#context
    const { signal } = this.#closing
    await this.#controller.start(signal)
    const stored = this.store.image.brokers.size
    const { brokers: count = Math.max(1, stored) } = options
    if (count < stored)
      throw new TypeError(`startKafka: ${root} holds ${stored} brokers, but \`brokers\` is ${count}`)
    await seedConfigs(this.store, options)
    for (let id = 1; id <= count; id++) this.#brokers.push(new EmbeddedNode(id, this.#context))
    // Every start must have ended before a failure closes the cluster.
    const starts = await Promise.allSettled(this.#brokers.map((broker) => broker.start(signal)))
    for (const start of starts) if (start.status === 'rejected') throw start.reason
    // The configs may allow elections, which would otherwise wait for minutes.
    if (this.store.image.partitions.rows.offline.total > 0) await this.store.execute.electUncleanLeaders({})
    await seedCluster(this.store, options)
    await Promise.all(this.#brokers.map(({ node }) => node!.store.barrier()))
  }

  get clusterId(): string {
    return this.#context.clusterId
  }

  get bootstrapServers(): string[] {
    return this.#brokers.map(({ address }) => address)
  }

  get brokers(): readonly KafkaBroker[] {
    return this.#brokers.map(({ id, address, node }) => ({ id, address, isRunning: node !== undefined }))
  }

  get store(): Store<Controller> {
    this.#closing.signal.throwIfAborted()
    return this.#controller.node!.store
  }

  readonly leaderOf = (topic: string, partition = 0): number | undefined => {
    const { image } = this.store
    const leader = image.partitions.get([topicNamed(image, topic)?.topicId ?? '', partition])?.leader
    return leader === -1 ? undefined : leader
  }

  readonly kill = (id: number): Promise<void> =>
    this.#change(() => this.#broker(id).stop({ controlled: false }))

  readonly stop = (id: number): Promise<void> =>
    this.#change(() => this.#broker(id).stop({ controlled: true }))

  readonly restart = (id: number): Promise<void> =>
    this.#change(async () => {
      const broker = this.#broker(id)
      await this.#context.network.reconnect(id)
      await broker.stop({ controlled: true })
      await broker.start(this.#closing.signal)
    })

  readonly isolate = (id: number): void => this.#context.network.isolate(this.#broker(id).id)

  readonly heal = (): Promise<void> =>
    this.#change(async () => {
      for (const { id } of this.#brokers) await this.#context.network.reconnect(id)
      const isFenced = ({ id, node }: EmbeddedNode): boolean =>
        node !== undefined && (!node.broker?.serving || this.store.image.brokers.get(id)?.fenced === true)
      while (this.#brokers.some(isFenced)) await sleep(systemClock, pollMs, this.#closing.signal)
    })

  readonly injectFault = (options: FaultOptions): InjectedFault => {
    this.#closing.signal.throwIfAborted()
    return this.#context.faults.add(options, (id) => this.#broker(id))
  }

  readonly clearFaults = (): void => this.#context.faults.clear()

  readonly moveLeader = async (topic: string, partition = 0, brokerId?: number): Promise<number> =>
    moveLeader(
      this.#running(),
      topic,
      partition,
      brokerId === undefined ? undefined : this.#broker(brokerId).id,
    )

  readonly compact = (topic: string): Promise<void> =>
    this.#change(() => compactTopic(this.#running(), topic))

  readonly close = (): Promise<void> => (this.#closed ??= this.#close());

  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  async #close(): Promise<void> {
    const { options, root } = this.#context
    this.#closing.abort(new ServerError('NODE_CLOSED', 'the cluster is closed', 'Call startKafka again'))
    await this.#lastChange
    const parts = closers()
    if (options.directory === undefined)
      parts.add({ close: () => rm(root, { recursive: true, force: true }) })
    for (const node of [this.#controller, ...this.#brokers]) {
      parts.add({ close: () => node.discard() })
      parts.add({ close: () => node.stop({ controlled: false }) })
    }
    await parts.closeAll()
  }

  #change(action: () => Promise<void>): Promise<void> {
    const change = this.#lastChange.then(() => {
      this.#closing.signal.throwIfAborted()
      return action()
    })
    // The caller receives the failure.
    this.#lastChange = change.catch(() => undefined)
    return change
  }

  #running(): RunningCluster {
    const brokers = () => this.#brokers.flatMap(({ node }) => node ?? [])
    return { store: this.store, brokers, signal: this.#closing.signal }
  }

  #broker(id: number): EmbeddedNode {
    this.#closing.signal.throwIfAborted()
    const broker = this.#brokers.find((each) => each.id === id)
    if (broker !== undefined) return broker
    throw new RangeError(`there is no broker ${id}; the ids are 1 to ${this.#brokers.length}`)
  }
}
