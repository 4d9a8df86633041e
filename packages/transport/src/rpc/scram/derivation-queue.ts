import { RpcError } from '../errors.ts'

/** About five seconds of work at the default number of iterations. */
const maxWaitingPerHost = 1_000
const maxWaiting = 10_000

/**
 * Runs the key derivations of logins one at a time. They share the thread pool with the disk, so any number of them at once would
 * delay every write. Hosts take turns, so one that guesses passwords barely delays the logins of others.
 */
export class DerivationQueue {
  /** The host whose turn is next comes first. */
  readonly #byHost = new Map<string, (() => void)[]>()
  #waiting = 0
  #isRunning = false

  /** @throws RPC_OVERLOADED, which is retriable */
  async run<Result>(host: string, derive: () => Promise<Result>): Promise<Result> {
    if (this.#isRunning) await this.#turnOf(host)
    this.#isRunning = true
    try {
      return await derive()
    } finally {
      this.#startNext()
    }
  }

  #turnOf(host: string): Promise<void> {
    const waiters = this.#byHost.get(host) ?? []
    if (waiters.length >= maxWaitingPerHost || this.#waiting >= maxWaiting)
      throw new RpcError(
        'RPC_OVERLOADED',
        'too many logins are waiting; retry later',
        {},
        { retriable: true },
      )
    this.#byHost.set(host, waiters)
    this.#waiting++
    return new Promise((resolve) => void waiters.push(resolve))
  }

  #startNext(): void {
    const [next] = this.#byHost
    this.#isRunning = next !== undefined
    if (next === undefined) return
    const [host, waiters] = next
    this.#byHost.delete(host)
    if (waiters.length > 1) this.#byHost.set(host, waiters)
    this.#waiting--
    waiters.shift()!()
  }
}
