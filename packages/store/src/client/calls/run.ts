import type { Recipient, Reply } from '../../protocol/reply.ts'

const resolved = Promise.resolve()

/** One sending of a call. */
export class Attempt<Call> implements Recipient {
  readonly call: Call
  /** Among the attempts of its call. */
  readonly number: number
  /** Undefined if it has ended with an `error`. */
  reply: Reply | undefined
  error: unknown
  readonly #runs: Runs<Call>

  constructor(runs: Runs<Call>, call: Call, number: number) {
    this.#runs = runs
    this.call = call
    this.number = number
  }

  resolve(reply: Reply): void {
    this.reply = reply
    this.#runs.add(this)
  }

  renew(isDeferred: boolean): number | undefined {
    return this.#runs.renew(this, isDeferred)
  }

  reject(error: unknown): void {
    this.error = error
    this.#runs.add(this)
  }
}

/**
 * Collects the attempts that end together, as those of one batch or one response do, and hands them over as a run, in one promise
 * job. A leader replies in the middle of its work, and a call that was sent again from there would find it half done.
 */
export class Runs<Call> {
  /** See `Recipient.renew`. */
  readonly renew: (attempt: Attempt<Call>, isDeferred: boolean) => number | undefined
  readonly #handOver: () => void
  #run: Attempt<Call>[] = []

  constructor(ended: (attempt: Attempt<Call>) => void, renew: Runs<Call>['renew']) {
    this.renew = renew
    this.#handOver = () => {
      const run = this.#run
      this.#run = []
      for (const attempt of run) ended(attempt)
    }
  }

  add(attempt: Attempt<Call>): void {
    if (this.#run.push(attempt) === 1) void resolved.then(this.#handOver)
  }
}
