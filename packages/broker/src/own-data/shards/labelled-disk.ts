import { isDeepStrictEqual } from 'node:util'
import { errorCode } from '@quorate/base'
import { errorMessage, randomId } from '@quorate/base/internal'
import { isUnwritten, servesShards, type StampedDisk } from '@quorate/controller/internal'
import { identityOf, type StoreIdentity } from '@quorate/store/internal'
import type { ControllerChannel } from '../../controller-channel.ts'
import { BrokerError } from '../../errors.ts'
import { type Claim, partitionsOn } from '../../lifecycle/registration.ts'
import { Stamper, type StamperOptions } from '../../stamps/stamper.ts'
import { type DiskHistory, followsRestore, stampOf, withRecorded } from '../../stamps/stamps.ts'
import { type DiskLabel, type LabelStorage, mismatch, readLabel } from './disk-label.ts'
import { markWritten } from './first-writes.ts'
import { checkOrigin } from './label-origin.ts'

interface LabelOptions extends StamperOptions {
  readonly store: Pick<ControllerChannel, 'execute' | 'image'>
}

/** Says whose data a shard server's disk has, and whether it has all of it. */
export class LabelledDisk {
  /** The one directory id. It changes only before a registration. */
  readonly logDirs: [string]
  readonly stamper: Stamper
  readonly #storage: LabelStorage
  readonly #options: LabelOptions
  readonly #identity: StoreIdentity | undefined
  /** The disk had changed before this process read its label. */
  readonly #wasUsed: boolean
  /** A write may have failed, so its stamps can be ahead of the disk. */
  #label: DiskLabel | undefined

  /**
   * Reads a disk's label. Under another id, the first call of a publisher would delete shards that may exist nowhere else.
   *
   * @throws BROKER_STORAGE_MISMATCH, the error of `read`
   */
  static async read(storage: LabelStorage, options: LabelOptions): Promise<LabelledDisk> {
    const { brokerId } = options
    const label = await readLabel(storage)
    if (label !== undefined && label.brokerId !== brokerId)
      throw mismatch(`belongs to server ${label.brokerId}, not ${brokerId}; start it with that id`, {
        label,
        brokerId,
      })
    return new LabelledDisk(storage, options, label)
  }

  private constructor(storage: LabelStorage, options: LabelOptions, label: DiskLabel | undefined) {
    this.#storage = storage
    this.#options = options
    this.#identity = identityOf(options.store)
    this.#label = label
    this.#wasUsed = label !== undefined && label.stamps?.[0]!.count !== 0
    this.logDirs = [label?.directoryId ?? randomId(options.random)]
    this.stamper = new Stamper(options, (history) =>
      this.#write((this.#label = withHistory(this.#label!, history))),
    )
  }

  /**
   * Labels and stamps the disk before a registration.
   *
   * @returns the stamp for the registration; none if the disk is too full to store it
   * @throws BROKER_STORAGE_MISMATCH if the disk belongs to other metadata, BROKER_STORAGE_FAILED
   */
  async claim(claim: Claim): Promise<StampedDisk | undefined> {
    const { store, brokerId } = this.#options
    const { clusterId, restoredAt, registered, signal } = claim
    const identity = this.#identity
    if (this.#label !== undefined) checkOrigin(this.#label, claim, identity, store.image)
    const storeId = this.#label?.storeId ?? identity?.current() ?? (await identity?.assign())
    const disk = await this.stamper.claim(claim, async (begin) => {
      // The disk of a closed server may be in use by the next one.
      signal.throwIfAborted()
      const before = this.#label
      const found = { id: this.logDirs[0], isCopy: before?.isCopy === true, stamps: before?.stamps ?? [] }
      // A process of release 0.13 writes no stamps, and may have caught up on an older copy.
      const isUnstamped = registered?.logDirs.includes(found.id) === true && !servesShards(registered)
      const { history } = begin(isUnstamped ? withRecorded(found, claim) : found, before !== undefined)
      const label = withHistory({ brokerId, clusterId, restoredAt, ...(storeId && { storeId }) }, history)
      const isStored = await this.#store(label, before?.directoryId === history.id)
      this.#label = label
      this.logDirs[0] = history.id
      return isStored ? stampOf(history) : undefined
    })
    const { image } = store
    // A shard may have had its first write after the backup.
    if (claim.isRestored)
      await markWritten(
        store,
        partitionsOn(brokerId, image).filter((shard) => isUnwritten(image, shard)),
      )
    // By setting `restoredAt`, the operator says that this disk has the shards, even if the backup knows another one.
    return disk && followsRestore(claim) && this.#wasUsed ? { ...disk, replaces: disk.id } : disk
  }

  /** @param mayStay - a full disk may keep its label, because its server must start to free space */
  async #store(label: DiskLabel, mayStay: boolean): Promise<boolean> {
    try {
      await this.#write(label)
    } catch (error) {
      if (mayStay && isFull((error as Error).cause)) return false
      throw error
    }
    const stored = await readLabel(this.#storage).catch((cause: unknown) => {
      throw cause instanceof BrokerError ? cause : labelFailed('read', cause)
    })
    // A disk whose stamps are dropped would look like an older copy at its next start.
    if (stored?.directoryId === label.directoryId && isDeepStrictEqual(stored.stamps, label.stamps))
      return true
    throw mismatch(`does not return the label that was just written; ${wholeLabel}`, { label })
  }

  async #write(label: DiskLabel): Promise<void> {
    try {
      await this.#storage.write(structuredClone(label))
    } catch (cause) {
      throw labelFailed('write', cause)
    }
  }
}

const wholeLabel =
  '`label.write` must replace the whole label, as JSON, and `label.read` must return the last one'

function withHistory(label: Omit<DiskLabel, 'directoryId'>, { id, isCopy, stamps }: DiskHistory): DiskLabel {
  return { ...label, directoryId: id, ...(isCopy && { isCopy }), stamps }
}

function isFull(error: unknown): boolean {
  const code = errorCode(error)
  return code === 'ENOSPC' || code === 'EDQUOT' || code === 'LOG_DISK_FULL'
}

function labelFailed(verb: 'read' | 'write', cause: unknown): BrokerError {
  const remedy = isFull(cause)
    ? 'free some space on the disk'
    : `repair the disk. With openShardServer, ${wholeLabel}`
  const message = `cannot ${verb} the disk's label: ${errorMessage(cause)}; ${remedy}`
  return new BrokerError('BROKER_STORAGE_FAILED', message, {}, { cause })
}
