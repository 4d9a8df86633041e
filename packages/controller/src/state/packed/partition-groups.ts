import type { GroupWriter, RecordReader, RecordWriter } from '@quorate/store/internal-rows'
import type { DirectoryNumbers } from './directory-numbers.ts'
import type { Pack } from './open-topic.ts'
import { eachIn, inString, type PackedTopic, partitionCount, stringsOf } from './packed-topic.ts'

/** Partitions after which a group ends: some 20 KB. */
const inGroup = 1_024

/** Consecutive partitions of one topic. */
interface Run {
  readonly topicId: string
  readonly first: number
  readonly count: number
  readonly packed: string
}

/**
 * Partitions for a snapshot, in groups. Four fifths of a PartitionRecord are ids, so a group names a topic once for up to 32
 * partitions, and each log directory once. The bytes (docs/formats/store.md) do not depend on how this node numbers
 * directories.
 */
export function* groupsOf(
  topics: Iterable<readonly [unknown, PackedTopic]>,
  directories: DirectoryNumbers,
): Generator<GroupWriter, void, undefined> {
  let runs: Run[] = []
  let size = 0
  for (const [topicId, topic] of topics) {
    for (const [i, packed] of stringsOf(topic).entries()) {
      const count = partitionCount(packed)
      runs.push({ topicId: topicId as string, first: i * inString, count, packed })
      size += count
      if (size < inGroup) continue
      yield writerOf(runs, directories)
      runs = []
      size = 0
    }
  }
  if (size > 0) yield writerOf(runs, directories)
}

function writerOf(runs: readonly Run[], directories: DirectoryNumbers): GroupWriter {
  return (out: RecordWriter) => {
    const places = new Map<number, number>()
    const writeDirectory = (number: number): void => {
      const place = places.get(number)
      if (place !== undefined) return out.number(place)
      places.set(number, places.size)
      out.string(directories.idOf(number))
    }
    for (const { topicId, first, count, packed } of runs) {
      out.array(2 + count)
      out.string(topicId)
      out.number(first)
      for (const reader of eachIn(packed, (one) => one)) reader.write(out, writeDirectory)
    }
    return runs.length
  }
}

/**
 * Reads a group of this many runs.
 *
 * @param take - receives each partition, and must call `pack` once
 * @throws RangeError for a directory that the group has not named, and what `from` throws
 */
export function readGroup(
  from: RecordReader,
  runs: number,
  directories: DirectoryNumbers,
  take: (topicId: string, partitionId: number, pack: Pack) => void,
): void {
  const named: number[] = []
  const readDirectory = (): number => {
    const place = from.isAtString ? named.push(directories.numberOf(from.string())) - 1 : from.number()
    const number = named[place]
    if (number === undefined) throw new RangeError(`a group of partitions has no directory ${place}`)
    return number
  }
  const pack: Pack = (into) => into.read(from, from.array(), readDirectory)
  for (let run = 0; run < runs; run += 1) {
    const count = from.array() - 2
    const topicId = from.string()
    const first = from.number()
    for (let i = 0; i < count; i += 1) take(topicId, first + i, pack)
  }
}
