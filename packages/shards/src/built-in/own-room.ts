import type { Cancel } from '@quorate/base'
import { errorMessage } from '@quorate/base/internal'
import { Declined, ShardError } from '../errors.ts'
import type { Host } from '../server/extension.ts'

const intervalMs = 1_000
/** A copy stops this far above the reserve, or one that does not fit would take the server's other replicas out of their ISRs. */
const margin = 1.25

interface OwnRoomOptions {
  readonly freeBytes: () => Promise<number>
  readonly minFreeBytes: number
  /** Called for each measurement below the margin, so that freed space can spare a replica from leaving. */
  readonly onScarce: () => void
}

/** Whether this server's disk is below its reserve. */
export class OwnRoom {
  readonly #host: Host
  readonly #options: OwnRoomOptions
  #isLow: boolean | undefined
  #cancel: Cancel | undefined
  #isClosed = false

  constructor(host: Host, options: OwnRoomOptions) {
    this.#host = host
    this.#options = options
  }

  /** Keeps the gauge current on an idle server. */
  async watch(): Promise<void> {
    await this.isLow()
    if (!this.#isClosed) this.#cancel = this.#host.clock.setTimer(intervalMs, () => void this.watch())
  }

  async isLow(): Promise<boolean> {
    const { metrics, report, logger } = this.#host
    const { minFreeBytes, onScarce } = this.#options
    const freeBytes = await this.#freeBytes()
    const isLow = freeBytes < minFreeBytes
    if (isLow !== this.#isLow) metrics.set('shard_disk_full', Number(isLow))
    if (!isLow && this.#isLow === true) logger.info({ freeBytes }, 'the disk has room again')
    this.#isLow = isLow
    if (freeBytes < margin * minFreeBytes) onScarce()
    if (!isLow) return false
    report(
      new ShardError(
        'SHARD_DISK_FULL',
        `only ${freeBytes} bytes are free, and minFreeBytes is ${minFreeBytes}`,
      ),
    )
    return true
  }

  /** @throws SHARD_DISK_FULL */
  async checkForCopy(): Promise<void> {
    const [freeBytes, neededBytes] = [await this.#freeBytes(), margin * this.#options.minFreeBytes]
    if (freeBytes >= neededBytes) return
    const message = `server ${this.#host.id} has ${freeBytes} free bytes, and a snapshot must leave ${neededBytes}`
    throw new Declined('SHARD_DISK_FULL', message)
  }

  close(): void {
    this.#isClosed = true
    this.#cancel?.()
  }

  /** Unknown is not full. A write that finds the disk full fails the storage. */
  #freeBytes(): Promise<number> {
    return this.#options.freeBytes().catch((cause: unknown) => {
      const message = `cannot measure the free space: ${errorMessage(cause)}`
      this.#host.report(new ShardError('SHARD_STORAGE_FAILED', message, { cause }))
      return Infinity
    })
  }
}
