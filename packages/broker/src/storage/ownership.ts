import { errorCode, type Logger, silentLogger } from '@quorate/base'
import { array, int16, int32, string, struct } from '@quorate/kafka-protocol/internal'
import { BrokerError, isDamage, storageFailed } from '../errors.ts'
import type { PartitionLog, PartitionStorage } from './partition-log.ts'

/** The log whose checkpoint names the owner of the storage. No partition has this name. */
const ownerLogName = 'owner'

/** A broker process that is about to register. */
export interface Claim {
  readonly clusterId: string
  readonly brokerId: number
  readonly incarnationId: string
  /** The process that the controller has registered for this broker, if any. */
  readonly registeredIncarnationId: string | undefined
  /** This process has not registered before. */
  readonly isFirst: boolean
  /** The metadata was restored or recovered after that registration. */
  readonly isRestored: boolean
}

/** Keeps the logs that the metadata does not know. Resolves with whether that is durable. */
type KeepUnknownLogs = () => Promise<boolean>

const dialect = { version: 1, isFlexible: false }
const format = struct({
  version: int16.default(dialect.version),
  clusterId: string,
  brokerId: int32,
  incarnationIds: array(string),
})

/**
 * Records in the storage which process uses it, before that process registers.
 *
 * Every acknowledged write is durable, so storage that the registered process used has lost nothing, however that process ended.
 * Any other storage (new, wiped, or a copy from an earlier start) makes the restart unclean, and so does one that is still
 * in doubt.
 *
 * @param keep - called before the claim is recorded, unless the metadata continues the history that the storage has seen
 * @returns whether the storage holds everything that the registered process acknowledged
 * @throws BROKER_STORAGE_MISMATCH, BROKER_STORAGE_FAILED
 */
export async function claimStorage(
  storage: PartitionStorage,
  claim: Claim,
  keep: KeepUnknownLogs,
  logger: Logger = silentLogger,
): Promise<boolean> {
  try {
    const log = await openOwner(storage)
    try {
      const { registeredIncarnationId, isFirst } = claim
      if (
        log.checkpoint === undefined &&
        registeredIncarnationId !== undefined &&
        isFirst &&
        (await storage.names()).length === 1
      )
        logger.warn(
          {},
          'the partition storage is new, although this broker has run before; records that no other replica has are lost. If its volume is not mounted, stop the broker and mount it',
        )
      return await recordClaim(log, claim, keep, isFirst ? storage.doubt : undefined)
    } finally {
      await log.close()
    }
  } catch (error) {
    throw error instanceof BrokerError ? error : storageFailed(ownerLogName, error)
  }
}

/** Whether a process has used the storage, so that it holds what that process wrote. @throws BROKER_STORAGE_FAILED */
export async function wasUsedBy(
  storage: PartitionStorage,
  incarnationId: string | undefined,
): Promise<boolean> {
  try {
    const log = await openOwner(storage)
    try {
      return ownerOf(log)?.incarnationIds.some((id) => id === incarnationId) === true
    } finally {
      await log.close()
    }
  } catch (error) {
    throw storageFailed(ownerLogName, error)
  }
}

function ownerOf({ checkpoint }: PartitionLog): ReturnType<typeof format.decode> | undefined {
  const owner = checkpoint && format.decode(checkpoint, dialect)
  if (owner === undefined || owner.version === dialect.version) return owner
  throw new Error(
    `the storage has version ${owner.version}, but this release reads version ${dialect.version}`,
  )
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

async function recordClaim(
  log: PartitionLog,
  claim: Claim,
  keep: KeepUnknownLogs,
  doubt: PartitionStorage['doubt'],
): Promise<boolean> {
  const { clusterId, brokerId, incarnationId, registeredIncarnationId: registered } = claim
  const owner = ownerOf(log)
  if (owner !== undefined && (owner.clusterId !== clusterId || owner.brokerId !== brokerId))
    throw new BrokerError(
      'BROKER_STORAGE_MISMATCH',
      `the partition storage belongs to broker ${owner.brokerId} of cluster ${owner.clusterId}, not to broker ${brokerId} of cluster ${clusterId}; use this broker's own storage, or an empty one`,
      { brokerId: owner.brokerId, clusterId: owner.clusterId },
    )
  const isKnown = registered !== undefined && owner?.incarnationIds.includes(registered) === true
  const isIntact = isKnown && doubt === undefined
  const isRecorded = (isKnown && !claim.isRestored) || (await keep())
  if (!isRecorded) return false
  // The registered id stays, in case this process ends before it has registered.
  const incarnationIds = isIntact ? [registered, incarnationId] : [incarnationId]
  try {
    await log.write({ checkpoint: format.encode({ clusterId, brokerId, incarnationIds }, dialect) })
    await doubt?.clear()
  } catch (error) {
    // A broker with a full disk must start, so that records can be deleted. Its next restart counts as unclean.
    if (errorCode(error) !== 'LOG_DISK_FULL') throw error
  }
  return isIntact
}
