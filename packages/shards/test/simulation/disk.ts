import type { DiskLabel } from '@quorate/broker'
import type { Volume } from '../../../broker/test/shards/sharded-system.ts'
import { ShardError } from '../../src/errors.ts'
import type { Disk as LockedDisk } from '../../src/server/disk.ts'
import type { Stored } from '../support/memory-storage.ts'

/** Plain data, so that a fault can clone it. */
export interface Disk extends Volume {
  readonly replicas: Map<string, Stored>
  /** Of the built-in storage. */
  rows?: Map<string, Uint8Array>
}

/** A lock belongs to a process, so the clone of a locked disk is free. */
const locked = new WeakSet<Disk>()

/** Stands in for `openDisk`. */
export async function lockDisk(
  disk: Disk,
  store: (label: DiskLabel) => unknown = (label) => (disk.label = label),
): Promise<LockedDisk> {
  if (locked.has(disk)) throw new ShardError('SHARD_LOCKED', 'another server uses the disk')
  locked.add(disk)
  return {
    label: disk.label,
    // JSON drops a field that is undefined.
    writeLabel: async (label) => void (await store(JSON.parse(JSON.stringify(label)))),
    close: async () => void locked.delete(disk),
  }
}
