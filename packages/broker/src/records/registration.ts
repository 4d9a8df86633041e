import { raceSignal } from '@quorate/base/internal'
import { balancerCopies, comparisonLevel, logComparison } from '@quorate/controller/internal'
import type { DataHost } from '../broker-data.ts'
import { storageFailed } from '../errors.ts'
import { type Claim, type DataRegistration, partitionsOn } from '../lifecycle/registration.ts'
import type { Stamper } from '../stamps/stamper.ts'
import { doubtReplicas } from './failures/discarded-write.ts'
import { holdPartitions } from './failures/held-partitions.ts'
import { keepUnknownLogs } from './failures/kept-logs.ts'
import type { LocalFailures } from './failures/local-failures.ts'
import { claimStorage, wasUsedBy } from './storage/ownership.ts'
import type { PartitionStorage } from './storage/partition-log.ts'

/** Claims the partition storage, and tells the controller what it must know of the logs before a registration. */
export function storageRegistration(
  { brokerId, storage, store, random, logger }: DataHost & { readonly storage: PartitionStorage },
  stamper: Stamper,
  { aside, held }: LocalFailures,
  closing: AbortSignal,
): DataRegistration {
  /** Limits the storage's doubt to the replicas concerned, if it can. It precedes the claim, because a write would widen the doubt. */
  async function confineDoubt(claim: Claim): Promise<void> {
    const { doubt } = storage
    if (doubt?.logs === undefined || !claim.isFirst || claim.isRestored) return
    if (!(await wasUsedBy(storage, claim))) return
    if (!(await raceSignal(doubtReplicas(store, brokerId, doubt.logs), closing))) return
    held.discardedEnds = doubt.logs
    await doubt.clear().catch((error: unknown) => Promise.reject(storageFailed('*', error)))
  }
  return {
    features: [logComparison, balancerCopies],
    stamper,
    async claim(claim) {
      const { isFirst, isRestored, registered, recorded } = claim
      // An unregistered broker keeps its replicas and the record of its disks.
      const hadStorage = registered === undefined ? recorded.length > 0 : comparisonLevel(registered) > 0
      // After the first registration the logs are in use, and the replicas see what the metadata does to them.
      const keep = async (): Promise<boolean> => !isFirst || keepUnknownLogs(aside, store.image, brokerId)
      const claimed = await stamper.claim(claim, async (begin) => {
        await confineDoubt(claim)
        return claimStorage(storage, { ...claim, hadStorage }, { keep, begin, random, logger })
      })
      // The registration ends the evidence of the restore. Kept logs may hold producer ids that the metadata has forgotten.
      if (claim.isOwnCluster && (isRestored || aside.kept().length > 0))
        await holdPartitions(store, isRestored ? partitionsOn(brokerId, store.image) : [], claim.restoredAt)
      return claimed
    },
  }
}
