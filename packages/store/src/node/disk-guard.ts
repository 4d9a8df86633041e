import type { Cancel, Clock, Logger } from '@quorate/base'
import { StoreError } from '../errors.ts'
import type { IndexPlace } from '../event-index/storage.ts'
import type { StoreMeter } from './metrics/store-meter.ts'
import type { Trouble } from '../problems/problem.ts'

/** Dependencies of a {@link DiskGuard}. */
export interface DiskGuardOptions {
  readonly freeBytes: () => Promise<number>
  readonly minFreeBytes: number
  readonly meter: StoreMeter | undefined
  readonly clock: Clock
  readonly logger: Logger
}

const intervalMs = 1_000
/** A record is in the log's write-ahead log and in a table, and an event in the index too, with its postings. */
const storedTimes = 4

/** The share of `minFreeBytes` at which the log itself refuses to write, which stops the node. */
export const logReserveShare = 1 / 4

/** The share below which deletions, erasures, marks and the commits of disk tables are refused too, before they reach that. */
export const lastShare = 1 / 3

/** The guard of a node; undefined if it has no directory of its own, or the check is disabled. */
export function diskGuardOf(
  options: Pick<DiskGuardOptions, 'clock' | 'logger'> & {
    readonly indexPlace?: IndexPlace | undefined
    readonly minFreeBytes?: number | undefined
  },
  meter: StoreMeter | undefined,
): DiskGuard | undefined {
  const { indexPlace, minFreeBytes = 0 } = options
  const freeBytes = minFreeBytes === 0 ? undefined : indexPlace?.freeBytes?.bind(indexPlace)
  return freeBytes && new DiskGuard({ ...options, freeBytes, minFreeBytes, meter })
}

/**
 * Watches the free space of a node's disk, so that its leader refuses writes while the log still has room for elections, deletions,
 * erasures and a small purge. Between two measurements, it counts what the leader writes.
 */
export class DiskGuard {
  readonly #options: DiskGuardOptions
  #freeBytes = Infinity
  #writtenBytes = 0
  #measuring: Promise<void> | undefined
  #cancel: Cancel | undefined
  /** Why the free space is unknown. */
  #failure: Error | undefined
  #isClosed = false

  constructor(options: DiskGuardOptions) {
    this.#options = options
  }

  get isFull(): boolean {
    return this.#freeBytes < this.#options.minFreeBytes
  }

  /** Undefined while it is unknown. */
  get freeBytes(): number | undefined {
    return this.#freeBytes === Infinity ? undefined : this.#freeBytes
  }

  get trouble(): Trouble | undefined {
    if (this.isFull) return { code: 'STORE_DISK_FULL', message: this.#full().message, isLogged: true }
    if (this.#failure === undefined) return undefined
    const message = `cannot measure the free space of the disk, so minFreeBytes has no effect: ${this.#failure.message}`
    return { code: 'STORE_MAINTENANCE_FAILED', message, details: { task: 'free-space' } }
  }

  /** Measures now, and then at intervals. */
  measure(): Promise<void> {
    return (this.#measuring ??= this.#measure().finally(() => (this.#measuring = undefined)))
  }

  /** Takes note of a command that writes `bytes`. One that only deletes rows makes room, and may use the reserve. @throws STORE_DISK_FULL */
  admit(bytes: number, onlyDeletes: () => boolean = () => false): void {
    const { minFreeBytes } = this.#options
    const room = this.#freeBytes - minFreeBytes
    // The estimate may overdraw the room a little, so that only a measurement makes the disk full.
    if (room < 0 || this.#writtenBytes > room + minFreeBytes / 4) {
      const isInReserve = this.#freeBytes - this.#writtenBytes >= lastShare * minFreeBytes
      if (!isInReserve || !onlyDeletes()) throw this.#full()
    }
    this.#writtenBytes += storedTimes * bytes
    if (this.#writtenBytes > room / 2) void this.measure()
  }

  /** Erasures and marks of the history are the way to make room, so they may use some of `minFreeBytes`. @throws STORE_DISK_FULL */
  admitToReserve(): void {
    if (this.#isExhausted) throw this.#full()
  }

  close(): void {
    this.#isClosed = true
    this.#cancel?.()
  }

  get #isExhausted(): boolean {
    return this.#freeBytes < lastShare * this.#options.minFreeBytes
  }

  async #measure(): Promise<void> {
    const { freeBytes, meter, clock, logger } = this.#options
    const wasFull = this.isFull
    const counted = this.#writtenBytes
    this.#cancel?.()
    // Unknown is not full. The log has a check of its own.
    const free = await freeBytes().catch((error: unknown) => void (this.#failure = error as Error))
    if (free !== undefined) this.#failure = undefined
    this.#freeBytes = free ?? Infinity
    this.#writtenBytes -= counted
    if (this.#isClosed) return
    this.#cancel = clock.setTimer(intervalMs, () => void this.measure())
    meter?.set('store_disk_full', Number(this.isFull))
    if (this.isFull && !wasFull) logger.warn({ code: 'STORE_DISK_FULL' }, this.#full().message)
    if (wasFull && !this.isFull) logger.info({}, 'the disk has room again')
  }

  #full(): StoreError {
    const freeBytes = this.#freeBytes
    const { minFreeBytes } = this.#options
    const message =
      `the disk has ${freeBytes} bytes free, and minFreeBytes is ${minFreeBytes}, so this node refuses writes while it leads. ` +
      `Reads go on. Enlarge the disk${this.#isExhausted ? ' or delete other files' : ', delete other files or rows, or erase events and purge'}`
    return new StoreError('STORE_DISK_FULL', message, { freeBytes, minFreeBytes })
  }
}
