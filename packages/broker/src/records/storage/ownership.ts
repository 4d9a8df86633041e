import { errorCode, type Logger, type Random } from '@quorate/base'
import { randomId } from '@quorate/base/internal'
import { BrokerError, type BrokerErrorCode, isDamage, storageFailed } from '../../errors.ts'
import type { Claim, Claimed } from '../../lifecycle/registration.ts'
import type { BeginStamps } from '../../stamps/stamper.ts'
import {
  type DiskHistory,
  followsRestore,
  isOutdated,
  type StampingProcess,
  stampOf,
} from '../../stamps/stamps.ts'
import { isInMemory } from './memory-storage.ts'
import { decodeOwner, encodeOwner, type Owner } from './owner-record.ts'
import type { PartitionLog, PartitionStorage } from './partition-log.ts'

/** The log whose checkpoint names the owner of the storage. No partition has this name. */
const ownerLogName = 'owner'

/** The id of a storage from before stamps. */
const firstStorageId = 'first'

/** Begins the id of a storage in memory. */
const memoryPrefix = 'memory-'

/** A broker process that is about to register. */
interface StorageClaim extends StampingProcess, Pick<Claim, 'brokerId' | 'clusterId' | 'isFirst'> {
  /** The registered process had partition storage. */
  readonly hadStorage: boolean
}

/** What a claim needs beside the storage. */
export interface ClaimPorts {
  /** Called before the claim is recorded, unless the metadata continues the history that the storage has seen. */
  readonly keep: KeepUnknownLogs
  readonly begin: BeginStamps
  readonly random: Random
  readonly logger: Logger
}

/** Keeps the logs that the metadata does not know. Resolves with whether that is durable. */
type KeepUnknownLogs = () => Promise<boolean>

/**
 * Records in the storage which process uses it, before that process registers.
 *
 * Every acknowledged write is durable, so storage that the registered process used has lost nothing, however that process ended.
 * Any other storage (new, wiped, or an older copy) makes the restart unclean, and so does one that is still in doubt.
 *
 * @throws BROKER_STORAGE_MISMATCH, BROKER_STORAGE_FAILED; LOG_DISK_FULL, which is retriable, if the storage cannot store a new id
 */
export async function claimStorage(
  storage: PartitionStorage,
  claim: StorageClaim,
  ports: ClaimPorts,
): Promise<Claimed> {
  const result = await withOwner(storage, async (log, owner) => {
    const { clusterId, brokerId } = claim
    if (owner !== undefined && (owner.clusterId !== clusterId || owner.brokerId !== brokerId))
      throw new BrokerError(
        'BROKER_STORAGE_MISMATCH',
        `the partition storage belongs to broker ${owner.brokerId} of cluster ${owner.clusterId}, not to broker ${brokerId} of cluster ${clusterId}; use this broker's own storage, or an empty one`,
        { brokerId: owner.brokerId, clusterId: owner.clusterId },
      )
    const isNew = owner === undefined && claim.isFirst && (await storage.names()).length === 1
    const previousId = claim.recorded.at(-1)?.id
    // Records in memory have ended with their process, so no partition waits for them.
    const wasInMemory = previousId?.startsWith(memoryPrefix) ?? isInMemory(storage)
    const found = isNew ? newHistory(storage, ports.random) : historyOf(owner, claim)
    const followsVolume =
      claim.hadStorage && (!wasInMemory || claim.recorded.some(({ id }) => id === found.id))
    if (isNew && followsVolume) warnOfNewStorage(ports.logger, claim)
    const { earlier, history } = ports.begin(found, !isNew)
    const registered = claim.registeredIncarnationId
    const isKnown =
      earlier === found && registered !== undefined && owner?.incarnationIds.includes(registered) === true
    const doubt = claim.isFirst ? storage.doubt : undefined
    const isIntact = isKnown && doubt === undefined
    const replaces = previousId ?? firstStorageId
    // After a restore, the logs are compared whatever they are.
    const isReplacement = !isKnown && followsVolume && !followsRestore(claim) && history.id !== replaces
    const disk = { ...stampOf(history), ...(isReplacement && { replaces }) }
    const isKept = (isKnown && !claim.isRestored) || (await ports.keep())
    // The registered id stays, in case this process ends before it has registered.
    const used = isIntact ? [registered, claim.incarnationId] : [claim.incarnationId]
    // Storage that does not name this process makes the next one decide again which logs to keep.
    const incarnationIds = isKept ? used : (owner?.incarnationIds ?? [])
    try {
      await log.write({ checkpoint: encodeOwner({ clusterId, brokerId, incarnationIds, history }) })
      if (isKept) await doubt?.clear()
    } catch (error) {
      // A broker with a full disk must start, so that records can be deleted. Its next restart counts as unclean.
      if (errorCode(error) !== 'LOG_DISK_FULL') throw error
      const stored = earlier.stamps.at(-1)
      // Under an id that it has not stored, it would take records, and be another disk at its next start.
      if (stored === undefined && (isNew || isReplacement)) return undefined
      return { isIntact: isIntact && isKept, disk: isReplacement ? { ...disk, ...stored } : undefined }
    }
    return { isIntact: isIntact && isKept, disk }
  })
  if (result !== undefined) return result
  const message =
    'the partition storage is too full to store its id; free some space on it, or mount its volume'
  throw Object.assign(new Error(message), { code: 'LOG_DISK_FULL' })
}

