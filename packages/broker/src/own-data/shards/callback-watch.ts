import { type Clock, EarliestTimer } from '@quorate/base'
import type { LocalPartition } from '../../delta-applier/local-partitions.ts'
import type { BrokerErrorCode } from '../../errors.ts'
import type { SummarizedWarnings } from './summarized-warnings.ts'

interface Running {
  readonly partition: LocalPartition
  readonly call: 'write' | 'read' | 'accept'
  /** Infinity once it has caused its warning. */
  dueMs: number
  /** Its place in the list of running callbacks. */
  index: number
}

/**
 * Warns of a callback that holds a shard's lock for `maxLagMs`. It does not give up the replica, because a long query looks the same
 * as a hung disk. All callbacks share one timer, which costs a request less than one of its own.
 */
export class CallbackWatch {
  readonly #clock: Clock
  readonly #maxLagMs: number
  readonly #warnings: SummarizedWarnings
  /** At most one for each replica. */
  readonly #running: Running[] = []
  readonly #timer: EarliestTimer

  constructor(clock: Clock, maxLagMs: number, warnings: SummarizedWarnings) {
    this.#clock = clock
    this.#maxLagMs = maxLagMs
    this.#warnings = warnings
    this.#timer = new EarliestTimer(clock, () => this.#check())
  }

  /** Pass the result to `end` when the callback has ended. */
  begin(partition: LocalPartition, call: Running['call']): Running {
    const running = {
      partition,
      call,
      dueMs: this.#clock.now() + this.#maxLagMs,
      index: this.#running.length,
    }
    this.#running.push(running)
    this.#timer.arm(running.dueMs)
    return running
  }

  end(running: Running): void {
    const last = this.#running.pop()!
    if (last !== running) this.#running[(last.index = running.index)] = last
  }

  /** Call it after the last callback has ended. */
  close(): void {
    this.#timer.cancel()
  }

  #check(): void {
    const nowMs = this.#clock.now()
    for (const running of this.#running) {
      if (running.dueMs <= nowMs) {
        running.dueMs = Infinity
        this.#warn(running)
      }
      this.#timer.arm(running.dueMs)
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
