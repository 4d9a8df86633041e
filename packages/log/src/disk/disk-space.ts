import type { Clock } from '@quorate/base'
import { LogError } from '../errors.ts'
import type { DiskSpace } from '../options.ts'
import { diskRoom, diskRoomSync } from './disk-room.ts'

/** A source of free space that may also answer at once. */
interface Space extends DiskSpace {
  freeBytesNow?(): number
}

/** The room on the file system that holds `path`, less what only root may use. */
export function diskSpaceOf(path: string): Space {
  return {
    freeBytes: async () => (await diskRoom(path)).freeBytes,
    freeBytesNow: () => diskRoomSync(path).freeBytes,
  }
}

/** Decides whether there is room for what is to be written. */
export interface Admission {
  /** Whether the last batches were refused. */
  readonly isFull: boolean
  /** Takes note of `bytes` of batches that are about to be written. @throws LOG_DISK_FULL */
  admit(bytes: number): void
  /** Checks now that `bytes` are free for temporary use, which may include `minFreeBytes`. @throws LOG_DISK_FULL */
  require(bytes: number, purpose: string): Promise<void>
  /** How many bytes of batches can be copied now, if the copies use `minFreeBytes` too. */
  roomForCopies(): Promise<number>
  /** Checks the free space again if the last result is old. Call it once per write, because reading the clock has a cost too. */
  refresh(): void
}

// A batch is in the write-ahead log first, and in a table too before the write-ahead log goes.
const storedTimes = 2
/** Copies leave this much for summaries, tombstones and votes. */
const metadataBytes = 1024 * 1024
const checkIntervalMs = 1_000

/** The reserve of a gauge, and its source of free space. */
interface DiskGaugeOptions {
  readonly space: Space
  readonly minFreeBytes: number
  readonly clock: Clock
}

/**
 * Refuses batches while the disk has less than `minFreeBytes` left, so that LevelDB never meets a full disk by the log's
 * own doing, and a vote can still be written.
 *
 * Asking costs a system call, so it happens at most once at a time, and only when a second has passed or half of the
 * room that was left has been given away. In between what is given away is counted. Others fill the same disk
 * meanwhile: `minFreeBytes` must cover what they write in a second.
 */
class DiskGauge implements Admission {
  isFull = false
  readonly #options: DiskGaugeOptions
  #freeBytes = Infinity
  #roomBytes = Infinity
  #givenBytes = 0
  #checkedAtMs = -Infinity
  #checking: Promise<void> | undefined

  constructor(options: DiskGaugeOptions) {
    this.#options = options
  }

  admit(bytes: number): void {
    const taken = bytes * storedTimes
    const refused = this.#givenBytes + taken > this.#roomBytes && this.#givenBytes + taken > this.#roomNow()
    this.isFull = refused
    if (!refused) this.#givenBytes += taken
    if (refused || this.#givenBytes > this.#roomBytes / 2) void this.check()
    if (refused) throw this.#full(bytes)
  }

  async require(bytes: number, purpose: string): Promise<void> {
    await this.check()
    const freeBytes = this.#freeBytes
    if (bytes <= freeBytes) return
    const message = `${purpose} needs ${bytes} bytes of disk space, but ${freeBytes} are free: free some and try again`
    throw new LogError('LOG_DISK_FULL', message, { bytes, freeBytes })
  }

  async roomForCopies(): Promise<number> {
    await this.check()
    return Math.max(0, this.#freeBytes - metadataBytes) / storedTimes
  }

  refresh(): void {
    if (this.#options.clock.now() >= this.#checkedAtMs + checkIntervalMs) void this.check()
  }

  /** Checks the free space now. */
  check(): Promise<void> {
    this.#checking ??= this.#check()
    return this.#checking
  }

  async #check(): Promise<void> {
    const givenBefore = this.#givenBytes
    try {
      this.#freeBytes = await this.#options.space.freeBytes()
      this.#roomBytes = Math.max(0, this.#freeBytes - this.#options.minFreeBytes)
      // Space that was granted during the check may or may not be reflected in its result.
      this.#givenBytes -= givenBefore
    } catch {
      // Unknown is not full. A write that finds the disk full fails the log, as ever.
      this.#freeBytes = this.#roomBytes = Infinity
    }
    this.#checkedAtMs = this.#options.clock.now()
    this.#checking = undefined
  }

  /** An idle log does not check, so its last result can be from long before space was freed. A refusal stops a Raft node. */
  #roomNow(): number {
    const { space, minFreeBytes } = this.#options
    try {
      return (space.freeBytesNow?.() ?? 0) - minFreeBytes
    } catch {
      // The last result stands.
      return 0
    }
  }

  #full(bytes: number): LogError {
    const { minFreeBytes } = this.#options
    return new LogError(
      'LOG_DISK_FULL',
      `the disk has no room for ${bytes} bytes of batches beyond the ${minFreeBytes} reserved bytes ` +
        '(minFreeBytes): free some space or delete old data',
      { bytes, minFreeBytes, roomBytes: this.#roomBytes - this.#givenBytes },
    )
  }
}

/** A gauge that knows how much room there is; `undefined` if free space is unknown or the check is disabled. */
export async function diskGauge(
  space: Space | undefined,
  minFreeBytes: number,
  clock: Clock,
): Promise<DiskGauge | undefined> {
  if (space === undefined || minFreeBytes === 0) return undefined
  const gauge = new DiskGauge({ space, minFreeBytes, clock })
  await gauge.check()
  return gauge
}
