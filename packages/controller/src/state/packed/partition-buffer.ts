import type { RecordReader, RecordWriter } from '@quorate/store/internal-rows'
import type { DirectoryNumbers } from './directory-numbers.ts'
import { has, type PackedReader, type PartitionSummary, summaryOf } from './packed-partition.ts'
import type { Partition, PartitionPatch } from '../partition.ts'

/** A partition without its key. */
type PartitionState = Omit<Partition, 'topicId' | 'partitionId'>

/** The longest varint: numbers are below 2^53. */
const longestNumber = 8
/** A packed partition begins with its length, if that is below 128, and its bits. */
const headBytes = 2

/** A buffer of consecutive, length-prefixed packed partitions. */
export class PartitionBuffer {
  #bytes = Buffer.allocUnsafeSlow(4_096)
  #length = 0
  /** The end of the partition being packed. A failure leaves the buffer unchanged. */
  #end = 0

  /** Packs a partition. */
  pack(partition: PartitionState, directories: DirectoryNumbers): PartitionSummary {
    const start = this.#begin()
    this.#addAll(partition.replicas)
    const inSync = this.#end
    this.#addAll(partition.isr)
    const isUnderReplicated = this.#numberAt(inSync) < this.#numberAt(start + headBytes)
    let flags = this.#unlessRepeated(start + headBytes, inSync, has.isr)
    this.#addState(partition.leader, partition.leaderEpoch, partition.partitionEpoch)
    const numbers = partition.directories.map((id) => directories.numberOf(id))
    flags |= this.#unlessEmpty(this.#addAll(numbers), has.directories)
    flags |= this.#unlessEmpty(this.#addAll(partition.removingReplicas), has.removing)
    flags |= this.#unlessEmpty(this.#addAll(partition.addingReplicas), has.adding)
    flags |= this.#unlessEmpty(this.#addAll(partition.eligibleLeaderReplicas), has.eligible)
    flags |= this.#unlessEmpty(this.#addAll(partition.lastKnownElr), has.lastKnown)
    if (partition.leaderRecoveryState !== 0) flags |= has.recovering
    this.#finish(start, flags)
    return summaryOf(flags, partition.leader, partition.replicas[0], isUnderReplicated)
  }

  /** Packs the partition of the next record: `count` fields after the key, in the order of their bits. */
  read(from: RecordReader, count: number, readDirectory: () => number): PartitionSummary {
    const start = this.#begin()
    const preferred = this.#copyAll(from)
    const inSync = this.#end
    this.#copyAll(from)
    const isUnderReplicated = this.#numberAt(inSync) < this.#numberAt(start + headBytes)
    let flags = this.#unlessRepeated(start + headBytes, inSync, has.isr)
    const leader = from.number()
    this.#addState(leader, from.number(), from.number())
    if (count > 5) flags |= this.#copyDirectories(from, readDirectory)
    for (let i = 6, bit: number = has.removing; i < count && bit <= has.lastKnown; i += 1, bit *= 2) {
      const list = this.#end
      this.#copyAll(from)
      flags |= this.#unlessEmpty(list, bit)
    }
    if (count > 10 && from.number() !== 0) flags |= has.recovering
    // Fields of newer definitions cannot be stored here.
    for (let i = 11; i < count; i += 1) from.skip()
    this.#finish(start, flags)
    return summaryOf(flags, leader, preferred, isUnderReplicated)
  }

  /** Packs the result of applying `patch` to the partition at `old`, and writes its epochs to `derived`. */
  patch(
    old: PackedReader,
    patch: PartitionPatch,
    directories: DirectoryNumbers,
    derived: RecordWriter,
  ): PartitionSummary {
    const start = this.#begin()
    const had = old.number()
    const replicas = old.position
    const preferred = this.#patchList(old, patch.replicas)
    const inSync = this.#end
    if ((had & has.isr) === 0) old.seek(replicas)
    this.#patchList(old, patch.isr)
    const isUnderReplicated = this.#numberAt(inSync) < this.#numberAt(start + headBytes)
    let flags = this.#unlessRepeated(start + headBytes, inSync, has.isr)
    const oldLeader = old.number() - 1
    const leader = patch.leader ?? oldLeader
    const leaderEpoch = old.number() + (patch.leader === undefined ? 0 : 1)
    const partitionEpoch = old.number() + 1
    this.#addState(leader, leaderEpoch, partitionEpoch)
    const numbers = patch.directories?.map((id) => directories.numberOf(id))
    flags |= this.#patchOptional(old, had, has.directories, numbers)
    flags |= this.#patchOptional(old, had, has.removing, patch.removingReplicas)
    flags |= this.#patchOptional(old, had, has.adding, patch.addingReplicas)
    flags |= this.#patchOptional(old, had, has.eligible, patch.eligibleLeaderReplicas)
    flags |= this.#patchOptional(old, had, has.lastKnown, patch.lastKnownElr)
    if ((patch.leaderRecoveryState ?? had & has.recovering) !== 0) flags |= has.recovering
    this.#finish(start, flags)
    derived.number(leaderEpoch)
    derived.number(partitionEpoch)
    return summaryOf(flags, leader, preferred, isUnderReplicated)
  }

