import type { Client } from '../../cluster/application.ts'
import { WatchedSettings } from '../checks/settings.ts'
import type { Instance } from '../instance.ts'
import type { Shared } from '../shared.ts'

/** Watches settings on one instance after another, each time resuming from its last revision. */
export class Watcher implements Client {
  readonly #shared: Shared
  readonly #pick: () => Instance | undefined
  readonly #known: WatchedSettings
  #stop = new AbortController()
  #isWatching = false

  constructor(shared: Shared, pick: () => Instance | undefined) {
    this.#shared = shared
    this.#pick = pick
    this.#known = new WatchedSettings(shared.history, shared.random.pick(['', 'limits/', 'flags/']))
  }

  step(): void {
    const { random } = this.#shared
    if (this.#isWatching && random.chance(0.9)) return
    this.#isWatching = true
    this.#stop.abort()
    this.#stop = new AbortController()
    const { signal } = this.#stop
    const instance = this.#pick()
    instance?.host.enter(() => {
      if (!signal.aborted) void this.#watch(instance, signal)
    })
  }

  async #watch({ cluster, host }: Instance, signal: AbortSignal): Promise<void> {
    const { monitor } = this.#shared
    const { reach } = monitor
    const { revision: after } = this.#known
    if (after !== undefined) reach.watchesResumed += 1
    const options = after === undefined ? { signal } : { after, signal }
    for await (const change of cluster.config.watch(this.#known.prefix, options)) {
      if (signal.aborted || !host.isCurrent) return
      reach.watchSteps += 1
      monitor.check(() => this.#known.take(change))
    }
  }
}
