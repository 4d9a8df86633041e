import { within } from '@quorate/base/internal'
import type { PartitionName } from '@quorate/broker/internal-shards'
import type { LeaderPorts } from './leader-ports.ts'

/** The leader's write of one group of commands, which runs while the group is sent. */
interface Writing {
  /** The followers that have stored this group. */
  readonly storedBy: readonly number[]
  readonly written: Promise<unknown>
  isResigning: boolean
}

const retryMs = 1_000

/**
 * Resigns for a leader whose own write hangs. A slow call alone proves nothing, because every replica might be as slow. Only the
 * followers' success with the same group shows that this disk is at fault.
 *
 * The write can outlast its round, and the leader epoch too. It keeps the replica's lock, so the replica refuses every copy, and stays
 * out of the ISR until the disk returns.
 */
export class WriteWatch {
  readonly #partition: PartitionName
  readonly #ports: LeaderPorts
  #writing: Writing | undefined

  constructor(partition: PartitionName, ports: LeaderPorts) {
    this.#partition = partition
    this.#ports = ports
  }

  /**
   * The caller holds the replica's lock until it has called `end`.
   *
   * @param storedBy - the caller adds each follower that has stored the group
   */
  begin(written: Promise<unknown>, storedBy: readonly number[]): void {
    this.#writing = { storedBy, written, isResigning: false }
  }

  end(): void {
    this.#writing = undefined
  }

  /** A call of the replica has run for another `maxLagMs`. During the write, no other call can run. */
  held(): void {
    if (this.#writing?.isResigning === false) void this.#resign(this.#writing)
  }

  /** The next `held` would be too late for a retry, because the callers' time runs. */
  async #resign(writing: Writing): Promise<void> {
    const { clock, commands, maxLagMs } = this.#ports
    // The round handles the write's error.
    const ended = Promise.allSettled([writing.written])
    const hang = `its own write has run for maxLagMs (${maxLagMs} ms)`
    writing.isResigning = true
    while (this.#writing === writing && (await commands()!.handOver(this.#partition, writing.storedBy, hang)))
      await within(clock, retryMs, ended)
    writing.isResigning = false
  }
}