  /** Appends packed bytes. */
  copy(text: string): void {
    this.#end = this.#length
    this.#copy(text)
    this.#length = this.#end
  }

  clear(): void {
    this.#length = 0
  }

  /** The contents, as a one-byte string. */
  get text(): string {
    return this.#bytes.toString('latin1', 0, this.#length)
  }

  /** Leaves room for the length and the bits of a partition. */
  #begin(): number {
    this.#end = this.#length
    this.#reserve(headBytes)
    this.#end += headBytes
    return this.#length
  }

  #finish(start: number, flags: number): void {
    const bytes = this.#bytes
    const length = this.#end - start - 1
    bytes[start + 1] = flags
    if (length < 128) bytes[start] = length
    else {
      // Its length takes more than the byte that was left for it.
      const partition = bytes.toString('latin1', start + 1, this.#end)
      this.#end = start
      this.#reserve(longestNumber)
      this.#add(length)
      this.#copy(partition)
    }
    this.#length = this.#end
  }

  #copy(text: string): void {
    this.#reserve(text.length)
    this.#end += this.#bytes.write(text, this.#end, text.length, 'latin1')
  }

  #addState(leader: number, leaderEpoch: number, partitionEpoch: number): void {
    this.#reserve(3 * longestNumber)
    this.#add(leader + 1)
    this.#add(leaderEpoch)
    this.#add(partitionEpoch)
  }

  /** @returns where the list begins */
  #addAll(values: readonly number[]): number {
    const start = this.#end
    this.#reserve((values.length + 1) * longestNumber)
    this.#add(values.length)
    for (let i = 0; i < values.length; i += 1) this.#add(values[i]!)
    return start
  }

  /** Copies a list. @returns the first of it, if there is one */
  #copyAll(from: Pick<RecordReader, 'array' | 'number'>): number | undefined {
    const count = from.array()
    this.#reserve((count + 1) * longestNumber)
    this.#add(count)
    if (count === 0) return undefined
    const first = from.number()
    this.#add(first)
    for (let i = 1; i < count; i += 1) this.#add(from.number())
    return first
  }

  /** Appends `values`, or else copies the list at `old`. @returns its first element, if there is one */
  #patchList(old: PackedReader, values: readonly number[] | undefined): number | undefined {
    if (values === undefined) return this.#copyAll(old)
    old.skip(old.array())
    this.#addAll(values)
    return values[0]
  }

  /** The same for a list that is left out when it is empty. @returns the bit that says whether it is there */
  #patchOptional(old: PackedReader, had: number, bit: number, values: readonly number[] | undefined): number {
    const start = this.#end
    if (had & bit) this.#patchList(old, values)
    else if (values !== undefined) this.#addAll(values)
    return this.#unlessEmpty(start, bit)
  }

  #copyDirectories(from: RecordReader, readDirectory: () => number): number {
    const start = this.#end
    const count = from.array()
    this.#reserve((count + 1) * longestNumber)
    this.#add(count)
    for (let i = 0; i < count; i += 1) this.#add(readDirectory())
    return this.#unlessEmpty(start, has.directories)
  }

  /** Removes the list that began at `start` if it is empty. @returns its presence bit */
  #unlessEmpty(start: number, bit: number): number {
    // An empty list is only its length.
    if (this.#end > start + 1) return bit
    this.#end = start
    return 0
  }

  /** Removes the list that began at `start` if it equals the previous one, which begins at `before`. */
  #unlessRepeated(before: number, start: number, bit: number): number {
    const bytes = this.#bytes
    if (this.#end - start !== start - before) return bit
    for (let i = start; i < this.#end; i += 1) if (bytes[i] !== bytes[i - start + before]) return bit
    this.#end = start
    return 0
  }

  #numberAt(position: number): number {
    const byte = this.#bytes[position]!
    return byte < 128 ? byte : byte - 128 + 128 * this.#numberAt(position + 1)
  }

  /** Adds a number for which there is room. */
  #add(value: number): void {
    // The slow path is separate, so that this part is small enough to inline.
    if (value >= 0 && value < 128) this.#bytes[this.#end++] = value
    else this.#addLong(value)
  }

  #addLong(value: number): void {
    if (value < 0)
      throw new RangeError(`a partition's broker ids and epochs must not be negative, got ${value}`)
    const bytes = this.#bytes
    let rest = value
    for (; rest > 127; rest = Math.floor(rest / 128)) bytes[this.#end++] = (rest % 128) + 128
    bytes[this.#end++] = rest
  }

  #reserve(count: number): void {
    if (this.#end + count > this.#bytes.length) this.#grow(count)
  }

  #grow(count: number): void {
    const larger = Buffer.allocUnsafeSlow(2 * (this.#end + count))
    this.#bytes.copy(larger, 0, 0, this.#end)
    this.#bytes = larger
  }
}
