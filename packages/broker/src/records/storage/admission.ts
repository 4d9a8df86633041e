import { LogError } from '@quorate/log'
import type { DiskRoom } from '@quorate/log/internal'
import type { StorageSpace } from './partition-log.ts'

/** Where the free space comes from, and what is reserved. */
export interface AdmissionOptions {
  readonly measure: () => Promise<DiskRoom>
  readonly minFreeBytes: number
  /** Bytes that were admitted and are not in their segments yet. */
  readonly unwrittenBytes: () => number
}

const maxReservedInodes = 1_000

/** Refuses batches while the disk has less than `minFreeBytes` or few inodes left, so that what was acknowledged can still be written. */
export class Admission {
  readonly #options: AdmissionOptions
  /** What can be admitted before the next measurement. */
  #budget = 0
  /** The size of the last batches if they were refused. */
  #refusedBytes = 0
  #measuring: Promise<DiskRoom> | undefined

  constructor(options: AdmissionOptions) {
    this.#options = options
  }

  /** Returns a promise if it has to measure. With `usesReserve`, half of the reserve is available. @throws LOG_DISK_FULL */
  admit(bytes: number, usesReserve = false): Promise<void> | undefined {
    if (bytes > this.#budget) return this.#admitAfterMeasuring(bytes, usesReserve)
    this.#budget -= bytes
    return undefined
  }

  /** Other programs fill the same disk, so a measurement expires. */
  tick(): void {
    this.#budget = 0
  }

  async space(): Promise<StorageSpace> {
    const space = await this.#measure()
    const { inodes: _, ...bytes } = space
    const roomBytes = Math.max(0, this.#room(space))
    return { ...bytes, roomBytes, isFull: roomBytes < Math.max(1, this.#refusedBytes) }
  }

  /** Whether `bytes` fit beyond the reserve. */
  async hasRoomFor(bytes: number): Promise<boolean> {
    return bytes <= this.#room(await this.#estimate())
  }

  /** Batches that were admitted can need any number of new files. Those may use half of the reserved inodes. */
  async admitFiles(): Promise<void> {
    if (!this.#lacksInodes(await this.#estimate(), 0.5)) return
    throw Object.assign(new Error('ENOSPC: the last free inodes are reserved'), { code: 'ENOSPC' })
  }

  /** Unknown is not full. A write that finds the disk full reports it. */
  #estimate(): Promise<DiskRoom> {
    return this.#measure().catch(() => ({ freeBytes: Infinity }))
  }

  #lacksInodes({ inodes }: DiskRoom, share = 1): boolean {
    if (inodes === undefined || this.#options.minFreeBytes === 0) return false
    return inodes.free < share * Math.min(maxReservedInodes, inodes.total / 3)
  }

  async #admitAfterMeasuring(bytes: number, usesReserve: boolean): Promise<void> {
    const space = await this.#estimate()
    const roomBytes = this.#room(space)
    const { minFreeBytes } = this.#options
    if (usesReserve && bytes > roomBytes && bytes <= roomBytes + minFreeBytes / 2) return
    this.#refusedBytes = bytes > roomBytes ? bytes : 0
    // The journal may grow by as much again.
    this.#budget = (roomBytes - bytes) / 2
    if (bytes <= roomBytes) return
    const message = this.#lacksInodes(space)
      ? `the disk has only ${space.inodes!.free} free inodes, which are reserved: delete files or old data`
      : `the disk has no room for ${bytes} bytes of batches beyond the ${minFreeBytes} reserved bytes (minFreeBytes): free some space or delete old data`
    throw new LogError('LOG_DISK_FULL', message, { bytes, minFreeBytes, roomBytes: Math.max(0, roomBytes) })
  }

  #measure(): Promise<DiskRoom> {
    return (this.#measuring ??= this.#options.measure().finally(() => (this.#measuring = undefined)))
  }

  #room(space: DiskRoom): number {
    const bytes = space.freeBytes - this.#options.minFreeBytes - this.#options.unwrittenBytes()
    return this.#lacksInodes(space) ? Math.min(bytes, 0) : bytes
  }
}