function warnOfNewStorage(logger: Logger, claim: StorageClaim): void {
  const code: BrokerErrorCode = 'BROKER_STORAGE_NEW'
  const effect = followsRestore(claim)
    ? 'after a restore of the metadata, a partition that no other broker has starts empty'
    : 'its replicas lead only after they have caught up, or by an unclean election, which the config unclean.leader.election.enable allows'
  logger.warn(
    { code },
    `the partition storage is new, although this broker has run before; ${effect}. If its volume is not mounted, stop the broker and mount it`,
  )
}

/** Stores a later stamp of the process that has claimed the storage. @throws BROKER_STORAGE_FAILED */
export function stampStorage(storage: PartitionStorage, history: DiskHistory): Promise<void> {
  return withOwner(storage, async (log, owner) => {
    if (owner === undefined) throw new Error('the record of its owner is missing')
    await log.write({ checkpoint: encodeOwner({ ...owner, history }) })
  })
}

/** Whether a process has used the storage, so that it holds what that process wrote. @throws BROKER_STORAGE_FAILED */
export function wasUsedBy(storage: PartitionStorage, process: StampingProcess): Promise<boolean> {
  return withOwner(storage, async (_log, owner) => {
    const isUsed = owner?.incarnationIds.some((id) => id === process.registeredIncarnationId) === true
    return isUsed && !isOutdated(historyOf(owner, process), process)
  })
}

function newHistory(storage: PartitionStorage, random: Random): DiskHistory {
  return { id: `${isInMemory(storage) ? memoryPrefix : ''}${randomId(random)}`, isCopy: false, stamps: [] }
}

/** The stamps of a storage that is not new. */
function historyOf(
  owner: Owner | undefined,
  { recorded, registeredIncarnationId }: StampingProcess,
): DiskHistory {
  if (owner?.history !== undefined) return owner.history
  const last = recorded.at(-1)
  // The record was damaged, or release 0.13 has run since the last stamp, and has dropped the stamps.
  const hasLostStamps = owner?.incarnationIds.some((id) => id === registeredIncarnationId) ?? true
  if (last === undefined || !hasLostStamps) return { id: firstStorageId, isCopy: false, stamps: [] }
  return {
    id: last.id,
    isCopy: last.isCopy,
    stamps: [{ incarnationId: last.incarnationId, count: last.count }],
  }
}

async function withOwner<Result>(
  storage: PartitionStorage,
  use: (log: PartitionLog, owner: Owner | undefined) => Promise<Result>,
): Promise<Result> {
  try {
    const log = await openOwner(storage)
    try {
      return await use(log, log.checkpoint && decodeOwner(log.checkpoint))
    } finally {
      await log.close()
    }
  } catch (error) {
    throw error instanceof BrokerError ? error : storageFailed(ownerLogName, error)
  }
}

/** A damaged owner record is replaced. The restart is then unclean, and no unknown log is deleted. */
async function openOwner(storage: PartitionStorage): Promise<PartitionLog> {
  try {
    return await storage.open(ownerLogName)
  } catch (error) {
    if (!isDamage(error)) throw error
    await storage.delete(ownerLogName)
    return storage.open(ownerLogName)
  }
}
