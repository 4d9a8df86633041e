import { type Clock, type Logger, sleep } from '@quorate/base'
import { isExhaustion } from '../storage/files/disk-errors.ts'
import type { PartitionStorage, StorageSpace } from '../storage/partition-log.ts'
import { CopyRoom } from './copy-room.ts'

/** What {@link DiskSpace} works with. */
export interface DiskSpaceOptions {
  readonly storage: PartitionStorage
  readonly clock: Clock
  readonly logger: Logger
  /** `isFull` has changed. */
  readonly onChange: () => void
}

const measureIntervalMs = 1_000
/** After a refused write, a measurement is not believed for this long, so that leaderships do not move back and forth. */
const distrustMs = 10_000

/** Knows whether a broker can store records, from the results of its writes and from measuring the storage. */
export class DiskSpace {
  isFull = false
  /** Writes that were refused since the broker started. */
  failedWrites = 0
  /** The last measurement; `undefined` if the storage offers none. */
  space: StorageSpace | undefined
  readonly forCopies: CopyRoom = new CopyRoom()
  readonly #options: DiskSpaceOptions
  /** Why it refuses writes, unless that is a lack of space. */
  #cause: string | undefined
  #refusedMs = -Infinity

  constructor(options: DiskSpaceOptions) {
    this.#options = options
  }

  written(): void {
    if (this.isFull) this.#set(false)
  }

  refused(error: Error): void {
    this.failedWrites++
    this.#refusedMs = this.#options.clock.now()
    this.#set(true, isExhaustion(error.cause) ? error.message : undefined)
  }

  /** Measures until the signal aborts, and then rejects with its reason. */
  async run(signal: AbortSignal): Promise<never> {
    const { clock, logger, storage } = this.#options
    for (;;) {
      const measured = this.forCopies.measuring()
      try {
        this.space = await storage.space?.()
        measured(this.space)
        const wasRefused = this.isFull && clock.now() - this.#refusedMs < distrustMs
        this.#set(wasRefused || this.space?.isFull === true)
      } catch (err) {
        measured(undefined)
        logger.warn({ err }, 'cannot measure the free space of the partition storage')
      }
      await sleep(clock, measureIntervalMs, signal)
    }
  }

  #set(isFull: boolean, cause?: string): void {
    const { logger, onChange } = this.#options
    if (isFull === this.isFull) return
    this.isFull = isFull
    if (isFull) this.#cause = cause
    const fields = { freeBytes: this.space?.freeBytes }
    if (isFull)
      logger.error(
        fields,
        `${cause ?? 'the disk is full'}; this broker stores no records and hands over its partitions until ${cause ? 'it can write again' : 'space is freed'}`,
      )
    else logger.info(fields, this.#cause ? 'this broker accepts records again' : 'the disk has room again')
    onChange()
  }
}
