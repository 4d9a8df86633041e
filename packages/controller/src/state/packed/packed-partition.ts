import type { RecordWriter } from '@quorate/store/internal-rows'
import type { DirectoryNumbers } from './directory-numbers.ts'
import type { Partition } from '../partition.ts'

/**
 * The flag bits at the start of a packed partition. They mark how it differs from the common case, in which all replicas are in
 * the ISR and there is no reassignment. The present fields follow in record order, as varints. Most partitions of three
 * replicas take twelve bytes.
 */
export const has = {
  isr: 1,
  directories: 2,
  removing: 4,
  adding: 8,
  eligible: 16,
  lastKnown: 32,
  recovering: 64,
} as const

/** The properties of a partition that are counted. */
export interface PartitionSummary {
  readonly leader: number
  /** Whether a reassignment is in progress. */
  readonly isReassigning: boolean
  /** Whether its leader is not the preferred replica. */
  readonly isMisled: boolean
  /** Whether it has eligible leader replicas or a last known leader. Most do not. */
  readonly isRemembering: boolean
  /** Whether its ISR is smaller than its replica set. */
  readonly isUnderReplicated: boolean
}

/** A broker's replica of a partition. */
export interface ReplicaSummary {
  readonly isLeader: boolean
  /** Whether all replicas are in the ISR, and the leader is not recovering. */
  readonly isComplete: boolean
  /** Its log directory; undefined if none is known. */
  readonly directory: string | undefined
}

/** The summary of a partition with these bits. `preferred` is its first replica, if it has any. */
export function summaryOf(
  flags: number,
  leader: number,
  preferred: number | undefined,
  isUnderReplicated: boolean,
): PartitionSummary {
  return {
    leader,
    isUnderReplicated,
    isReassigning: (flags & (has.adding | has.removing)) !== 0,
    isMisled: leader !== preferred,
    isRemembering: (flags & (has.eligible | has.lastKnown)) !== 0,
  }
}

/** Reads packed partitions from a string of one character a byte. */
export class PackedReader {
  #text = ''
  #at = 0

  /** The read position. */
  get position(): number {
    return this.#at
  }

  /** Moves to a position in a string. */
  at(text: string, start: number): this {
    this.#text = text
    this.#at = start
    return this
  }

  /** Moves to another position in the same string. */
  seek(position: number): void {
    this.#at = position
  }

  /** A new object, which shares nothing with the image. It is not frozen, because V8 iterates frozen arrays slowly. */
  partition(topicId: string, partitionId: number, directories: DirectoryNumbers): Partition {
    const flags = this.#text.charCodeAt(this.#at++)
    const replicas = this.#numbers()
    const isr = flags & has.isr ? this.#numbers() : replicas
    const leader = this.number() - 1
    const leaderEpoch = this.number()
    const partitionEpoch = this.number()
    const ids = flags & has.directories ? this.#numbers().map((number) => directories.idOf(number)) : []
    return {
      topicId,
      partitionId,
      replicas,
      isr,
      leader,
      leaderEpoch,
      partitionEpoch,
      directories: ids,
      removingReplicas: flags & has.removing ? this.#numbers() : [],
      addingReplicas: flags & has.adding ? this.#numbers() : [],
      eligibleLeaderReplicas: flags & has.eligible ? this.#numbers() : [],
      lastKnownElr: flags & has.lastKnown ? this.#numbers() : [],
      leaderRecoveryState: flags & has.recovering ? 1 : 0,
    }
  }

  /** Writes the record fields after the key as an array. `writeDirectory` receives the number of each directory. */
  write(out: RecordWriter, writeDirectory: (number: number) => void): void {
    const flags = this.#text.charCodeAt(this.#at++)
    // Empty trailing fields are omitted.
    const fields = 32 - Math.clz32(flags | has.isr)
    out.array(4 + fields)
    const replicas = this.#at
    this.#writeAll(out)
    if ((flags & has.isr) === 0) this.#at = replicas
    this.#writeAll(out)
    out.number(this.number() - 1)
    out.number(this.number())
    out.number(this.number())
    if (fields === 1) return
    const count = flags & has.directories ? this.number() : 0
    out.array(count)
    for (let left = count; left > 0; left -= 1) writeDirectory(this.number())
    for (let bit: number = has.removing; bit <= has.lastKnown && bit <= flags; bit *= 2) {
      if (flags & bit) this.#writeAll(out)
      else out.array(0)
    }
    if (flags & has.recovering) out.number(1)
  }

  /** Reads only the fields that it needs. */
  summary(): PartitionSummary {
    const flags = this.#text.charCodeAt(this.#at++)
    const count = this.number()
    const preferred = count === 0 ? undefined : this.number()
    this.skip(count - 1)
    const inSync = flags & has.isr ? this.number() : count
    if (flags & has.isr) this.skip(inSync)
    return summaryOf(flags, this.number() - 1, preferred, inSync < count)
  }

  /** Whether `brokerId` has a replica of the current partition. Reads only the fields that it needs. */
  hasReplicaOn(brokerId: number): boolean {
    this.#at += 1
    for (let left = this.number(); left > 0; left -= 1) if (this.number() === brokerId) return true
    return false
  }

  /** The replica of `brokerId` in the current partition; undefined if it has none. */
  replicaOn(brokerId: number, directories: DirectoryNumbers): ReplicaSummary | undefined {
    const flags = this.#text.charCodeAt(this.#at++)
    const replicas = this.number()
    let place = -1
    for (let i = 0; i < replicas; i += 1) if (this.number() === brokerId) place = i
    if (place === -1) return undefined
    const inSync = flags & has.isr ? this.#numbers().length : replicas
    const leader = this.number() - 1
    // Two epochs.
    this.skip(2)
    const ids = flags & has.directories ? this.#numbers() : []
    const directory = place < ids.length ? directories.idOf(ids[place]!) : undefined
    const isComplete = inSync >= replicas && (flags & has.recovering) === 0
    return { isLeader: leader === brokerId, isComplete, directory }
  }

  /** Reads the length of a list. */
  array(): number {
    return this.number()
  }

  number(): number {
    const byte = this.#text.charCodeAt(this.#at++)
    return byte < 128 ? byte : this.#longNumber(byte)
  }

  #longNumber(first: number): number {
    let value = first - 128
    for (let scale = 128; ; scale *= 128) {
      const byte = this.#text.charCodeAt(this.#at++)
      if (byte < 128) return value + byte * scale
      value += (byte - 128) * scale
    }
  }

  #numbers(): readonly number[] {
    const length = this.number()
    // oxlint-disable-next-line unicorn/no-new-array -- of its length from the start, or it takes room for more
    const values: number[] = new Array(length)
    for (let i = 0; i < length; i += 1) values[i] = this.number()
    return values
  }

  #writeAll(out: RecordWriter): void {
    const count = this.number()
    out.array(count)
    for (let left = count; left > 0; left -= 1) out.number(this.number())
  }

  /** Skips this many numbers. */
  skip(count: number): void {
    for (let left = count; left > 0; left -= 1) this.number()
  }
}
