import { setMaxListeners } from 'node:events'
import { backoffMs, type Clock, type Random, sleep } from '@quorate/base'
import { afterOthers, within } from '@quorate/base/internal'
import { ShardError } from '../errors.ts'

/** Opens or removes one replica. It reports its own errors. */
export interface StorageTask {
  readonly key: string
  readonly name: 'open' | 'remove'
  readonly attempt: () => Promise<void>
}

interface TaskPorts {
  readonly clock: Clock
  readonly random: Random
  readonly report: (error: ShardError) => void
}

/** A task that takes this long is reported, and the others no longer wait for it. */
const patienceMs = 10_000
const backoff = { minMs: 100, maxMs: 5_000 }
const late = Symbol('late')

/** Repeats each task until it succeeds, in order for each key. One that fails or hangs holds up only its own replica. */
export class StorageTasks {
  readonly #ports: TaskPorts
  readonly #last = new Map<string, Promise<void>>()
  readonly #closing = new AbortController()

  constructor(ports: TaskPorts) {
    this.#ports = ports
    setMaxListeners(0, this.#closing.signal)
  }

  /**
   * Takes the task's place in its key's order.
   *
   * @returns a function that must be called to start it. That resolves when the task has succeeded, has failed once, or is late
   */
  add({ key, name, attempt }: StorageTask): () => Promise<void> {
    const { clock, report } = this.#ports
    const started = Promise.withResolvers<void>()
    const tried = Promise.withResolvers<void>()
    const done: Promise<void> = Promise.all([this.#last.get(key), started.promise]).then(async () => {
      await this.#repeat(attempt, tried.resolve)
      if (this.#last.get(key) === done) this.#last.delete(key)
    })
    this.#last.set(key, done)
    return async () => {
      started.resolve()
      if ((await within(clock, patienceMs, tried.promise, late)) === late)
        report(
          new ShardError('SHARD_STORAGE_FAILED', `${name} of ${key} has not ended within ${patienceMs} ms`),
        )
      // A synchronous storage would otherwise keep the server from sending its heartbeats.
      await afterOthers()
    }
  }

  /** Ends the retries, and waits for the running attempts. */
  async close(): Promise<void> {
    this.#closing.abort()
    await Promise.all(this.#last.values())
  }

  async #repeat(attempt: StorageTask['attempt'], onTried: () => void): Promise<void> {
    const { clock, random } = this.#ports
    const succeeds = (work: Promise<void>): Promise<boolean> =>
      work.then(
        () => true,
        () => false,
      )
    for (let attempts = 0; !(await succeeds(attempt().finally(onTried))); attempts++)
      if (!(await succeeds(sleep(clock, backoffMs(attempts, random, backoff), this.#closing.signal)))) return
  }
}
