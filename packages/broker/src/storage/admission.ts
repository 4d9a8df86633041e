import { LogError } from '@quorate/log'
import type { StorageSpace } from './partition-log.ts'

/** Where the free space comes from, and what is reserved. */
export interface AdmissionOptions {
  readonly measure: () => Promise<Omit<StorageSpace, 'isFull'>>
  readonly minFreeBytes: number
  /** Bytes that were admitted and are not in their segments yet. */
  readonly unwrittenBytes: () => number
}

/** Refuses batches while the disk has less than `minFreeBytes` left, so that what was acknowledged can still be written. */
export class Admission {
  readonly #options: AdmissionOptions
  /** What can be admitted before the next measurement. */
  #budget = 0
  /** The size of the last batches if they were refused. */
  #refusedBytes = 0
  #measuring: Promise<Omit<StorageSpace, 'isFull'>> | undefined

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
    return { ...space, isFull: this.#room(space) < Math.max(1, this.#refusedBytes) }
  }

  async #admitAfterMeasuring(bytes: number, usesReserve: boolean): Promise<void> {
    // Unknown is not full. A write that finds the disk full reports it.
    const space = await this.#measure().catch(() => ({ freeBytes: Infinity }))
    const roomBytes = this.#room(space)
    const { minFreeBytes } = this.#options
    if (usesReserve && bytes > roomBytes && bytes <= roomBytes + minFreeBytes / 2) return
    this.#refusedBytes = bytes > roomBytes ? bytes : 0
    // The journal may grow by as much again.
    this.#budget = (roomBytes - bytes) / 2
    if (bytes <= roomBytes) return
    const message = `the disk has no room for ${bytes} bytes of batches beyond the ${minFreeBytes} reserved bytes (minFreeBytes): free some space or delete old data`
    throw new LogError('LOG_DISK_FULL', message, { bytes, minFreeBytes, roomBytes: Math.max(0, roomBytes) })
  }

  #measure(): Promise<Omit<StorageSpace, 'isFull'>> {
    return (this.#measuring ??= this.#options.measure().finally(() => (this.#measuring = undefined)))
  }

  #room({ freeBytes }: Pick<StorageSpace, 'freeBytes'>): number {
    return freeBytes - this.#options.minFreeBytes - this.#options.unwrittenBytes()
  }
}
