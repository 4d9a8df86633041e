import { setTimeout as sleep } from 'node:timers/promises'
import { errorCode } from '@quorate/base'
import type { SeededRandom } from '@quorate/base/testing'
import type { Process } from '@quorate/testkit'
import type { Task } from '../task.ts'
import { balanceOf, type Filter, type Observations } from './judge.ts'
import type { Operations } from './process.ts'

/** A process, and the version of the application that it runs. */
export interface Member {
  readonly process: Process<Operations, Task>
  version: number
}

/** What a call may fail with while processes are killed and change versions. */
const expected = new Set<string | undefined>([
  'PROCESS_ENDED',
  'STORE_CONDITION_FAILED',
  'STORE_EVENT_UNREADABLE',
  'STORE_HISTORY_LOST',
  'STORE_INDEX_PENDING',
  'STORE_NO_LEADER',
  'STORE_OUTCOME_UNKNOWN',
  'STORE_UPGRADE_PENDING',
])
const subscribed: readonly Filter[] = [
  {},
  { types: ['Deposited', 'Withdrawn'] },
  { tags: ['branch:0'] },
  { tags: ['region:1'] },
]

/** Pays in and out, and subscribes, each time through a random process. */
export class Workload {
  readonly seen: Observations = {
    writes: [],
    reads: [],
    subscribers: subscribed.map((filter) => ({ filter, entries: [] })),
  }
  readonly errors = new Map<string, number>()
  readonly violations: string[] = []
  isAfterPromotion = false
  readonly #members: readonly Member[]
  readonly #random: SeededRandom
  #running: Promise<unknown> | undefined
  #isStopped = false
  #lastId = 0

  constructor(members: readonly Member[], random: SeededRandom) {
    this.#members = members
    this.#random = random
  }

  start(): void {
    const steps = [
      ...Array.from({ length: 4 }, () => (member: Member) => this.#pay(member)),
      ...this.seen.subscribers.map((subscriber) => (member: Member) => this.follow(subscriber, member)),
    ]
    this.#running = Promise.all(
      steps.map(async (step) => {
        for (; !this.#isStopped; await sleep(20))
          await step(this.#random.pick(this.#members)).catch((error: unknown) =>
            this.#failed(errorCode(error), String(error)),
          )
      }),
    )
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#running
  }

  /** Continues a subscription for a moment. @returns whether it has caught up */
  async follow(
    subscriber: Observations['subscribers'][number],
    { process, version }: Member,
  ): Promise<boolean> {
    const { filter } = subscriber
    if (version < 3 && filter.tags?.[0].startsWith('region')) return false
    const { entries, keptUntil, error } = await process.call('subscribe', {
      ...filter,
      after: subscriber.entries.at(-1)?.offset ?? 0,
    })
    subscriber.entries = subscriber.entries
      .concat(entries)
      .filter(({ offset }) => offset <= (keptUntil ?? Infinity))
    if (error !== undefined) this.#failed(error.code, error.message)
    return entries.length === 0 && error === undefined && keptUntil === undefined
  }

  async #pay({ process, version }: Member): Promise<void> {
    const random = this.#random
    // New accounts keep appearing, so that a version which cannot read the old ones still has work.
    const newest = 3 + Math.floor(this.#lastId / 50)
    const [id, account] = [++this.#lastId, random.chance(0.1) ? random.upTo(newest) : newest - random.upTo(3)]
    const { writes, reads } = this.seen
    const { isAfterPromotion } = this
    if (random.chance(0.4)) {
      const offset = await process.call('write', { name: 'deposit', id, account, cents: 100 })
      return void writes.push({ offset, type: 'Deposited', id, account, cents: 100, isAfterPromotion })
    }
    const filter: Filter = {
      tags: [version === 3 && random.chance(0.5) ? `customer:${account >> 1}` : `account:${account}`],
    }
    const count = writes.length
    const entries = await process.call('read', { filter, timeoutMs: 3_000 })
    reads.push({ filter, offsets: entries.map(({ offset }) => offset), writes: count })
    // All of it, so that any event which the read has missed overdraws the account.
    const [cents, after] = [balanceOf(entries, account), entries.at(-1)?.offset ?? 0]
    if (cents <= 0) return
    const [name, type] =
      version > 1 && random.chance(0.3)
        ? (['charge', 'Charged'] as const)
        : (['withdraw', 'Withdrawn'] as const)
    const offset = await process.call('write', { name, id, account, cents, unchanged: { ...filter, after } })
    writes.push({ offset, type, id, account, cents, after, filter, isAfterPromotion })
  }

  #failed(code: string | undefined, message: string): void {
    const name = message.includes('TimeoutError') ? 'a timeout' : code
    const isOfPromotion = this.isAfterPromotion && code === 'STORE_FAILED'
    if (name === 'a timeout' || expected.has(name) || isOfPromotion)
      this.errors.set(name!, (this.errors.get(name!) ?? 0) + 1)
    else this.violations.push(`a call failed with ${code}: ${message}`)
  }
}
