import { errorCode } from '@quorate/base'
import type { ConfigSchemas } from '@quorate/coordination'
import { ClusterNode, coordination, type CoordinationStore } from '@quorate/coordination/testing'
import { engineOf, type StoreNode } from '@quorate/store/internal'
import { check, Violation } from '../checks/violation.ts'
import type { Host, Service } from '../cluster/application.ts'
import { openOnHost } from '../store/open-on-host.ts'
import type { Shared } from './shared.ts'

const limits = {
  maxPendingCommands: 1_000,
  maxBatchBytes: 100_000,
  maxSteps: 1_000,
  maxBytes: 1_000_000,
  maxStateBytes: 10_000,
}

/** One instance of the service, in one process. */
export class Instance implements Service {
  openWrites = 0
  readonly cluster: ClusterNode<unknown, ConfigSchemas>
  readonly host: Host
  readonly #shared: Shared
  readonly #store: StoreNode<typeof coordination>

  constructor(host: Host, shared: Shared, name: string) {
    this.host = host
    this.#shared = shared
    this.#store = openOnHost(host, {
      ...shared,
      engine: engineOf(coordination),
      limits,
      onConfirmed: (askedMs) => {
        if (host.isCurrent) shared.leading.confirmed(host.node, askedMs)
      },
    })
    this.cluster = new ClusterNode<unknown, ConfigSchemas>({
      store: this.#watched(),
      clock: host.clock,
      instance: name,
      info: {},
      schemas: {},
      sessionTimeoutMs: shared.sessionTimeoutMs,
      // The node closes the store's ports itself, and is monitored until then.
      release: async () => undefined,
    })
    void this.#follow()
    this.cluster.start()
  }

  get isCurrent(): boolean {
    return this.host.isCurrent
  }

  /** The result of `call`; undefined if it fails with an expected error. */
  async attempt<T>(call: () => Promise<T>): Promise<T | undefined> {
    try {
      return await call()
    } catch (error) {
      const isForetold = /^(COORDINATION|STORE)_/.test(errorCode(error) ?? '')
      if (isForetold || (error as Error).name === 'AbortError') return undefined
      const { monitor } = this.#shared
      monitor.report(
        error instanceof Violation
          ? error
          : new Violation('every proposal has an outcome', String(error), { cause: error }),
      )
      return undefined
    }
  }

  write(key: number): void {
    this.host.enter(() => {
      this.openWrites += 1
      void this.attempt(() => this.cluster.config.set(`written/${key}`, key)).then((revision) => {
        this.openWrites -= 1
        if (revision !== undefined) this.#shared.monitor.reach.proposalsAcknowledged += 1
      })
    })
  }

  read(): void {
    this.host.enter(() => {
      const { monitor, settings } = this.#shared
      const { newest } = settings
      this.#store.barrier().then(
        (offset) => {
          monitor.reach.reads += 1
          monitor.check(() =>
            check(
              offset >= newest,
              'reads see what was acknowledged',
              () => `${offset} records, not ${newest}`,
            ),
          )
        },
        () => {
          monitor.reach.readsRefused += 1
        },
      )
    })
  }

  async leave(): Promise<void> {
    this.#shared.sessions.leaves(this.host)
    this.#shared.monitor.reach.instancesLeft += 1
    await this.cluster.close()
  }

  /** Wraps the store to observe session commands. */
  #watched(): CoordinationStore {
    const store = this.#store
    const { monitor, sessions } = this.#shared
    const attempt = {
      ...store.attempt,
      open: async (input: Parameters<typeof store.attempt.open>[0]) => {
        const sentMs = monitor.nowMs
        const answer = await store.attempt.open(input)
        if (typeof answer === 'number') sessions.renewed(this.host, answer, sentMs)
        return answer
      },
      renew: async (input: Parameters<typeof store.attempt.renew>[0]) => {
        const sentMs = monitor.nowMs
        const answer = await store.attempt.renew(input)
        if (answer === undefined) sessions.renewed(this.host, input.id, sentMs)
        return answer
      },
    }
    return {
      attempt,
      get image() {
        return store.image
      },
      barrier: (options) => store.barrier(options),
      changes: (options) => store.changes(options),
    }
  }

  async #follow(): Promise<void> {
    const { history } = this.#shared
    for await (const change of this.#store.changes({ after: 0, readLog: false })) history.onChange(change)
  }
}
