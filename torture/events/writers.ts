import { setTimeout as sleep } from 'node:timers/promises'
import { errorCode, type Random } from '@quorate/base'
import type { Process } from '@quorate/testkit'
import type { Operations } from './node.ts'
import type { Task } from './task.ts'

/** A node or a subscriber of the events campaign. */
export type Node = Process<Operations, Task>

const writerCount = 4
/** What a write may fail with while nodes are killed, upgraded and moved. */
const expected: ReadonlySet<string | undefined> = new Set([
  'PROCESS_ENDED',
  'STORE_INDEX_PENDING',
  'STORE_MOVED',
  'STORE_NO_LEADER',
  'STORE_OUTCOME_UNKNOWN',
  'STORE_UPGRADE_PENDING',
])

/** Write through random nodes. With permanent history, they repeat a failed write under its idempotency key. */
export class Writers {
  /** As `offset:id`. */
  readonly acknowledged: string[] = []
  readonly violations: string[] = []
  hasKeys = false
  readonly #running: Promise<unknown>
  #lastId = 0
  #isStopped = false

  constructor(nodes: readonly Node[], random: Random) {
    const anyNode = (): Node => nodes[Math.floor(random() * nodes.length)]!
    this.#running = Promise.all(Array.from({ length: writerCount }, () => this.#write(anyNode)))
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#running
  }

  async #write(anyNode: () => Node): Promise<void> {
    for (let [id, hasKey] = [0, false]; !this.#isStopped; await sleep(10)) {
      if (!hasKey) [id, hasKey] = [++this.#lastId, this.hasKeys]
      try {
        this.acknowledged.push(`${await anyNode().call(hasKey ? 'payOnce' : 'pay', id)}:${id}`)
        hasKey = false
      } catch (error) {
        if (!expected.has(errorCode(error))) this.violations.push(`write ${id}: ${String(error)}`)
      }
    }
  }
}
