import { partitionKey, type PartitionName } from '../../delta-applier/local-partitions.ts'

/**
 * A `damaged` copy is deleted when its replica is repaired or removed. A `kept` log is deleted only by the operator. A `salvaged` one
 * is empty, and says that the partition's own log has lost records although it is readable.
 */
export type LogKind = 'damaged' | 'kept' | 'salvaged'

/** What the name of a log says: `<topic id>-<partition>`, and `.<kind>-<number>` if it is set aside. */
export interface LogName extends PartitionName {
  readonly name: string
  /** The name of the partition's own log. */
  readonly key: string
  readonly kind: LogKind | undefined
  readonly number: number
}

/** @returns `undefined` if the log is not that of a partition */
export function parseLogName(name: string): LogName | undefined {
  const [, topicId, partition, kind, number = 0] =
    /^(.+?)-(\d+)(?:\.(damaged|kept|salvaged)-(\d+))?$/.exec(name) ?? []
  if (topicId === undefined) return undefined
  const partitionId = Number(partition)
  const key = partitionKey(topicId, partitionId)
  return { name, key, topicId, partitionId, kind: kind as LogKind | undefined, number: Number(number) }
}

export function isTopicId(text: string): boolean {
  return /^[\w-]{22}$/.test(text)
}
