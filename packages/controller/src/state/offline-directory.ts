import type { Partition } from './partition.ts'

/**
 * Log directory ids that take one replica out of service, and say why. They are among the ids that KRaft reserves, so no broker
 * has them, and no controller of any release elects a replica in them.
 *
 * @internal
 */
export const OfflineDirectory = {
  /** The replica has lost records, and is not yet back in the ISR with a new copy. */
  damaged: 'AAAAAAAAAAAAAAAAAAAAYQ',
  /** The replica has all its records, but its broker cannot store more. */
  diskFull: 'AAAAAAAAAAAAAAAAAAAAYg',
  /** The metadata is older than the replica's log, and the logs of the partition have not been compared yet. */
  held: 'AAAAAAAAAAAAAAAAAAAAYw',
  /** The replica's broker has discarded a write to its log, and cannot tell whether that was acknowledged. */
  inDoubt: 'AAAAAAAAAAAAAAAAAAAAYA',
  /** The application has given up the replica with `broker.suspend`, and still has its data. */
  suspended: 'AAAAAAAAAAAAAAAAAAAAXw',
} as const

/** The log directory of a broker's replica; `undefined` if none is known. */
export function replicaDirectory(
  { replicas, directories }: Pick<Partition, 'directories' | 'replicas'>,
  brokerId: number,
): string | undefined {
  return directories[replicas.indexOf(brokerId)]
}

const offlineDirectories: ReadonlySet<string> = new Set(Object.values(OfflineDirectory))

export function isOfflineDirectory(directory: string): boolean {
  return offlineDirectories.has(directory)
}
