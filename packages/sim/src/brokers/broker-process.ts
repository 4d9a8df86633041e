import { silentLogger } from '@quorate/base'
import { type Broker, openBroker } from '@quorate/broker'
import type { Controller } from '@quorate/controller'
import { Refusal, type Store, StoreError } from '@quorate/store'
import { Violation } from '../checks/violation.ts'
import type { Host } from '../cluster/application.ts'
import type { Shared } from './shared.ts'

/** Longer than any run, so that a broker that has not found the controllers keeps trying. */
const neverMs = 1e9

/** A broker in one process. */
export class BrokerProcess {
  readonly host: Host
  broker: Broker | undefined
  /** True time at which the last successful heartbeat was sent. */
  answeredMs = -Infinity
  /** It was told to shut down gracefully. */
  isLeaving = false
  hasSentRegistration = false
  readonly #shared: Shared

  constructor(host: Host, store: Store<Controller>, shared: Shared) {
    this.host = host
    this.#shared = shared
    void this.#open(store)
  }

  /** Whether its process exists and is not paused. */
  get isRunning(): boolean {
    return this.host.isCurrent && !this.host.node.isStopped
  }

  async leave(): Promise<void> {
    this.isLeaving = true
    await this.broker?.close()
    this.#shared.monitor.reach.brokersStopped += 1
  }

  async #open(store: Store<Controller>): Promise<void> {
    const { host } = this
    const { sessionTimeoutMs, random, monitor } = this.#shared
    const { id, directoryId } = host.node
    const broker = await openBroker({
      store: this.#watched(store),
      id,
      endPoints: [{ name: 'PLAINTEXT', host: `node-${id}`, port: 9092 }],
      logDirs: [directoryId],
      sessionTimeoutMs,
      initialRegistrationTimeoutMs: neverMs,
      clock: host.clock,
      random,
      logger: silentLogger,
      ...this.#shared.extension?.brokerOptions(host, store, () => this.broker),
    })
    this.broker = broker
    void broker.failed.then((error) => {
      // The node itself reports why its store fails.
      if (!host.isCurrent || (error as { code?: string }).code === 'BROKER_STORE_FAILED') return
      monitor.report(
        new Violation('a node stops only after a disk failure', `broker ${id}: ${error.message}`),
      )
    })
    let before = broker.state
    for await (const state of broker.states()) {
      if (state === 'running' && before === 'fenced') monitor.reach.brokersReturned += 1
      if (state === 'fenced' && !broker.serving) monitor.reach.brokersFencedThemselves += 1
      before = state
    }
  }

  /** Wraps the store to observe the broker's requests, and to inject occasional overload errors. */
  #watched(store: Store<Controller>): Store<Controller> {
    const { monitor, random } = this.#shared
    const { reach } = monitor
    const heartbeat: typeof store.attempt.heartbeat = async (input) => {
      const sentMs = monitor.nowMs
      const answer = await store.attempt.heartbeat(input)
      if (!(answer instanceof Refusal)) this.answeredMs = sentMs
      return answer
    }
    const registerBroker: typeof store.execute.registerBroker = async (input) => {
      const old = store.image.brokers.get(input.brokerId)
      this.hasSentRegistration = true
      const answer = await store.execute.registerBroker(input)
      reach.brokersRegistered += 1
      if (old?.fenced === false) reach.brokersReplaced += 1
      return answer
    }
    // Otherwise it fails only with its leader or its broker, after which everything is requested again anyway.
    const alterPartition: typeof store.attempt.alterPartition = (input) =>
      random.chance(0.1)
        ? Promise.reject(new StoreError('STORE_OVERLOADED', 'too many commands are pending'))
        : store.attempt.alterPartition(input)
    const attempt = { ...store.attempt, heartbeat, alterPartition }
    const execute = { ...store.execute, registerBroker }
    return new Proxy(store, {
      get: (_, name: keyof typeof store) => {
        if (name === 'attempt') return attempt
        if (name === 'execute') return execute
        const value: unknown = store[name]
        return typeof value === 'function' ? (value.bind(store) as unknown) : value
      },
    })
  }
}
