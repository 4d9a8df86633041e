import type { StorageSpace } from '../storage/partition-log.ts'

/** The part of its own data plus the free space that a broker keeps for producers. */
const keptShare = 0.1

/** How much of a broker's disk the balancer's copies may take. */
interface Room {
  /** The broker's own data plus the free space. Other programs' files on the same disk do not count. */
  readonly usableBytes: number
  /** What copies may still take of that. At 0 or below, they pause. */
  readonly spareBytes: number
}

/** Estimates the room between two measurements. It is pure: the caller measures. */
export class CopyRoom {
  /** The bytes of copies since the broker started: those that were admitted, and those that have been written. */
  #admittedBytes = 0
  #writtenBytes = 0
  /** Both as they would be if nothing had been copied. */
  #ownBytes = 0
  #freeBytes: number | undefined
  /** The free space before the first copy, and at the last measurement. */
  #firstBytes = Infinity
  #measuredBytes = 0

  /** `undefined` if the storage reports no space, or more than a report can hold. */
  get room(): Room | undefined {
    if (this.#freeBytes === undefined) return undefined
    const usableBytes = Math.ceil(this.#ownBytes + this.#freeBytes)
    if (!Number.isSafeInteger(usableBytes)) return undefined
    // A disk that is always nearly full, or that grows on demand, would otherwise never get a copy.
    // Copies that have been deleted, or for which the storage has grown, have taken nothing.
    const untouchedBytes = Math.min(this.#freeBytes, Math.max(this.#firstBytes, this.#measuredBytes))
    const keptBytes = Math.min(keptShare * usableBytes, untouchedBytes / 2)
    const spareBytes = Math.ceil(this.#freeBytes - this.#admittedBytes - keptBytes)
    return { usableBytes, spareBytes }
  }

  admitted(bytes: number): void {
    this.#admittedBytes += bytes
  }

  written(bytes: number): void {
    this.#writtenBytes += bytes
  }

  /** Call it before a measurement, which may miss what is written meanwhile. @returns the receiver of the result */
  measuring(): (space: StorageSpace | undefined) => void {
    const before = this.#writtenBytes
    return (space) => {
      this.#measuredBytes = space?.roomBytes ?? space?.freeBytes ?? Infinity
      this.#freeBytes = space && this.#measuredBytes + before
      if (before === 0) this.#firstBytes = this.#measuredBytes
    }
  }

  /** The logs have this size together. */
  counted(bytes: number): void {
    this.#ownBytes = bytes - this.#writtenBytes
  }
}
