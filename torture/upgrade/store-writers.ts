import { setTimeout as delay } from 'node:timers/promises'
import { errorCode } from '@quorate/base'
import type { Process } from '@quorate/testkit'
import type { StoreOperations, StoreTask } from './store-node.ts'

/** A node or a client. */
export type Member = Process<StoreOperations, StoreTask>

/** A node that is replaced under a call gives one of these. The writer repeats the call with the same key. */
const interruptions: ReadonlySet<string | undefined> = new Set([
  'PROCESS_ENDED',
  'STORE_CLOSED',
  'STORE_NO_LEADER',
  'STORE_OUTCOME_UNKNOWN',
])

/** Writes through several processes until it is stopped. */
export class Writers {
  readonly acknowledged: string[] = []
  readonly violations: string[] = []
  /** The offset that each acknowledged call has returned. */
  readonly tokens: number[] = []
  longestCallMs = 0
  readonly #running: Promise<void>[] = []
  #isStopping = false

  add(name: string, member: () => Member): void {
    this.#running.push(this.#write(name, member))
  }

  async stop(): Promise<void> {
    this.#isStopping = true
    await Promise.all(this.#running)
  }

  async #write(name: string, member: () => Member): Promise<void> {
    for (let count = 0; !this.#isStopping;) {
      const key = `${name}/${count}`
      const startMs = performance.now()
      try {
        this.tokens.push(await member().call('pay', key))
        this.acknowledged.push(key)
        this.longestCallMs = Math.max(this.longestCallMs, performance.now() - startMs)
        count += 1
      } catch (error) {
        const isEarly = name === 'team' && errorCode(error) === 'STORE_UPGRADE_PENDING'
        if (!isEarly && !interruptions.has(errorCode(error)))
          return void this.violations.push(`${name}: ${String(error)}`)
        await delay(50)
      }
    }
  }
}
