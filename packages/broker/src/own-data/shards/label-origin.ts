import type { ControllerImage } from '@quorate/controller'
import { disksOf } from '@quorate/controller/internal'
import type { StoreIdentity } from '@quorate/store/internal'
import { type DiskLabel, mismatch } from './disk-label.ts'

/**
 * Refuses a disk that belongs to other metadata, which would have the publishers delete shards that may exist nowhere else.
 *
 * @throws BROKER_STORAGE_MISMATCH
 */
export function checkOrigin(
  label: DiskLabel,
  { clusterId, restoredAt }: Pick<DiskLabel, 'clusterId' | 'restoredAt'>,
  identity: StoreIdentity | undefined,
  image: ControllerImage,
): void {
  const details = { label, clusterId, restoredAt }
  if (label.clusterId !== clusterId)
    throw mismatch(
      `belongs to another cluster, ${label.clusterId}; connect to the controllers of that one`,
      details,
    )
  const mount = 'if the controllers have started empty, mount their volumes or restore a backup'
  const hasIds = identity !== undefined && label.storeId !== undefined
  // After a restore the ids prove nothing, because the backup may be older than the store's id.
  if (restoredAt === 0 && hasIds && label.storeId !== identity.current())
    throw mismatch(`belongs to another store with the cluster id ${clusterId}; ${mount}`, details)
  if (restoredAt === 0 && !hasIds && mayHaveData(label) && !knowsDisk(image, label))
    throw mismatch(
      `is unknown to the controllers of the cluster ${clusterId}; ${mount}. Otherwise they have no shard on it, so start on an empty disk`,
      details,
    )
  if (label.restoredAt !== restoredAt)
    throw mismatch(
      `does not match the restored metadata; put each shard on the servers that the metadata lists, and then set restoredAt to ${restoredAt} in the label`,
      details,
    )
}

/** A first start can end between its label and its registration. A disk that has left its store for a channel is past that. */
function mayHaveData({ stamps, storeId }: DiskLabel): boolean {
  return storeId !== undefined || stamps?.at(-1)!.count !== 0
}

function knowsDisk(image: ControllerImage, { brokerId, directoryId, isCopy }: DiskLabel): boolean {
  const recorded = disksOf(image, brokerId)
  // A copy gets its id before it registers.
  if (recorded.some(({ id }) => id === directoryId || isCopy === true)) return true
  if (image.brokers.get(brokerId)?.logDirs.includes(directoryId) === true) return true
  for (const { replicas } of image.emptyReplicas)
    if (replicas.some(({ directory }) => directory === directoryId)) return true
  for (let after: string | undefined; ;) {
    const { replicas, next } = image.partitions.rows.replicasOn(brokerId, after)
    if (replicas.some(({ directory }) => directory === directoryId)) return true
    if (next === undefined) return false
    after = next
  }
}
