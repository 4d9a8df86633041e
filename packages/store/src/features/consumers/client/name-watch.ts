import type { Cancel } from '@quorate/base'
import { maxHolders } from '../consumer-reads.ts'
import type { ConsumerPorts } from './consumer-spec.ts'

/** Milliseconds between two checks. They go to the nearest node, and cost the leader nothing. */
export const lookMs = 200

interface Waiter {
  readonly name: string
  readonly onFree: () => void
}

/** Checks whether the names that a node or a client waits for are free, with one request for many names. */
export class NameWatch {
  readonly #ports: ConsumerPorts
  readonly #waiters = new Set<Waiter>()
  /** Set while the timer of the next check runs. */
  #cancel: Cancel | undefined

  constructor(ports: ConsumerPorts) {
    this.#ports = ports
  }

  watch(name: string, onFree: () => void): Cancel {
    const waiter = { name, onFree }
    this.#waiters.add(waiter)
    this.#lookLater()
    return () => {
      this.#waiters.delete(waiter)
      if (this.#waiters.size > 0) return
      this.#cancel?.()
      this.#cancel = undefined
    }
  }

  #lookLater(): void {
    if (this.#waiters.size === 0) return
    this.#cancel ??= this.#ports.clock.setTimer(lookMs, () => {
      this.#cancel = undefined
      const all = [...this.#waiters]
      const looks: Promise<void>[] = []
      while (all.length > 0) looks.push(this.#look(all.splice(0, maxHolders)))
      void Promise.all(looks).then(() => this.#lookLater())
    })
  }

  async #look(waiters: readonly Waiter[]): Promise<void> {
    // This is only a hint, and the next claim reports an outage.
    const holders = await this.#ports.survey.holders(waiters.map(({ name }) => name)).catch(() => undefined)
    for (const [index, waiter] of waiters.entries())
      if (holders?.[index] === 0 && this.#waiters.has(waiter)) waiter.onFree()
  }
}
