import type { Cancel, Clock } from '@quorate/base'
import type { LocalPartition } from '../delta-applier/local-partitions.ts'
import type { BrokerErrorCode } from '../errors.ts'
import type { SummarizedWarnings } from './summarized-warnings.ts'

interface Running {
  readonly partition: LocalPartition
  readonly call: 'write' | 'read' | 'accept'
  readonly dueMs: number
}

/**
 * Warns of a callback that holds a shard's lock for `maxLagMs`. It does not give up the replica, because a long query looks the same
 * as a hung disk. All callbacks share one timer, which costs a request less than one of its own.
 */
export class CallbackWatch {
  readonly #clock: Clock
  readonly #maxLagMs: number
  readonly #warnings: SummarizedWarnings
  /** Oldest first, and at most one for each replica. */
  readonly #running = new Set<Running>()
  #cancelTimer: Cancel | undefined

  constructor(clock: Clock, maxLagMs: number, warnings: SummarizedWarnings) {
    this.#clock = clock
    this.#maxLagMs = maxLagMs
    this.#warnings = warnings
  }

  async run<Result>(
    partition: LocalPartition,
    call: Running['call'],
    callback: () => Result | Promise<Result>,
  ): Promise<Result> {
    const running: Running = { partition, call, dueMs: this.#clock.now() + this.#maxLagMs }
    this.#running.add(running)
    this.#cancelTimer ??= this.#clock.setTimer(this.#maxLagMs, () => this.#check())
    try {
      return await callback()
    } finally {
      this.#running.delete(running)
    }
  }

  /** Call it after the last callback has ended. */
  close(): void {
    this.#cancelTimer?.()
  }

  #check(): void {
    this.#cancelTimer = undefined
    for (const running of this.#running) {
      const remainingMs = running.dueMs - this.#clock.now()
      if (remainingMs > 0) {
        this.#cancelTimer ??= this.#clock.setTimer(remainingMs, () => this.#check())
        return
      }
      this.#running.delete(running)
      this.#warn(running)
    }
  }

  #warn({ partition: { topicId, topicName, partitionId }, call }: Running): void {
    const code: BrokerErrorCode = 'BROKER_SHARD_BUSY'
    const maxLagMs = this.#maxLagMs
    this.#warnings.warn(
      `slow callbacks of ${call}`,
      { code, topicId, topicName, partitionId, call, maxLagMs },
      `a callback of ${call} has held ${topicName}-${partitionId} for maxLagMs (${maxLagMs} ms), and blocks its other requests; if its disk hangs, call broker.suspend`,
    )
  }
}
