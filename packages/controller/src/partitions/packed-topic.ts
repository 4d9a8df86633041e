import type { DirectoryNumbers } from './directory-numbers.ts'
import { PackedReader, type PartitionSummary } from './packed-partition.ts'
import type { Partition, PartitionKey } from './partition.ts'

/** Partitions in one string: a change copies them all. */
export const inString = 32

/**
 * The partitions of a topic, from 0 on: strings of one character a byte, with 32 partitions each, every one behind its length.
 * Most topics are one string, which stands for itself. A string is the smallest thing that holds bytes in JavaScript, and
 * costs a tenth of a typed array to make.
 */
export type PackedTopic = string | readonly string[]

const reader = new PackedReader()

/** How many partitions a topic has; none if it is not there. */
export function partitionCount(topic: PackedTopic | undefined): number {
  if (topic === undefined) return 0
  if (typeof topic === 'string') return countIn(topic)
  return (topic.length - 1) * inString + countIn(topic.at(-1) as string)
}

/** A partition; undefined if there is none. */
export function partitionIn(
  topic: PackedTopic | undefined,
  [topicId, partitionId]: PartitionKey,
  directories: DirectoryNumbers,
): Partition | undefined {
  return isAt(topic, partitionId) ? reader.partition(topicId, partitionId, directories) : undefined
}

/** What is counted of a partition; undefined if there is none. */
export function summaryIn(topic: PackedTopic | undefined, partitionId: number): PartitionSummary | undefined {
  return isAt(topic, partitionId) ? reader.summary() : undefined
}

/** Goes to a partition, if there is one. */
function isAt(topic: PackedTopic | undefined, partitionId: number): boolean {
  const text = stringOf(topic, partitionId)
  if (text === undefined) return false
  const start = startOf(text, partitionId % inString)
  if (start === text.length) return false
  reader.at(text, start).number()
  return true
}

/** The numbers of the partitions that differ between two versions of a topic. */
export function differing(older: PackedTopic | undefined, newer: PackedTopic | undefined): readonly number[] {
  const was = stringsOf(older)
  const is = stringsOf(newer)
  const ids: number[] = []
  for (let i = 0; i < Math.max(was.length, is.length); i += 1) {
    const before = was[i] ?? ''
    const after = is[i] ?? ''
    if (before === after) continue
    let left = 0
    let right = 0
    for (let id = i * inString; left < before.length || right < after.length; id += 1) {
      const leftEnd = endOf(before, left)
      const rightEnd = endOf(after, right)
      if (before.slice(left, leftEnd) !== after.slice(right, rightEnd)) ids.push(id)
      left = leftEnd
      right = rightEnd
    }
  }
  return ids
}

/** What `read` makes of each partition, from 0 on. */
export function* eachIn<Item>(
  topic: PackedTopic,
  read: (reader: PackedReader) => Item,
): Generator<Item, void, undefined> {
  for (const text of stringsOf(topic)) {
    for (let start = 0; start < text.length;) {
      const length = reader.at(text, start).number()
      start = reader.position + length
      yield read(reader)
    }
  }
}

/** Some partitions of a topic. */
export interface Wanted {
  readonly from?: number
  readonly isWanted?: (reader: PackedReader) => boolean
}

/** Every partition from `from` on, in order, that `isWanted` says of what it reads at its start. */
export function* partitionsIn(
  topic: PackedTopic,
  topicId: string,
  directories: DirectoryNumbers,
  { from = 0, isWanted }: Wanted = {},
): Generator<Partition, void, undefined> {
  let partitionId = 0
  for (const text of stringsOf(topic)) {
    if (partitionId + inString <= from) {
      partitionId += inString
      continue
    }
    for (let start = 0; start < text.length; partitionId += 1) {
      const length = reader.at(text, start).number()
      const state = reader.position
      start = state + length
      if (partitionId >= from && (isWanted === undefined || isWanted(reader)))
        yield reader.at(text, state).partition(topicId, partitionId, directories)
    }
  }
}

/** The strings of a topic. */
export function stringsOf(topic: PackedTopic | undefined): readonly string[] {
  if (topic === undefined) return []
  return typeof topic === 'string' ? [topic] : topic
}

function stringOf(topic: PackedTopic | undefined, partitionId: number): string | undefined {
  if (typeof topic === 'string') return partitionId >= 0 && partitionId < inString ? topic : undefined
  return topic?.[Math.floor(partitionId / inString)]
}

/** Where the partition ends that begins at `start`; there, if none does. */
function endOf(text: string, start: number): number {
  if (start === text.length) return start
  const byte = text.charCodeAt(start)
  return byte < 128 ? start + 1 + byte : reader.at(text, start).number() + reader.position
}

/** Where the partition at `index` begins, or the end of the string. */
export function startOf(text: string, index: number): number {
  let start = 0
  for (let left = index; left > 0 && start < text.length; left -= 1) start = endOf(text, start)
  return start
}

function countIn(text: string): number {
  let count = 0
  for (let start = 0; start < text.length; start = endOf(text, start)) count += 1
  return count
}
